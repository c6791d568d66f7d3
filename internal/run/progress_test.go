package run

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/model/function"
)

func TestProgressIsOneLineWithTheWorstState(t *testing.T) {
	var out strings.Builder
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	now, env := start, &Env{}
	env.Stderr, env.Now = &out, func() time.Time { return now }
	env.StderrTTY, env.Getenv = true, func(string) string { return "" }
	p := &Progress{env: env, started: start, until: start.Add(4 * time.Second), doneN: 3, allN: 9}
	for _, step := range []struct {
		after     time.Duration
		dns, want string
	}{
		{time.Second, "unknown", "sampling, 3s left; 3 of 9 requests done"},
		{functionsAfter, "unknown", "sampling, 2s left; so far works: read, start pods"},
		{3 * time.Second, "fails", "sampling, 1s left; so far fails: DNS"},
		{4 * time.Second, "fails", "collecting; so far fails: DNS"},
	} {
		out.Reset()
		now = start.Add(step.after)
		p.Functions([]function.Status{
			{Name: function.Read, State: function.Works}, {Name: function.StartPods, State: function.Works},
			{Name: function.DNS, State: function.State(step.dns)},
		})
		p.draw()
		if got := out.String(); got != "\r\x1b[Kktriage: "+step.want {
			t.Errorf("after %s: got %q, want %q", step.after, got, step.want)
		}
	}
}
