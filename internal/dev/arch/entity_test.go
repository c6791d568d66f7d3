package arch

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayParseNames lists the model and the renderers.
var mayParseNames = []string{"internal/kube", "internal/model", "internal/analysis/entity", "internal/edit", "internal/report/render", "internal/report/view"}

var parses = regexp.MustCompile(`^(strings\.(Cut|Split|Trim|Has|Index|LastIndex|Contains|Count|Fields|Replace)|(file)?path\.(Base|Dir|Split))`)

func TestOnlyTheModelTakesATargetsNameApart(t *testing.T) {
	all, exports := list(t, "-export", "-deps", "./cmd/ktriage"), map[string]string{}
	for _, p := range all {
		exports[p.ImportPath] = p.Export
	}
	fset := token.NewFileSet()
	config := types.Config{Importer: importer.ForCompiler(fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })}
	allowed := 0
	for _, p := range all {
		dir, ours := strings.CutPrefix(p.ImportPath, module+"/")
		if !ours {
			continue
		}
		var files []*ast.File
		var names []*ast.SelectorExpr
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(fset, filepath.Join(root(t), dir, name), nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			files, names = append(files, file), append(names, parsedNames(file)...)
		}
		if len(names) == 0 {
			continue
		}
		info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
		checked, err := config.Check(p.ImportPath, fset, files, info)
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range names {
			switch {
			case !isTargetField(info.Uses[x.Sel]):
			case under(checked.Path(), mayParseNames):
				allowed++
			default:
				t.Errorf("%s takes a target's name apart; use entity.Of", fset.Position(x.Pos()))
			}
		}
	}
	if allowed == 0 {
		t.Error("not even the model's own parsing was found")
	}
}

// parsedNames returns each X.Name that a file slices, or gives to a function that parses.
func parsedNames(file *ast.File) (out []*ast.SelectorExpr) {
	for n := range ast.Preorder(file) {
		var operand ast.Expr
		switch n := n.(type) {
		case *ast.SliceExpr:
			operand = n.X
		case *ast.CallExpr:
			if len(n.Args) > 0 && parses.MatchString(types.ExprString(n.Fun)) {
				operand = n.Args[0]
			}
		}
		if x, ok := operand.(*ast.SelectorExpr); ok && x.Sel.Name == "Name" {
			out = append(out, x)
		}
	}
	return out
}

func isTargetField(o types.Object) bool {
	field, ok := o.(*types.Var)
	if !ok || field.Pkg().Path() != module+"/collectors" {
		return false
	}
	target := field.Pkg().Scope().Lookup("Target").Type().Underlying().(*types.Struct)
	return slices.Contains(slices.Collect(target.Fields()), field)
}
