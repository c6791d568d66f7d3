package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
)

// A gate is a role that depends on a feature gate, its rule for these resources, or a URL in any role. Upstream's testdata has what the
// default gates enable, so only the code tells.
type gate struct{ role, resources string }

// rulesOf are the functions that return the rules of one role.
var rulesOf = map[string]string{"NodeRules": "system:node", "viewRules": "system:aggregate-to-view", "editRules": "system:aggregate-to-edit"}

func readGates(dir string) (map[gate]bool, error) {
	gated := map[gate]bool{}
	for _, name := range []string{"policy.go", "controller_policy.go", "namespace_policy.go"} {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, 0)
		if err != nil {
			return nil, err
		}
		for _, f := range all[*ast.FuncDecl](file) {
			for _, branch := range all[*ast.IfStmt](f) {
				if len(calls(branch.Cond, "Enabled")) == 0 {
					continue
				}
				if role := roleAfter(branch, token.NoPos); role != "" {
					gated[gate{role: role}] = true
					continue
				}
				role := cmp.Or(rulesOf[f.Name.Name], roleAfter(f, branch.End()))
				for _, inner := range all[*ast.FuncLit](f) { // it builds one role
					if inner.Pos() < branch.Pos() && branch.End() < inner.End() {
						role = roleAfter(inner, token.NoPos)
					}
				}
				for _, l := range all[*ast.BasicLit](branch) {
					if url := strings.Trim(l.Value, `"`); strings.HasPrefix(url, "/") {
						gated[gate{resources: url}] = true
					}
				}
				for _, call := range calls(branch, "Resources") {
					if role == "" {
						return nil, fmt.Errorf("%s: %s has a gated rule of an unknown role", name, f.Name.Name)
					}
					gated[gate{role, set(literals(call.Args...))}] = true
				}
			}
		}
	}
	return gated, nil
}

// roleAfter returns the first role that n defines after a position.
func roleAfter(n ast.Node, after token.Pos) string {
	for _, field := range all[*ast.KeyValueExpr](n) {
		if key, ok := field.Key.(*ast.Ident); ok && key.Name == "Name" && field.Pos() > after {
			name := strings.Join(literals(field.Value), "")
			if _, prefixed := field.Value.(*ast.BinaryExpr); prefixed {
				return "system:controller:" + name
			}
			return name
		}
	}
	return ""
}

func calls(n ast.Node, method string) (out []*ast.CallExpr) {
	for _, call := range all[*ast.CallExpr](n) {
		if s, ok := call.Fun.(*ast.SelectorExpr); ok && s.Sel.Name == method {
			out = append(out, call)
		}
	}
	return out
}

func literals(exprs ...ast.Expr) (out []string) {
	for _, e := range exprs {
		for _, l := range all[*ast.BasicLit](e) {
			out = append(out, strings.Trim(l.Value, `"`))
		}
	}
	return out
}

func all[T ast.Node](root ast.Node) (out []T) {
	for n := range ast.Preorder(root) {
		if t, ok := n.(T); ok {
			out = append(out, t)
		}
	}
	return out
}
