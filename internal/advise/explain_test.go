package advise

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// addedFlag returns the finding about a flag that was added to the scheduler two minutes ago.
func addedFlag(now time.Time, name string) checks.Finding {
	target := collectors.Target{Component: collectors.Topology, Name: name, Node: "cp-1"}
	v := &checks.Verdict{Status: checks.Info, Target: target}
	setup.Suspect{
		Setting: "--" + name,
		New:     "x",
		Healthy: now.Add(-time.Hour),
		At:      now.Add(-2 * time.Minute),
		Edit:    setup.Added,
		Serves:  []condition.Kind{condition.ScheduleFails},
		Words:   [][]string{{"--" + name}},
	}.Mark(v)
	removal := &edit.File{
		Kind:    edit.Manifest,
		Name:    string(condition.Scheduler),
		Changes: []edit.Change{{Op: edit.RemoveFlag, Name: name}},
		Revert:  &edit.Revert{},
	}
	remedy := checks.Remedy{Title: "remove " + name, Action: removal, On: "cp-1", Risk: checks.Disruptive}
	return checks.Finding(*v.On(condition.Scheduler, "cp-1").OnlyRemedy(remedy))
}

func TestThePlanSaysWhatBecameOfEachRepair(t *testing.T) {
	const (
		offered   = "the check pending offers it"
		serves    = "a function that depends on it failed just after the change"
		undecided = "several changes fit the failure, and no error names one of them"
		hasOwn    = "the problem has a repair of its own with a ready command"
		noTimeout = "it is only right if the call times out, and the run shows otherwise"
		profile   = "--profile on cp-1 is x (the last healthy run: not set), and "
		master    = "--master on cp-1 is x (the last healthy run: not set), and "
	)
	byHand := checks.Remedy{Title: "think", Risk: checks.Disruptive}
	uncordon := checks.Remedy{Title: "uncordon", Command: "kubectl uncordon a", Risk: checks.Disruptive}
	wipe := checks.Remedy{Title: "wipe", Command: "kubectl delete node a", Risk: checks.Dangerous}
	wait := checks.Remedy{Title: "wait longer", When: effect.TimedOut, Risk: checks.Disruptive}
	for name, tt := range map[string]struct {
		remedies []checks.Remedy
		flags    []string
		quote    string
		want     []string // action | evidence | outcome | reason
	}{
		"the check's order": {
			remedies: []checks.Remedy{uncordon, byHand},
			want: []string{
				"uncordon | " + offered + " | chosen | ",
				"think | " + offered + " | outranked | another repair comes before it in their order of preference",
			},
		},
		"a dangerous repair": {
			remedies: []checks.Remedy{wipe},
			want:     []string{"wipe | " + offered + " | rejected | it is dangerous, and the cause is not confirmed"},
		},
		"a condition that does not hold": {
			remedies: []checks.Remedy{wait},
			want: []string{
				"wait longer | " + offered + " | rejected | " + noTimeout,
			},
		},
		"a linked change": {
			remedies: []checks.Remedy{{Title: "edit", Command: "kubectl edit node a", Risk: checks.Disruptive}},
			flags:    []string{"profile"},
			want: []string{
				"remove profile | " + profile + serves + " | chosen | ",
				"edit | " + offered + " | outranked | another repair takes back a change that is linked to the problem",
			},
		},
		"a linked change beside a command": {
			remedies: []checks.Remedy{uncordon},
			flags:    []string{"profile"},
			want: []string{
				"uncordon | " + offered + " | chosen | ",
				"remove profile | " + profile + serves + " | rejected | " + hasOwn,
			},
		},
		"two linked changes": {
			flags: []string{"profile", "master"},
			want: []string{
				"remove profile | " + profile + serves + " | rejected | " + undecided,
				"remove master | " + master + serves + " | rejected | " + undecided,
			},
		},
		"an error names one of two changes": {
			flags: []string{"profile", "master"},
			quote: "bad --master",
			want: []string{
				"remove master | " + master + "an error names it | chosen | ",
				"remove profile | " + profile + serves + " | rejected | the problem points to another change",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			run := emptyRun(t)
			run.Checks = []*checks.Check{{ID: "pending", Remedies: tt.remedies}}
			for _, flag := range tt.flags {
				run.Findings = append(run.Findings, addedFlag(run.Snapshot.At, flag))
			}
			run.Drifts = judge.DriftsIn(run.Findings)
			v := &checks.Verdict{Check: "pending", Status: checks.Critical}
			v.Observes(condition.PodsNotScheduled).During(run.Snapshot.At.Add(-time.Minute), time.Time{})
			v.Quoting(tt.quote).Flag(condition.Refused)
			root := checks.Finding(*v)
			problem := diagnose.Problem{Root: root, Condition: root.Observation.Kind, Confidence: diagnose.Likely}

			var got []string
			for _, c := range Plan(run, problem).Candidates {
				got = append(got, fmt.Sprintf("%s | %s | %s | %s", c.Step.What, c.Evidence, c.Outcome, c.Reason))
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("candidates (-want +got):\n%s", diff)
			}
		})
	}
}

func TestEachBasisThatCanOutrankARepairSaysWhy(t *testing.T) {
	for basis := advice.OfCheck; basis < advice.SeveralChanges; basis++ {
		if advantages[basis] == "" {
			t.Errorf("basis %d has no advantage", basis)
		}
	}
}

func TestTheRepairOfACredentialIsRankedByWhatTheFindingIsAbout(t *testing.T) {
	restart := checks.Remedy{Title: "restart", Risk: checks.Disruptive}
	revert := checks.Remedy{Title: "revert", Action: &edit.File{Kind: edit.Manifest, Name: "etcd", Changes: []edit.Change{{Op: edit.RemoveFlag, Name: "ca"}}}, Risk: checks.Disruptive}
	reissue := checks.Remedy{Title: "reissue", Action: &edit.File{Kind: edit.Credentials}, Risk: checks.Disruptive}
	for name, tt := range map[string]struct {
		own         checks.Remedy
		observed    condition.Kind
		isAboutFile bool
		want        []string
	}{
		"reader down":     {own: restart, observed: condition.ProcessDown, want: []string{"reissue", "restart"}},
		"rejection":       {own: restart, observed: condition.CertUntrusted, want: []string{"reissue"}},
		"changed setting": {own: revert, observed: condition.CertUntrusted, want: []string{"revert", "reissue"}},
		"named file":      {own: revert, isAboutFile: true, want: []string{"reissue"}},
	} {
		root := checks.Finding{Observation: condition.Observation{Kind: tt.observed}}
		c := newCase(emptyRun(t), diagnose.Problem{Root: root})
		ps := proposals{kept: advice.Propose(advice.Grounds{}, tt.own)}
		ps.addCredentialRepairs(proposeCredential(advice.Grounds{Basis: advice.FaultyCredential}, tt.isAboutFile, reissue))
		k := c.weigh(ps.fit(c.subject))
		var got []string
		for _, r := range k.ranked {
			got = append(got, r.First().What)
		}
		if !cmp.Equal(got, tt.want) || len(got)+len(k.rejected) != 2 {
			t.Errorf("%s: got %q and %d rejections, want %q", name, got, len(k.rejected), tt.want)
		}
	}
}
