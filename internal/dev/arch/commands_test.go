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
