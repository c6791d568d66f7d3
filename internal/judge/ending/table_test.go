package ending

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

var start = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// fast says which parts of the requests are fast.
type fast struct{ requests, storage, clients, disk, noErrors bool }

func (f fast) AreRequestsFast(string) bool    { return f.requests }
func (f fast) IsStorageFast(string) bool      { return f.storage }
func (f fast) IsFastForClients(string) bool   { return f.clients }
func (f fast) IsDiskFast(string) bool         { return f.disk }
func (f fast) CountsNoEtcdErrors(string) bool { return f.noErrors }

// An example is a message that ended some time before the run, and the evidence that shows it.
type example struct {
	kind   c.Kind
	ago    time.Duration
	marks  []string
	recurs bool
	// exitDelay is how long after the end of its cause a process has exited.
	exitDelay time.Duration

	absent    *checks.Finding
	speeds    fast
	afterRoot bool // it stopped together with a cause that has ended
}

func ok(kind c.Kind, marks ...string) *checks.Finding {
	o := c.Observation{Kind: kind, State: c.Absent, Entity: c.Entity{Program: c.Etcd, Node: "a"}, During: c.Interval{From: start}}
	return &checks.Finding{Status: checks.OK, Marks: marks, Observation: o}
}

// isOver takes an example through all sources of evidence.
func (x example) isOver() bool {
	message := checks.Finding{Check: "message", Status: checks.Warning, Marks: x.marks, Observation: c.Observation{
		Kind: x.kind, State: c.Present, Logged: true, Entity: c.Entity{Program: c.Etcd, Node: "a"},
		Course: c.Course{Phase: c.PhaseOngoing, Last: start.Add(-x.ago)},
	}}
	if x.kind == c.ProcessRestarting {
		message.Observation.Logged = false
		message.Observation.During.From = start.Add(-x.ago).Add(x.exitDelay)
	}
	if x.recurs {
		message.Observation.Course.Phase = c.PhaseRecurring
	}
	all := []checks.Finding{message}
	if x.absent != nil {
		all = append(all, *x.absent)
	}
	evidence := Evidence{Start: start, HasAllPods: func(string) bool { return true }}
	all = evidence.ByLatency(evidence.ByState(all), x.speeds)
	if x.afterRoot {
		root := checks.Finding{Observation: c.Observation{Course: c.Course{Phase: c.PhaseEnded, Last: start.Add(-x.ago)}}}
		all = ByCause(all, []diagnose.Problem{{Root: root, Symptoms: []diagnose.Symptom{{Finding: message}}}})
	}
	return all[0].Observation.Over()
}

func TestEveryRuleIsNeeded(t *testing.T) {
	const second, minute = time.Second, time.Minute
	timedOut, address := []string{string(c.TimedOut)}, c.Address.Mark("b:2379")
	noCRD := &checks.Finding{Status: checks.OutOfScope, Gap: &collectors.Gap{}, Observation: c.Observation{Kind: c.ConversionFailing}}
	examples := []example{
		{kind: c.NoSpaceAlarm, ago: second, absent: ok(c.NoSpaceAlarm)},
		{kind: c.NoSpaceAlarm, ago: second, absent: ok(c.ProcessUnhealthy, string(c.NoAlarm))},
		{kind: c.WatchFailing, ago: 2 * minute, marks: []string{string(c.Denied), string(c.OnRead)}, absent: ok(c.ProcessDown)},
		{kind: c.ConversionFailing, ago: second, absent: noCRD},
		{kind: c.CNINotReady, ago: second, absent: ok(c.NodeNotReady)},
		{kind: c.RuntimeDown, ago: 15 * second, absent: ok(c.RuntimeDown)},
		{kind: c.ClockSkew, ago: second, recurs: true, absent: ok(c.ClockSkew)},
		{kind: c.ConfigInvalid, ago: minute, marks: []string{string(c.Fatal)}, absent: ok(c.ProcessDown)},
		{kind: c.EtcdUnreachable, ago: minute, marks: []string{string(c.Refused), address}, absent: ok(c.ProcessDown, address)},
		{kind: c.ClockSkew, ago: minute, absent: ok(c.ClockSkew)},
		{kind: c.NoSpaceAlarm, ago: minute, absent: ok(c.WritesFail)},
		{kind: c.PodsRejected, ago: second, marks: []string{c.Creator.Mark("replicaset/shop/web")}},
		{kind: c.EtcdSlow, ago: second, speeds: fast{storage: true}},
		{kind: c.WALFsyncSlow, ago: second, speeds: fast{disk: true}},
		{kind: c.LeaseRequestsFail, ago: minute, marks: timedOut, speeds: fast{clients: true}},
		{kind: c.PeerUnreachable, ago: minute, marks: timedOut, speeds: fast{storage: true}},
		{kind: c.StorageFailing, ago: second, speeds: fast{storage: true, noErrors: true}},
		{kind: c.APISlow, ago: second, speeds: fast{requests: true}},
		{kind: c.WatchFailing, ago: second, afterRoot: true},
		{kind: c.ProcessRestarting, ago: minute, marks: []string{string(timeline.Resumed)}, afterRoot: true},
	}
	for _, x := range examples {
		if !x.isOver() {
			t.Errorf("%+v is not over", x)
		}
	}
	all := table
	defer func() { table = all }()
	for i, r := range all {
		table = slices.Delete(slices.Clone(all), i, i+1)
		if !slices.ContainsFunc(examples, func(x example) bool { return !x.isOver() }) {
			t.Errorf("no example needs rule %d, %q", i+1, r.reason)
		}
	}
}

func TestRestartsCanOutlastTheirCause(t *testing.T) {
	resumed := []string{string(timeline.Resumed)}
	for name, x := range map[string]example{
		"the process has only just started": {afterRoot: true},
		"it has exited again since":         {afterRoot: true, marks: resumed, exitDelay: 2 * time.Minute},
		"no cause is known":                 {marks: resumed},
	} {
		x.kind, x.ago = c.ProcessRestarting, 3*time.Minute
		if x.isOver() {
			t.Errorf("%s: the restarts are over", name)
		}
	}
}
