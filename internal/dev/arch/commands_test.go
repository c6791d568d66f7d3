package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// typedStages get their steps as values, so they have no reason to read a command line.
var typedStages = []string{"internal/advise", "internal/analysis/advice", "internal/report", "internal/fix", "remediate"}

// commandReaders are the packages that parse a command line, and readingCalls the functions of this module that do.
var (
	commandReaders = []string{"mvdan.cc/sh/v3/syntax", "github.com/spf13/cobra", "github.com/spf13/pflag"}
	readingCalls   = []string{"command.DecodeFix", "edit.AddFlags"}
)

// storedCommands is the one file that may do so: the journal of a plan has its steps as arguments.
const storedCommands = "internal/fix/sequence/stored.go"

func TestNoCommandIsParsedBetweenThePlannerAndTheCluster(t *testing.T) {
	var found []string
	for _, p := range list(t, "./...") {
		dir := strings.TrimPrefix(p.ImportPath, module+"/")
		if !under(dir, typedStages) {
			continue
		}
		for _, imported := range p.Imports {
			if slices.Contains(commandReaders, imported) {
				t.Errorf("%s imports %s", dir, imported)
			}
		}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root(t), dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			if readsCommand(file) {
				found = append(found, dir+"/"+name)
			}
		}
	}
	if !slices.Equal(found, []string{storedCommands}) {
		t.Errorf("these files decode a command: %q; only %s should", found, storedCommands)
	}
}

func readsCommand(file *ast.File) bool {
	for n := range ast.Preorder(file) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			if pkg, ok := selector.X.(*ast.Ident); ok && slices.Contains(readingCalls, pkg.Name+"."+selector.Sel.Name) {
				return true
			}
		}
	}
	return false
}

// remedyWriters are the packages that have built-in remedies.
var remedyWriters = []string{"checks", "internal/analysis", "internal/judge", "internal/advise"}

// A plan applies only actions, so a remedy that spelled its command would have to be run by hand.
func TestNoBuiltInRemedySpellsKtriageFix(t *testing.T) {
	for _, p := range list(t, "./...") {
		dir := strings.TrimPrefix(p.ImportPath, module+"/")
		if !under(dir, remedyWriters) {
			continue
		}
		for _, name := range p.GoFiles {
			files := token.NewFileSet()
			file, err := parser.ParseFile(files, filepath.Join(root(t), dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for n := range ast.Preorder(file) {
				if spellsFix(n) {
					t.Errorf("%s: give the remedy an Action instead of the text ktriage fix", files.Position(n.Pos()))
				}
			}
		}
	}
}

// spellsFix reports whether a node has ktriage fix as the word of a template, or in the value of a field named Command.
func spellsFix(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BasicLit:
		return hasText(n, "{ktriage fix")
	case *ast.KeyValueExpr:
		key, isName := n.Key.(*ast.Ident)
		return isName && key.Name == "Command" && hasText(n.Value, "ktriage fix")
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			field, isField := target.(*ast.SelectorExpr)
			if isField && field.Sel.Name == "Command" && i < len(n.Rhs) && hasText(n.Rhs[i], "ktriage fix") {
				return true
			}
		}
	}
	return false
}

func hasText(expression ast.Node, text string) bool {
	for n := range ast.Preorder(expression) {
		if literal, ok := n.(*ast.BasicLit); ok && strings.Contains(literal.Value, text) {
			return true
		}
	}
	return false
}
