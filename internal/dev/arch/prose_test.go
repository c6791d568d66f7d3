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

// deciding lists the stages that must not depend on ktriage's own wording.
var deciding = []string{"internal/judge", "internal/advise", "internal/run"}

// The members that hold that wording, as "PACKAGE TYPE MEMBER". A Verdict shares the fields of Finding.
var (
	summaryMembers = []string{
		"checks Finding Summary", "internal/report Problem Summary", "internal/report Finding Summary",
		"internal/report Symptom Summary", "internal/report Also Summary",
	}
	proseMembers = []string{"checks Description Cause", "checks Description Effect", "checks Description Sentence", "checks Note Text"}
)

// inspectsText matches the functions that search, compare or take apart a string.
var inspectsText = regexp.MustCompile(`^strings\.(Cut|Split|Trim(Prefix|Suffix)|Has|Index|LastIndex|Contains|Count|Fields|Replace|Equal|Compare)|` +
	`regexp\.|^strconv\.(Atoi|Parse)|^fmt\.Sscan|^cmp\.(Compare|Less)|^slices\.(Contains|Index)|/internal/parse/|/internal/model/setup\.`)

// A proseChecker finds the uses of wording as data.
type proseChecker struct {
	fset             *token.FileSet
	importer         types.Importer
	summaries, prose map[types.Object]bool
}

func newProseChecker(t *testing.T, all []pkg) proseChecker {
	exports := map[string]string{}
	for _, p := range all {
		exports[p.ImportPath] = p.Export
	}
	c := proseChecker{fset: token.NewFileSet()}
	c.importer = importer.ForCompiler(c.fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	lookup := func(members []string) map[types.Object]bool {
		found := map[types.Object]bool{}
		for _, member := range members {
			names := strings.Fields(member)
			p, err := c.importer.Import(module + "/" + names[0])
			if err != nil {
				t.Fatal(err)
			}
			o, _, _ := types.LookupFieldOrMethod(p.Scope().Lookup(names[1]).Type(), true, p, names[2])
			if o == nil {
				t.Fatalf("%s does not exist", member)
			}
			found[o] = true
		}
		return found
	}
	c.summaries, c.prose = lookup(summaryMembers), lookup(proseMembers)
	return c
}

// violations returns where a package uses a summary, or inspects other wording. It follows wording into the variables
// that it is assigned to, but not into other functions.
func (c proseChecker) violations(t *testing.T, path string, files ...*ast.File) (out []token.Position) {
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}, Defs: map[*ast.Ident]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}}
	if _, err := (&types.Config{Importer: c.importer}).Check(path, c.fset, files, info); err != nil {
		t.Fatal(err)
	}
	isProse := func(e ast.Expr) bool {
		if e == nil || info.TypeOf(e) != types.Typ[types.String] {
			return false
		}
		for n := range ast.Preorder(e) {
			if id, ok := n.(*ast.Ident); ok && c.prose[info.Uses[id]] {
				return true
			}
		}
		return false
	}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			if assign, ok := n.(*ast.AssignStmt); ok {
				for i, value := range assign.Rhs {
					if id, ok := assign.Lhs[i].(*ast.Ident); ok && id.Name != "_" && isProse(value) {
						c.prose[info.ObjectOf(id)] = true
					}
				}
			}
			id, _ := n.(*ast.Ident)
			if c.summaries[info.Uses[id]] || slices.ContainsFunc(inspectedOperands(info, n), isProse) {
				out = append(out, c.fset.Position(n.Pos()))
			}
		}
	}
	return out
}

// inspectedOperands returns the expressions that a node compares, parses or uses as a key. A test for presence is none of these.
func inspectedOperands(info *types.Info, n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		if n.Op != token.ADD && types.ExprString(n.Y) != `""` {
			return []ast.Expr{n.X, n.Y}
		}
	case *ast.SwitchStmt:
		return []ast.Expr{n.Tag}
	case *ast.IndexExpr:
		return []ast.Expr{n.X, n.Index}
	case *ast.SliceExpr:
		return []ast.Expr{n.X}
	case *ast.CallExpr:
		if sel, ok := n.Fun.(*ast.SelectorExpr); ok {
			if f, ok := info.Uses[sel.Sel].(*types.Func); ok && inspectsText.MatchString(f.FullName()) {
				return n.Args
			}
		}
	}
	return nil
}

func appendsToSummary(n ast.Node) bool {
	assign, ok := n.(*ast.AssignStmt)
	return ok && assign.Tok == token.ADD_ASSIGN && strings.HasSuffix(types.ExprString(assign.Lhs[0]), ".Summary")
}

func TestDecisionsReadNoProse(t *testing.T) {
	all := list(t, "-export", "-deps", "./cmd/ktriage")
	c := newProseChecker(t, all)
	for _, p := range all {
		dir, ours := strings.CutPrefix(p.ImportPath, module+"/")
		if !ours {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(c.fset, filepath.Join(root(t), dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
			for n := range ast.Preorder(file) {
				if appendsToSummary(n) {
					t.Errorf("%s appends to a summary; add a note", c.fset.Position(n.Pos()))
				}
			}
		}
		if under(dir, deciding) {
			for _, at := range c.violations(t, p.ImportPath, files...) {
				t.Errorf("%s depends on wording; decide by typed fields, and display Sentence()", at)
			}
		}
	}

	for statement, want := range map[string]int{
		`_ = f.Summary`:                                       1,
		`f.Revise().Summary = ""`:                             1,
		`_ = checks.Finding{Summary: "x"}`:                    1,
		`_ = f.Cause == "x"`:                                  1,
		`_ = map[string]int{}[f.Effect]`:                      1,
		`_ = strings.Contains(f.Notes[0].Text, "x")`:          1,
		`s := strings.ToLower(f.Sentence()); _ = s[1:]`:       1,
		`_ = strings.Contains(f.Quotes[0].Text, "x")`:         0,
		`if f.Effect != "" { println("x: " + f.Sentence()) }`: 0,
	} {
		source := `package p; import ("strings"; "` + module + `/checks"); func _(f checks.Finding, _ strings.Builder) {` + statement + `}`
		file, err := parser.ParseFile(c.fset, "example.go", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(c.violations(t, "p", file)); got != want {
			t.Errorf("%s: got %d violations, want %d", statement, got, want)
		}
	}
}
