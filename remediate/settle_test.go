package remediate

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

func TestTheWaitBetweenMembersEndsWhenClientsHaveRecovered(t *testing.T) {
	for name, tt := range map[string]struct {
		pause, renewal          time.Duration
		hasKubernetes, isUnseen bool
		want                    time.Duration // in all
	}{
		"short pauses need no timer":                   {pause: time.Second, hasKubernetes: true, want: 4 * time.Second},
		"each step but the last awaits the Leases":     {pause: time.Second, renewal: 1500 * time.Millisecond, hasKubernetes: true, want: 8500 * time.Millisecond},
		"a load balancer gets as long as the pause":    {pause: 5 * time.Second, hasKubernetes: true, want: 26 * time.Second},
		"clients that cannot be seen get a timer":      {pause: time.Second, hasKubernetes: true, isUnseen: true, want: 34 * time.Second},
		"an etcd without Kubernetes waits for neither": {pause: 5 * time.Second, renewal: time.Minute, want: 16 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			p, f := planOf(t)
			p.Options.Settle, p.Options.WithoutKubernetes = 0, tt.isUnseen || !tt.hasKubernetes
			if !tt.hasKubernetes {
				p.State.Kubernetes, p.State.UID = false, ""
			}
			var ended time.Time
			f.do = func(a Action) error {
				if a.Kind == Defragment {
					f.now = f.now.Add(tt.pause - time.Second) // each action takes a second
				}
				ended = f.now
				return nil
			}
			f.bad = func(f *fake, id checks.ID) checks.Status {
				if id == "cure-recovered" && f.now.Sub(ended) < tt.renewal {
					return checks.Warning
				}
				return checks.OK
			}
			if err := f.run(p).Apply(t.Context()); err != nil || !slices.Equal(f.did, fourSteps) {
				t.Fatalf("did %q: %v", f.did, err)
			}
			if got := f.now.Sub(checktest.Now); got != tt.want {
				t.Errorf("it took %s, want %s", got, tt.want)
			}
		})
	}
}

func TestNoMemberIsPausedWhileALeaseIsNotRenewed(t *testing.T) {
	p, f := planOf(t)
	f.bad = func(_ *fake, id checks.ID) checks.Status {
		if id == "cure-recovered" {
			return checks.Warning
		}
		return checks.OK
	}
	if err := f.run(p).Apply(t.Context()); err == nil || !slices.Equal(f.did, fourSteps[:1]) {
		t.Errorf("did %q, and got %v", f.did, err)
	}
}
