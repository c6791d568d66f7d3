package ownrules

import (
	"testing"

	"github.com/ktriage/ktriage/internal/config"
)

func TestAStoredRuleOnTheExcerptStillCompiles(t *testing.T) {
	c, err := config.Parse("f.yaml", []byte(`rules:
- id: own-whole
  title: the input is a whole cluster
  fact: cluster.excerpt
  warn-when: value
  summary: '"the value is " + string(value)'
`))
	if err != nil {
		t.Fatal(err)
	}
	if r := c.Rules[0]; r.When["warn"] != "value.excerpt" || r.Summary != `"the value is " + string(value.excerpt)` {
		t.Errorf("got %+v", r)
	}
	if compiled, err := Compile(c, KnownFacts); err != nil || len(compiled) != 1 {
		t.Errorf("got %d checks and %v", len(compiled), err)
	}
}
