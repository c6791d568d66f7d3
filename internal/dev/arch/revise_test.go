package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"
)

// revisers lists the packages that see findings after their checks have run. The views below internal/report make their own findings.
var revisers = []string{"internal/judge", "internal/advise", "internal/run", "internal/report/."}

// statusWrites returns where files assign the status of a finding, or date it anew.
func statusWrites(t *testing.T, c proseChecker, path string, files ...*ast.File) (out []token.Position) {
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	if _, err := (&types.Config{Importer: c.importer}).Check(path, c.fset, files, info); err != nil {
		t.Fatal(err)
	}
	checks, err := c.importer.Import(module + "/checks")
	if err != nil {
		t.Fatal(err)
	}
	status, _, _ := types.LookupFieldOrMethod(checks.Scope().Lookup("Finding").Type(), true, checks, "Status")
	for _, file := range files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.AssignStmt:
				for _, target := range n.Lhs {
					if field, ok := target.(*ast.SelectorExpr); ok && info.Uses[field.Sel] == status {
						out = append(out, c.fset.Position(n.Pos()))
					}
				}
			case *ast.Ident:
				if f, ok := info.Uses[n].(*types.Func); ok && f.FullName() == module+"/internal/analysis/timeline.SetCourse" {
					out = append(out, c.fset.Position(n.Pos()))
				}
			}
		}
	}
	return out
}

func TestOnlyPackageReviseChangesAStatus(t *testing.T) {
	all := list(t, "-export", "-deps", "./cmd/ktriage")
	c := newProseChecker(t, all)
	for _, p := range all {
		dir, ours := strings.CutPrefix(p.ImportPath, module+"/")
		if !ours || !under(dir+"/.", revisers) {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(c.fset, filepath.Join(root(t), dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
		writes := statusWrites(t, c, p.ImportPath, files...)
		if dir == "internal/judge/revise" {
			if len(writes) == 0 {
				t.Error("the test sees no write in package revise, so it would miss others too")
			}
			continue
		}
		for _, at := range writes {
			t.Errorf("%s changes a finding's status; call package revise, which records the reason", at)
		}
	}
}
