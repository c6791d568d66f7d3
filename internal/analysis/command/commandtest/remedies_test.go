package commandtest_test

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/dev/tier"
)

func TestEveryRemedyCanBePasted(t *testing.T) {
	tier.Need(t, tier.Slow)
	all := remedyLiterals(t)
	for _, c := range suite.All() {
		for _, r := range c.Remedies {
			all[r] = string(c.ID)
		}
	}
	for r, where := range all {
		if err := commandtest.LintEverywhere(r); err != nil {
			t.Errorf("%s: %v", where, err)
		}
	}
}

// remedyLiterals finds remedies in the checks' source, to cover those that are attached to single findings.
func remedyLiterals(t *testing.T) map[checks.Remedy]string {
	risks := map[string]checks.Risk{
		"checks.ReadOnly": checks.ReadOnly, "checks.Safe": checks.Safe,
		"checks.Disruptive": checks.Disruptive, "checks.Dangerous": checks.Dangerous,
	}
	out, fset := map[checks.Remedy]string{}, token.NewFileSet()
	files, _ := filepath.Glob("../../../../checks/*/*.go")
	shared, _ := filepath.Glob("../../../../checks/internal/*/*.go")
	for _, name := range append(files, shared...) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			lit, ok := n.(*ast.CompositeLit)
			if !ok {
				continue
			}
			fields := map[string]string{}
			for _, e := range lit.Elts {
				if kv, ok := e.(*ast.KeyValueExpr); ok {
					fields[types.ExprString(kv.Key)] = types.ExprString(kv.Value)
				}
			}
			text := func(field string) (string, bool) {
				v, err := types.Eval(fset, nil, token.NoPos, cmp.Or(fields[field], `""`))
				if err != nil || v.Value == nil {
					return "", false
				}
				return constant.StringVal(v.Value), true
			}
			risk, isRemedy := risks[fields["Risk"]]
			r := checks.Remedy{Risk: risk}
			for _, k := range effect.All() {
				if strings.EqualFold(fields["Effect"], "effect."+strings.ReplaceAll(string(k), "-", "")) {
					r.Effect = k
				}
			}
			for _, p := range effect.Places() {
				if strings.EqualFold(fields["Where"], "effect."+strings.ReplaceAll(string(p), "-", "")) {
					r.Where = p
				}
			}
			if fields["On"] != "" {
				r.On = "cp-1"
			}
			if fields["Action"] != "" {
				continue // the case tests of its check lint it
			}
			r.Title, _ = text("Title")
			if r.Command, ok = text("Command"); ok && isRemedy {
				out[r] = name
			} else if risk == checks.Dangerous && r.Effect == "" {
				t.Errorf("%s: a dangerous remedy with a computed command declares no effect", fset.Position(lit.Pos()))
			}
		}
	}
	if len(out) == 0 {
		t.Fatal("found no remedy in the source")
	}
	return out
}
