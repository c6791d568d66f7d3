package console

import (
	"strings"
	"testing"
)

func TestAnUnclearAnswerIsAskedAgainOnlyOnATerminal(t *testing.T) {
	for _, tt := range []struct {
		typed                   string
		isTerminal, isDangerous bool
		want                    bool
		questions               int
	}{
		{typed: "y\n", want: true, questions: 1},
		{typed: "YES\r\n", want: true, questions: 1},
		{typed: "", questions: 1},
		{typed: "yes please\n", questions: 1},
		{typed: "ok\ny\n", questions: 1},
		{typed: "ok\ny\n", isTerminal: true, want: true, questions: 2},
		{typed: "ok\n", isTerminal: true, questions: 2},
		{typed: "\ny\n", isTerminal: true, questions: 1},
		{typed: "y\n", isDangerous: true, questions: 1},
		{typed: "y\nyes\n", isTerminal: true, isDangerous: true, want: true, questions: 2},
		{typed: "y\nn\nyes\n", isTerminal: true, isDangerous: true, questions: 2},
	} {
		var asked strings.Builder
		c := Console{Stdin: strings.NewReader(tt.typed), Stderr: &asked, StdinTTY: tt.isTerminal, IsDangerous: tt.isDangerous, Cluster: "prod"}
		if got := c.Confirm(t.Context()); got != tt.want || strings.Count(asked.String(), "The cluster is prod.") != tt.questions {
			t.Errorf("%+v: got %v after %q", tt, got, &asked)
		}
	}
}
