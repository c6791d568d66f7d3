package timeline

import (
	"testing"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
)

func TestRestarts(t *testing.T) {
	const s, m, day = time.Second, time.Minute, 24 * time.Hour
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, tc := range map[string]struct {
		Restarts
		up   time.Duration // negative if it does not run
		want c.Phase
	}{
		"one orderly restart ends with health":          {Restarts{Count: 1, Ran: 20 * s, Orderly: true}, 2 * s, c.PhaseEnded},
		"but not without":                               {Restarts{Count: 1, Ran: day, Orderly: true, Failing: true}, 5 * m, c.PhaseOngoing},
		"a crash a moment ago is not over":              {Restarts{Count: 1, Ran: day}, 10 * s, c.PhaseOngoing},
		"a crash after a long run soon is":              {Restarts{Count: 1, Ran: day}, 31 * s, c.PhaseEnded},
		"old restarts make no loop":                     {Restarts{Count: 9, Ran: day}, 31 * s, c.PhaseEnded},
		"the first turn of a loop is not over":          {Restarts{Count: 1, Ran: 50 * s}, 45 * s, c.PhaseOngoing},
		"but one exit gets at most a minute":            {Restarts{Count: 1, Ran: 50 * s}, 60 * s, c.PhaseEnded},
		"a loop between two crashes recurs":             {Restarts{Count: 8, Ran: 50 * s}, 60 * s, c.PhaseRecurring},
		"a loop that was outlasted has ended":           {Restarts{Count: 8, Ran: 50 * s}, 101 * s, c.PhaseEnded},
		"a slow loop recurs":                            {Restarts{Count: 8, Ran: 20 * m}, 9 * m, c.PhaseRecurring},
		"a liveness probe's loop exits in good order":   {Restarts{Count: 8, Ran: 90 * s, Orderly: true}, 60 * s, c.PhaseRecurring},
		"a loop of unknown rhythm gets a long wait":     {Restarts{Count: 8}, 3 * m, c.PhaseRecurring},
		"a process that does not run has not recovered": {Restarts{Count: 1, Ran: day, Orderly: true}, -m, c.PhaseOngoing},
	} {
		r := tc.Restarts
		r.Now, r.Exited = now, now.Add(-tc.up.Abs()-s)
		if tc.up >= 0 {
			r.Started = now.Add(-tc.up)
		}
		if got, want := r.History().Resumed, tc.up >= 30*s && !r.Failing; got != want {
			t.Errorf("%s: resumed is %t, want %t", name, got, want)
		}
		if got := r.History().Course(); got.Phase != tc.want || got.Episodes != r.Count {
			t.Errorf("%s: got %+v, want %s with %d episodes", name, got, tc.want, r.Count)
		}
	}
}

func TestRepeated(t *testing.T) {
	const s, m = time.Second, time.Minute
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, tc := range map[string]struct {
		first, last time.Duration // ago
		count       int
		want        c.Phase
	}{
		"steady failures go on":            {10 * m, 5 * s, 60, c.PhaseOngoing},
		"steady failures stopped":          {11 * m, m, 60, c.PhaseEnded},
		"failures far apart recur":         {30 * m, 4 * m, 6, c.PhaseRecurring},
		"until several have stayed away":   {60 * m, 30 * m, 6, c.PhaseEnded},
		"two failures far apart are ended": {30 * m, 2 * m, 2, c.PhaseEnded},
	} {
		h := Repeated(now.Add(-tc.first), now.Add(-tc.last), tc.count)
		h.Until = now
		if got := h.Course(); got.Phase != tc.want {
			t.Errorf("%s: got %+v, want %s", name, got, tc.want)
		}
	}
}
