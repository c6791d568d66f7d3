package run

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/model/function"
)

func TestProgressTellsEachStateOfAFunctionOnce(t *testing.T) {
	var out strings.Builder
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	now, env := start, &Env{}
	env.Stderr, env.Now = &out, func() time.Time { return now }
	p := &Progress{env: env, started: start, told: map[function.Function]function.State{}}
	for _, step := range []struct {
		after     time.Duration
		dns, want string
	}{
		{time.Second, "unknown", ""},
		{functionsAfter, "unknown", "so far works: read, start pods"},
		{3 * time.Second, "fails", "so far fails: DNS"},
		{4 * time.Second, "fails", ""},
	} {
		out.Reset()
		now = start.Add(step.after)
		p.Functions([]function.Status{
			{Name: function.Read, State: function.Works}, {Name: function.StartPods, State: function.Works},
			{Name: function.DNS, State: function.State(step.dns)},
		})
		p.draw()
		if got := out.String(); strings.Count(got, "so far") != min(1, len(step.want)) || !strings.Contains(got, step.want) {
			t.Errorf("after %s: got %q, want %q", step.after, got, step.want)
		}
	}
}
