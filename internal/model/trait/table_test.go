package trait

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
)

// Without a row, a new condition would silently be a symptom with no traits.
func TestEveryConditionHasARow(t *testing.T) {
	kinds := declaredKinds(t)
	for _, k := range kinds {
		if _, ok := table[k]; !ok {
			t.Errorf("%s has no row in table.go", k)
		}
	}
	if len(kinds) != len(table) {
		t.Errorf("got %d rows for %d conditions", len(table), len(kinds))
	}
}

func declaredKinds(t *testing.T) (kinds []condition.Kind) {
	t.Helper()
	names, err := filepath.Glob("../../../checks/condition/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			spec, ok := n.(*ast.ValueSpec)
			if !ok {
				continue
			}
			if typ, ok := spec.Type.(*ast.Ident); !ok || typ.Name != "Kind" {
				continue
			}
			for _, v := range spec.Values {
				value, err := strconv.Unquote(v.(*ast.BasicLit).Value)
				if err != nil {
					t.Fatal(err)
				}
				kinds = append(kinds, condition.Kind(value))
			}
		}
	}
	return kinds
}
