package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// checkPackages may give remedies to a finding. The last three declare the checks of the configuration, of the catalogue
// and of an upgrade.
var checkPackages = []string{"checks", "internal/config", "internal/parse/interpret", "internal/advise/upgrade"}

// plannerPackages may write a remedy, but not change those of a finding. Package pending has the changes that ktriage
// pending proposes.
var plannerPackages = []string{"internal/advise", "internal/analysis/pending"}

// stepWrites returns where files change the remedies of a finding, or write a remedy outside the planner.
func stepWrites(t *testing.T, c proseChecker, path string, files ...*ast.File) []token.Position {
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}}
	if _, err := (&types.Config{Importer: c.importer}).Check(path, c.fset, files, info); err != nil {
		t.Fatal(err)
	}
	checks, err := c.importer.Import(module + "/checks")
	if err != nil {
		t.Fatal(err)
	}
	members := func(names ...string) map[types.Object]bool {
		found := map[types.Object]bool{}
		for _, name := range names {
			member, _, _ := types.LookupFieldOrMethod(checks.Scope().Lookup("Verdict").Type(), true, checks, name)
			found[member] = true
		}
		return found
	}
	fields := members("Remedies", "OwnRemediesOnly")
	methods := members("Remedy", "OnlyRemedy")
	usesField := func(e ast.Expr) bool {
		for n := range ast.Preorder(e) {
			if id, isIdent := n.(*ast.Ident); isIdent && fields[info.Uses[id]] {
				return true
			}
		}
		return false
	}
	dir := strings.TrimPrefix(path, module+"/")
	isPlanner := under(dir, plannerPackages)
	isWrite := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			return slices.ContainsFunc(n.Lhs, usesField)
		case *ast.KeyValueExpr:
			return usesField(n.Key)
		case *ast.Ident:
			return methods[info.Uses[n]]
		case *ast.CompositeLit:
			return !isPlanner && len(n.Elts) > 0 && info.TypeOf(n) == checks.Scope().Lookup("Remedy").Type()
		}
		return false
	}
	var writes []token.Position
	for _, file := range files {
		for n := range ast.Preorder(file) {
			if isWrite(n) {
				writes = append(writes, c.fset.Position(n.Pos()))
			}
		}
	}
	return writes
}

func TestOnlyChecksAndThePlannerProduceSteps(t *testing.T) {
	all := list(t, "-export", "-deps", "./cmd/ktriage")
	c := newProseChecker(t, all)
	for _, p := range all {
		dir, ours := strings.CutPrefix(p.ImportPath, module+"/")
		if !ours || under(dir, checkPackages) || !slices.Contains(p.Deps, module+"/checks") {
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
		for _, at := range stepWrites(t, c, p.ImportPath, files...) {
			t.Errorf("%s produces a step; attach what was found, and let a check or a producer of package advise write the step", at)
		}
	}

	for statement, want := range map[string]int{
		`f.Remedies = nil`:                  1,
		`f.Remedies[0].Title = ""`:          1,
		`f.OwnRemediesOnly = true`:          1,
		`f.Revise().OnlyRemedy()`:           1,
		`_ = checks.Finding{Remedies: nil}`: 1,
		`_ = []checks.Remedy{{Title: "x"}}`: 1,
		`_ = f.Remedies`:                    0,
	} {
		source := `package p; import "` + module + `/checks"; func _(f checks.Finding) {` + statement + `}`
		file, err := parser.ParseFile(c.fset, "example.go", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(stepWrites(t, c, "p", file)); got != want {
			t.Errorf("%s: got %d writes, want %d", statement, got, want)
		}
	}
}

func TestThePlannerKnowsAChangeOnlyAsADrift(t *testing.T) {
	for _, p := range list(t, "./internal/advise/...") {
		for _, imported := range p.Imports {
			if under(imported, []string{"internal/analysis/sibling", "internal/analysis/filecopy"}) {
				t.Errorf("%s imports %s; read a drift.Drift instead", p.ImportPath, imported)
			}
		}
	}
}
