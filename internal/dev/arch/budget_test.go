package arch

import (
	"slices"
	"strings"
	"testing"
)

// A budget is what a release may link of others' code. Who needs more moves the
// number, and says in the commit what the users get for it.
const (
	maxPackages = 700 // of others, the standard library included
	maxModules  = 81
)

// bloats are packages that make the linker keep much more than themselves, or every
// start wait.
var bloats = map[string]string{
	"plugin":                      "a program that can load a plugin keeps all code it links: 40 MB more",
	"text/template":               "it calls methods by name, so that every exported method of every type is kept: 9 MB more",
	"html/template":               "as text/template does",
	"k8s.io/client-go/kubernetes": "the clients of all API groups",
	"k8s.io/component-base/metrics/legacyregistry": "a registry of metrics, which takes 7 ms before main",
	"k8s.io/kube-openapi/pkg/validation/strfmt":    "regular expressions for every format, which take 3 ms before main",
}

// mayBloat are those that import such a package and do not call it, as the size
// of the program tells (make size).
var mayBloat = map[string]string{
	"html/template":          "is never called",
	"github.com/spf13/cobra": "has templates only where a program sets its own",
	"cel.dev/cel-go/cel":     "has one for prompts",
}

func TestTheProgramIsLean(t *testing.T) {
	// Releases are built with this tag: grpc's own tracing has web pages.
	var others int
	modules := map[string]bool{}
	for _, p := range list(t, "-tags", "grpcnotrace", "-deps", "./cmd/ktriage") {
		if !strings.HasPrefix(p.ImportPath, module) {
			others++
		}
		if p.Module != nil {
			modules[p.Module.Path] = true
		}
		for _, imp := range p.Imports {
			if _, ok := mayBloat[p.ImportPath]; bloats[imp] != "" && !ok {
				t.Errorf("%s imports %s: %s", p.ImportPath, imp, bloats[imp])
			}
		}
	}
	if others > maxPackages {
		t.Errorf("the program links %d packages of others, %d more than its budget", others, others-maxPackages)
	}
	if len(modules) > maxModules {
		names := make([]string, 0, len(modules))
		for m := range modules {
			names = append(names, m)
		}
		slices.Sort(names)
		t.Errorf("the program links %d modules, %d more than its budget: %s", len(modules), len(modules)-maxModules, strings.Join(names, " "))
	}
	if others == 0 || len(modules) == 0 {
		t.Error("nothing was counted")
	}
}
