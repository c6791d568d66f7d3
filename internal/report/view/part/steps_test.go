package part

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

func TestHintsCanBePasted(t *testing.T) {
	for hint, want := range map[string]string{
		"if it is gone: kubectl delete node worker-with-a-long-name": "Note      If it is gone:\n            kubectl delete node worker-with-a-long-name\n",
		"add --ssh=cp-1": "Note      Add --ssh=cp-1\n",
		"wait a minute":  "Note      Wait a minute.\n",
		"":               "",
	} {
		s := &layout.Screen{Width: 40}
		if Hint(s, "Note", hint); s.String() != want {
			t.Errorf("%q: got %q, want %q", hint, s, want)
		}
	}
}

func TestConditionsAndSideEffectsComeBeforeTheCommand(t *testing.T) {
	var s layout.Screen
	Repair(&s, report.Problem{Chosen: []report.Remedy{{Command: "true", Risk: checks.Disruptive, Restarts: "etcd", Parts: &advice.Parts{Action: "undo it", If: "it is new"}}}})
	const want = `Fix       Undo it.
          Do this only if it is new.
          This restarts etcd.
            true
`
	if got := s.String(); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}
