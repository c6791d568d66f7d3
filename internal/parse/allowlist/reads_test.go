package allowlist

import (
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

const module = "github.com/ktriage/ktriage/"

var (
	// readers are the packages that see objects from a capture, including the scheduler's libraries.
	readers = regexp.MustCompile(`^(` + module + `(collectors|checks|internal/(advise|judge/(load|origin)|scheduling|report/view))\b|` +
		`k8s.io/(component-helpers|dynamic-resource-allocation|csi-translation-lib))`)
	// sources see objects before they are captured. Packages content and maintain read a node or a cluster, and never a capture.
	sources = regexp.MustCompile(`/collectors/(objects|evidence|live|capture)\b|/advise/(edit/content$|maintain)|test$`)
)

// TestEveryFieldThatIsReadIsListed fails when a fact, a check or the scheduler model reads a field or an annotation
// that captures would drop.
func TestEveryFieldThatIsReadIsListed(t *testing.T) {
	read := map[entry]string{}
	for _, p := range loadReaders(t) {
		for _, file := range p.Syntax {
			findReads(p.TypesInfo, file, func(e entry) { read[e] = p.PkgPath })
		}
	}
	for _, e := range []entry{{"core.PodSpec", "nodeName"}, {annotations, "kubernetes.io/config.mirror"}} {
		if read[e] == "" {
			t.Fatalf("the analysis misses the reads of %v", e)
		}
	}
	missing := map[string]bool{}
	for e, by := range read {
		if _, ok := listed()[e]; !ok {
			missing[e.owner+": "+e.name+" # "+strings.TrimPrefix(by, module)] = true
		}
	}
	if len(missing) > 0 {
		t.Errorf("captures drop these fields; unless they can hold a credential, add them to fields.txt:\n%s",
			strings.Join(slices.Sorted(maps.Keys(missing)), "\n"))
	}
}

func loadReaders(t *testing.T) []*packages.Package {
	load := func(mode packages.LoadMode, patterns ...string) []*packages.Package {
		all, err := packages.Load(&packages.Config{Mode: packages.NeedName | mode}, patterns...)
		if err != nil || packages.PrintErrors(all) > 0 {
			t.Fatalf("load packages: %v", err)
		}
		return all
	}
	var paths []string
	packages.Visit(load(packages.NeedImports|packages.NeedDeps, module+"cmd/ktriage"), nil, func(p *packages.Package) {
		if readers.MatchString(p.PkgPath) && !sources.MatchString(p.PkgPath) {
			paths = append(paths, p.PkgPath)
		}
	})
	return load(packages.NeedSyntax|packages.NeedTypes|packages.NeedTypesInfo, paths...)
}

func findReads(info *types.Info, file *ast.File, found func(entry)) {
	annotation := func(key ast.Expr) {
		if v := info.Types[key].Value; v != nil && v.Kind() == constant.String {
			found(entry{annotations, constant.StringVal(v)})
		}
	}
	assigned := map[ast.Node]bool{}
	for n := range ast.Preorder(file) {
		if assigned[n] {
			continue
		}
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, left := range n.Lhs {
				assigned[left] = true
			}
		case *ast.IndexExpr:
			if strings.Contains(strings.ToLower(types.ExprString(n.X)), "annotations") {
				annotation(n.Index)
			}
		case *ast.CallExpr:
			if strings.HasSuffix(types.ExprString(n.Fun), ".HasAnnotation") {
				annotation(n.Args[len(n.Args)-1])
			}
		case *ast.SelectorExpr:
			if s := info.Selections[n]; s != nil {
				if e := selected(s); e.owner != "" {
					found(e)
				}
			}
		}
	}
}

// selected returns the API field that a selection reads, directly or through a getter of ObjectMeta.
func selected(s *types.Selection) (e entry) {
	t, index := s.Recv(), s.Index()
	if s.Kind() != types.FieldVal {
		name, getter := strings.CutPrefix(s.Obj().Name(), "Get")
		if !getter || s.Obj().Pkg().Scope().Lookup("ObjectMeta") == nil {
			return e
		}
		t = s.Obj().Pkg().Scope().Lookup("ObjectMeta").Type()
		_, index, _ = types.LookupFieldOrMethod(t, false, nil, name)
	}
	for _, i := range index {
		if p, ok := t.Underlying().(*types.Pointer); ok {
			t = p.Elem()
		}
		fields := t.Underlying().(*types.Struct)
		e = entry{}
		if n, ok := types.Unalias(t).(*types.Named); ok && !fields.Field(i).Embedded() {
			e = entry{owner(n.Obj().Pkg().Path(), n.Obj().Name()), jsonName(reflect.StructTag(fields.Tag(i)))}
		}
		t = fields.Field(i).Type()
	}
	return e
}
