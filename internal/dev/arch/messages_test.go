package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// askTheCatalogue lists the stages that must not know the wording of upstream's messages.
var askTheCatalogue = []string{"checks", "internal/judge", "internal/advise"}

// mayMatchText lists the files that search a text for words, with the reason.
var mayMatchText = map[string]string{
	"checks/logs/describe.go":              "it shortens ktriage's own sentences",
	"checks/logs/page.go":                  "it reads ktriage's own commands to lay out a page",
	"internal/advise/situation/members.go": "it looks for the prefix that ktriage gives to the error of a jump host",
	"internal/judge/trace/requests.go":     "it parses LimitRanger's annotation, which is no error",
}

var (
	searchesText   = regexp.MustCompile(`^strings\.(Contains|HasPrefix|HasSuffix|Cut|CutPrefix|CutSuffix|Index|LastIndex|EqualFold)$`)
	compilesRegexp = regexp.MustCompile(`^(lazyregexp\.New|regexp\.(Must)?Compile)$`)
	// holdsMessage matches the names of the fields and variables in which upstream's messages are kept.
	holdsMessage = regexp.MustCompile(`\.(Message|Detail|Raw|Said|Body|Failure|Failed)\b|\bmessage\b`)
	severalWords = regexp.MustCompile(`[A-Za-z]{2}[:,']? [A-Za-z]{2}`)
	oneWord      = regexp.MustCompile(`^\W*[A-Za-z]{2}|\d{3}`)
)

// textMatches returns where the files of a package search any text for several words, or a message for one.
// It follows the package's constants and tables, and a function literal that searches for its parameter.
func textMatches(files ...*ast.File) (found []token.Pos) {
	declared := map[string]ast.Expr{}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Names) == len(spec.Values) {
				for i, name := range spec.Names {
					declared[name.Name] = spec.Values[i]
				}
			}
		}
	}
	var has func(e ast.Expr, words *regexp.Regexp) bool
	has = func(e ast.Expr, words *regexp.Regexp) bool {
		switch e := e.(type) {
		case *ast.BasicLit:
			text, _ := strconv.Unquote(e.Value) // a number has no words
			return words.MatchString(text)
		case *ast.BinaryExpr:
			return has(e.X, words) || has(e.Y, words)
		case *ast.CompositeLit:
			return slices.ContainsFunc(e.Elts, func(e ast.Expr) bool { return has(e, words) })
		case *ast.Ident:
			return declared[e.Name] != nil && has(declared[e.Name], words)
		}
		return false
	}
	isMatch := func(call *ast.CallExpr) bool {
		switch function := types.ExprString(call.Fun); {
		case compilesRegexp.MatchString(function):
			return has(call.Args[0], severalWords)
		case searchesText.MatchString(function):
			isMessage := holdsMessage.MatchString(types.ExprString(call.Args[0]))
			return has(call.Args[1], severalWords) || (isMessage && has(call.Args[1], oneWord))
		}
		return false
	}
	for _, file := range files {
		searchers := map[string]bool{}
		isSearcher := func(e ast.Expr) bool { return searchesForParameter(e) || searchers[types.ExprString(e)] }
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.AssignStmt:
				searchers[types.ExprString(n.Lhs[0])] = searchesForParameter(n.Rhs[0])
			case *ast.CallExpr:
				usesSearcher := isSearcher(n.Fun) || slices.ContainsFunc(n.Args, isSearcher)
				hasWords := slices.ContainsFunc(n.Args, func(e ast.Expr) bool { return has(e, severalWords) })
				if isMatch(n) || (usesSearcher && hasWords) {
					found = append(found, n.Pos())
				}
			}
		}
	}
	return found
}

// searchesForParameter reports whether an expression is a function literal that searches a text for its parameter.
func searchesForParameter(e ast.Expr) bool {
	function, ok := e.(*ast.FuncLit)
	if !ok || function.Type.Params.NumFields() != 1 || len(function.Type.Params.List[0].Names) != 1 {
		return false
	}
	parameter := function.Type.Params.List[0].Names[0].Name
	for n := range ast.Preorder(function.Body) {
		if call, ok := n.(*ast.CallExpr); ok && searchesText.MatchString(types.ExprString(call.Fun)) && types.ExprString(call.Args[1]) == parameter {
			return true
		}
	}
	return false
}

func TestOnlyTheCatalogueMatchesUpstreamsMessages(t *testing.T) {
	fset, unused := token.NewFileSet(), maps.Clone(mayMatchText)
	for _, p := range list(t, "./...") {
		dir := strings.TrimPrefix(p.ImportPath, module+"/")
		if !under(dir, askTheCatalogue) {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(fset, filepath.Join(root(t), dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
		for _, pos := range textMatches(files...) {
			at := fset.Position(pos)
			name := dir + "/" + filepath.Base(at.Filename)
			if delete(unused, name); mayMatchText[name] == "" {
				t.Errorf("%s:%d matches the wording of a message; use an entry or a detail of package interpret", name, at.Line)
			}
		}
	}
	for name := range unused {
		t.Errorf("%s no longer needs its exception", name)
	}
}

func TestTextMatchesAreFound(t *testing.T) {
	for statement, want := range map[string]int{
		`_ = strings.Contains(line, "connection refused")`:                                             1,
		`_ = strings.Contains(e.Message, "Unauthorized")`:                                              1,
		`_ = strings.HasSuffix(gap.Detail, ": 401")`:                                                   1,
		`const alert = "tls: internal error"; _ = strings.Contains(s, alert)`:                          1,
		`_ = lazyregexp.New("failed to find plugin|x")`:                                                1,
		`has := func(s string) bool { return strings.Contains(line, s) }; _ = has("no leader")`:        1,
		`slices.ContainsFunc([]string{"no leader"}, func(s string) bool { return strings.Cut(x, s) })`: 1,
		`_ = strings.Contains(e.Message, name)`:                                                        0,
		`_ = strings.HasPrefix(url, "https:")`:                                                         0,
		`_ = lazyregexp.New("^[a-z]+$")`:                                                               0,
		`_ = interpret.EtcdNoLeader.In(e.Body)`:                                                        0,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "example.go", "package p; func _() {"+statement+"}", 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(textMatches(file)); got != want {
			t.Errorf("%s: got %d matches, want %d", statement, got, want)
		}
	}
}
