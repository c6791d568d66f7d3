package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// TestRemediesNameOnlyCommandsThatExist holds that no rule sends an operator,
// at night, to a command of ktriage that is not there.
func TestRemediesNameOnlyCommandsThatExist(t *testing.T) {
	known := map[string]bool{"CHECK": true}
	for _, c := range newApp(Invocation{Args: []string{"ktriage"}}).root("").Commands() {
		known[c.Name()] = true
	}
	named := regexp.MustCompile("`ktriage ([a-z]+)")
	at := command.Place{Target: collectors.Target{Name: "a"}, Known: map[string]string{"component": "kube-scheduler"}}
	for _, c := range suite.All() {
		for _, r := range c.Remedies {
			if text, ok := at.Write(r.Command); ok {
				r.Command = text
			}
			if words := strings.Fields(r.Command); len(words) > 1 && words[0] == "ktriage" && !known[words[1]] {
				t.Errorf("%s sends to %q", c.ID, r.Command)
			}
		}
		for _, m := range named.FindAllStringSubmatch(c.Doc, -1) {
			if !known[m[1]] {
				t.Errorf("the page of %s names ktriage %s", c.ID, m[1])
			}
		}
	}
}
