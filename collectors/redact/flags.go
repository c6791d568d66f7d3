package redact

import (
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/spelling"
)

var knownFlags = sync.OnceValue(func() map[string]bool {
	names := map[string]bool{}
	for _, p := range []lifecycle.Program{lifecycle.APIServer, lifecycle.ControllerManager, lifecycle.Scheduler, lifecycle.Kubelet, lifecycle.Proxy, lifecycle.Etcd} {
		for _, f := range lifecycle.Flags(p) {
			names[f.Name] = true
		}
	}
	return names
})

var (
	// plainValue matches a boolean, a small number, a quantity, a duration, an address, a variable or a URL without a path.
	plainValue = lazyregexp.New(`^(?:true|false|-?\d{1,5}(?:\.\d+)?|(?:\d+(?:\.\d+)?(?:[KMGT]i?|[nm]?s|[mh%]))+|(?:\d+\.){3}\d+(?:[:/]\d+)?|\$[{(]?\w+[})]?|` + urlOrigin + `/?|)$`)
	origin     = lazyregexp.New(`^` + urlOrigin + `/`)
)

const urlOrigin = `\w+://[\w.:\[\]-]+`

// withoutUnknownValues masks the values of the flags that no Kubernetes component has, since nothing says what they hold.
// Plain values and paths stay, and so does the value of a mistyped flag, which its repair needs.
func withoutUnknownValues(args []string) []string {
	clean := args
	for _, f := range cmdline.Parse(args) {
		if knownFlags()[f.Name] || HasStandIn(f.Value) || isPlainList(f.Value) || isMistypedFlag(f.Name) {
			continue
		}
		masked := origin().FindString(f.Value) + unnumbered(Token, "")
		clean = slices.Clone(clean)
		if f.To > 0 {
			clean[f.To-1] = strings.TrimSuffix(clean[f.To-1], f.Value) + masked
			continue
		}
		for i := range clean { // of a script
			for _, joint := range []string{"=", `="`, "='", " ", ` "`, " '"} {
				clean[i] = strings.ReplaceAll(clean[i], f.Name+joint+f.Value, f.Name+joint+masked)
			}
		}
	}
	return clean
}

func isPlainList(value string) bool {
	return !slices.ContainsFunc(strings.Split(value, ","), func(v string) bool { return !isPath(v) && !plainValue().MatchString(v) })
}

func isMistypedFlag(name string) bool {
	name, _, _ = strings.Cut(name, " ")
	for known := range knownFlags() {
		if spelling.Distance(name, known) <= len(name)/4 {
			return true
		}
	}
	return false
}
