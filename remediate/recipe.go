package remediate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/edit"
)

// A Recipe makes plans of one sort.
type Recipe struct {
	ID    edit.RecipeID
	Title string // what it does, as an imperative
	Doc   string // what it does, when to use it and what it costs
	Kube  bool   // it changes objects of Kubernetes, and needs no way to etcd
	// Window is over how long it looks each time; 0 where one look tells.
	Window time.Duration
	facts  func(Options, time.Time) []collectors.Any // nil: those of its sort
	plan   func(*planner) error
}

// Recipes lists the recipes, in the order in which they are shown.
var Recipes = []*Recipe{
	&Defrag, &CompactHistory, &NoSpace, &DisarmNoSpace, &SaveSnapshot, &Lead, &MemberReplace, &MemberRemove,
	&WebhookOpen, &APIServiceRemove, &EventsPrune, &RestartLeader,
}

// Find returns the recipe of an ID.
func Find(id edit.RecipeID) (*Recipe, bool) {
	i := slices.IndexFunc(Recipes, func(r *Recipe) bool { return r.ID == id })
	if i < 0 {
		return nil, false
	}
	return Recipes[i], true
}

// Facts lists what plans of the recipe are made from, and guards judge by. What
// depends on when a plan is made is as of the time that is given.
func (r *Recipe) Facts(o Options, at time.Time) []collectors.Any {
	switch {
	case r.facts != nil:
		return r.facts(o, at)
	case r.Kube:
		return kubeFacts()
	}
	return etcdFacts()
}

// StateFacts lists what the state is read from that plans of the recipe depend on.
func (r *Recipe) StateFacts() []collectors.Any {
	if r.Kube {
		return []collectors.Any{cluster.UID}
	}
	return stateFacts()
}

// ReadState tells the state that plans of the recipe depend on.
func (r *Recipe) ReadState(s *collectors.Snapshot) (State, error) {
	if r.Kube {
		return ReadKubeState(s)
	}
	return ReadState(s)
}

func etcdFacts() []collectors.Any {
	return append(stateFacts(),
		etcd.DB, etcd.TimedReads, etcd.DefragDoubts, etcd.Versions, etcd.UpkeepKeys, diskSpace, etcd.HistoryMetrics,
		etcd.CompactorTurn, leases.Leases, apiserver.Instances, etcd.OverrideAlarms, operatorDefrags, memberDelays,
	)
}

// A Refusal is why no plan is made.
type Refusal struct {
	Err  error
	Hint string // what would change it; may be empty
}

// Error returns the reason.
func (r *Refusal) Error() string { return r.Err.Error() }

// Unwrap returns the reason.
func (r *Refusal) Unwrap() error { return r.Err }

func refusef(hint, format string, a ...any) error {
	return &Refusal{fmt.Errorf(format, a...), hint}
}

// A planner is a plan that is being made.
type planner struct {
	*Plan
	snap *collectors.Snapshot
	gate *gate

	preview bool
	unsure  bool // it has no steps because it lacks a fact

	unchecked []checks.Finding // of the guards that let a step go on without an answer
}

// Make makes a plan of a snapshot. A plan without steps says in its notes why
// there is nothing to do. What forbids its steps now is a Refusal.
func (r *Recipe) Make(s *collectors.Snapshot, o Options, tool string) (*Plan, error) {
	return r.build(s, o, tool, false)
}

// Preview is Make for a capture, which lacks some facts that guards read. A guard
// that fails is a note. The plan has no digest, so Read rejects it.
func (r *Recipe) Preview(s *collectors.Snapshot, o Options) (*Plan, error) {
	return r.build(s, o, "", true)
}

func (r *Recipe) build(s *collectors.Snapshot, o Options, tool string, preview bool) (*Plan, error) {
	if err := CheckOptions(o); err != nil {
		return nil, err
	}
	if err := r.checkInvariants(s, o, ""); err != nil && !preview {
		return nil, err
	}
	st, err := r.ReadState(s)
	if err != nil {
		hint := ""
		var gap *collectors.Gap
		if errors.As(err, &gap) {
			hint = gap.Remedy
		}
		if gap.TargetFailed() && hint == etcd.Remedy { // no certificate makes a member answer
			hint = "no member answers at these endpoints; ktriage doctor shows why"
		}
		return nil, &Refusal{fmt.Errorf("the state of %s is not known: %w", map[bool]string{false: "etcd", true: "the cluster"}[r.Kube], err), hint}
	}
	// A replacement is for the cluster of this node's files, which cure-invariants compares with etcd.
	if !r.Kube && r.ID != edit.ReplaceMember && !preview {
		if err := Identify(s); err != nil {
			return nil, err
		}
	}
	p := &Plan{Schema: schema, Tool: tool, Recipe: r.ID, Created: s.At.UTC().Truncate(time.Millisecond), ValidFor: DefaultValid, Options: o, State: st}
	pl := &planner{Plan: p, snap: s, gate: newGate(p), preview: preview}
	if err := pl.allPresent(); err != nil {
		return nil, err
	}
	if err := r.plan(pl); err != nil {
		return nil, err
	}
	pl.settleSnapshotOnNode()
	pl.caution()
	for i := range p.Steps {
		if err := r.checkInvariants(s, o, p.Steps[i].Action.Kind); err != nil && !preview {
			return nil, err
		}
		guards, clears := pl.gate.of(i)
		p.Steps[i].Guards, p.Steps[i].Clears = ids(guards), ids(clears)
		if err := pl.foresee(i, guards); err != nil {
			return nil, err
		}
		pl.gate.done(p.Steps[i].Action, 0)
	}
	pl.noteUnchecked()
	if len(p.Steps) > 0 && !r.Kube && !p.tolerates(unfinishedUpgrade) {
		if err := pl.upgraded(); err != nil {
			return nil, err
		}
	}
	if !preview {
		p.seal()
	}
	return p, nil
}

// later lists guards that judge what the steps before bring about.
var later = []checks.ID{leaderID, "cure-role", "cure-room", "cure-successor", removedID, learnerID, caughtUpID, stoppedID, emptyID}

// foresee runs the guards of a step on the current state. One that depends on
// earlier steps need not pass yet, but it must be able to see what it checks:
// otherwise the run would stop halfway.
func (p *planner) foresee(i int, guards []*checks.Check) error {
	findings := checks.Run(p.snap, guards)
	for n, f := range findings {
		if i > 0 && f.Gap == nil && (slices.Contains(later, f.Check) || f.Check == "cure-alarms") {
			findings[n].Status = checks.OK
		}
		if slices.Contains(f.Marks, uncheckedMark) {
			p.unchecked = append(p.unchecked, f)
		}
	}
	if p.preview {
		if n := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Status.Bad() }); n >= 0 {
			p.note("step %d would be refused by %s: %s", i+1, findings[n].Check, strings.TrimSpace(findings[n].Target.Name+" "+findings[n].Summary))
		}
		return nil
	}
	err := demand(guards, findings)
	var d *Denied
	if errors.As(err, &d) {
		hint := hints[d.Finding.Check]
		if d.Finding.Check == "cure-whole" && len(p.State.Members) >= 3 {
			hint = "restore the members' health first: ktriage etcd status"
		}
		if d.Finding.Check == "cure-version" && p.Recipe == edit.EndNoSpace {
			hint = offlineUpgradeHint
		}
		if d.Finding.Gap != nil && d.Finding.Gap.Remedy != "" {
			hint = d.Finding.Gap.Remedy
		}
		if asksKubernetes := d.Finding.Check == "cure-halt" || d.Finding.Check == "cure-kubernetes"; asksKubernetes && d.Finding.Gap != nil && p.Recipe == edit.Defragment {
			hint = cmp.Or(d.Finding.Gap.Remedy, "see ktriage doctor") + "; if the API server is absent or down, use --without-kubernetes"
		}
		refusal := &Refusal{fmt.Errorf("not now: %w", err), hint}
		if consent := p.consentFor(d.Finding, p.Steps[i]); consent != nil {
			consent.Err = refusal
			return consent
		}
		return refusal
	}
	return err
}

// hints tell which flag would allow what a guard forbids, or what to do first.
var hints = map[checks.ID]string{
	"cure-whole": "with fewer than three voters, use --allow-single-member: clients block for the duration",
	"cure-alarms": "CORRUPT means that members hold different data: see ktriage explain " +
		"etcd-corrupt-alarm; for NOSPACE run ktriage fix etcd-nospace",
	downID:                 "fix the network path from here; to retire the member, stop its etcd first",
	"cure-consistent":      "save a snapshot of each member, then see ktriage explain etcd-hash-divergence",
	"cure-room":            "ktriage doctor shows what fills the database, and how to make room",
	diskID:                 "free some space on that disk; if a snapshot needs it, --no-snapshot goes on without one",
	"cure-stall":           "allow more with --max-stall",
	"cure-window":          "wait for the window, or give another --window",
	"cure-min-interval":    "lower --min-interval",
	"cure-kubernetes":      "see ktriage doctor; if the API server is down, use --without-kubernetes",
	"cure-halt":            "delete the ConfigMap kube-system/" + cluster.HaltName + " and the etcd key " + etcd.HaltKey + " to allow it; if the API server does not answer, use --without-kubernetes",
	"cure-snapshot":        "make one: ktriage etcd snapshot",
	"cure-defrag-inflight": "wait until it is done, and see who started it: kubectl get cronjobs -A",
	"cure-apiserver-calm":  "see ktriage doctor; deletions would make it worse",
	"cure-successor":       "wait, or choose another member: ktriage fix etcd-move-leader --to MEMBER",
	"cure-source":          "copy another: --members",
	"cure-version":         "finish the upgrade, or upgrade to a version without the fault",
}

// allPresent refuses to change a cluster with an absent member, unless the operator accepts that.
func (p *planner) allPresent() error {
	if len(p.State.Down) == 0 || p.tolerates(memberDown) {
		return nil
	}
	members, _ := etcd.Members.One(p.snap)
	for _, m := range members.Members {
		if m.Unroutable && !p.Options.AllowDown {
			return refusef("open a tunnel to each member and list them all in --etcd-endpoints",
				"%s cannot be reached: its advertised client address does not lead to it from here", m.Name)
		}
	}
	if p.Options.AllowDown {
		return nil
	}
	hint := "see ktriage doctor; with five or more voting members, --allow-down proceeds without it"
	switch p.Recipe {
	case edit.EndNoSpace:
		hint = "--allow-down proceeds without it; reads may pause while a member is defragmented"
	case edit.Disarm:
		hint = "--allow-down proceeds without it"
	}
	if _, gap := etcd.Status.Of(p.snap, target(p.State.Down[0])); len(p.State.Down) == 1 && gap != nil && gap.Reason == collectors.Timeout {
		return refusef(hint, "%s does not answer in time, so it is very slow or down: no member is changed meanwhile", p.State.Down[0])
	}
	return refusef(hint, "%s does not answer: no member is changed while another is down", checks.List(p.State.Down, 4))
}

func (p *planner) add(s Step) { p.Steps = append(p.Steps, s) }

func (p *planner) note(format string, a ...any) { p.Notes = append(p.Notes, fmt.Sprintf(format, a...)) }

func (p *planner) status(name string) etcd.State {
	st, _ := etcd.Status.Of(p.snap, target(name)) // who does not answer is in State.Down
	return st
}

// up lists the members that answer: followers first, by name, the leader last.
func (p *planner) up() []MemberState {
	var out []MemberState
	for _, lead := range []bool{false, true} {
		for _, m := range p.State.Members {
			if (m.Name == p.State.Leader) == lead && !slices.Contains(p.State.Down, m.Name) {
				out = append(out, m)
			}
		}
	}
	return out
}

// describe is one line about a step.
func describe(s Step) string {
	a := s.Action
	switch a.Kind {
	case Snapshot:
		if file := a.Args[ArgNodeFile]; a.Args[ArgFile] == "" { // as in the plans of earlier releases
			return fmt.Sprintf("save a snapshot from %s to %s on its node", a.Target.Name, file)
		}
		return fmt.Sprintf("save a snapshot from %s to %s", a.Target.Name, a.Args[ArgFile])
	case DeleteSnapshot:
		return "delete the snapshot on the node of " + a.Target.Name + ", if it is still there"
	case DeleteEventKeys:
		return describeEventDeletion(a)
	case Compact:
		if a.Args[ArgLatest] == "true" {
			return "drop all history, including the deleted Events"
		}
		return "drop the history up to revision " + a.Args[ArgRevision]
	case Defragment:
		return "defragment " + a.Target.Name
	case MoveLeader:
		return fmt.Sprintf("transfer leadership to %s from %s", a.Args[ArgTo], a.Target.Name)
	case Disarm:
		return fmt.Sprintf("disarm %s of %s, if it is still raised", a.Args[ArgAlarm], a.Target.Name)
	case OpenHook:
		return fmt.Sprintf("set failurePolicy of webhook %s in %s to Ignore", a.Args[ArgHook], a.Target.Name)
	case RemoveAPIService:
		return "delete " + a.Target.Name
	case HandOver:
		return fmt.Sprintf("take %s from %s, which hangs", a.Target.Name, a.Args[ArgHolder])
	case PruneEvents:
		return fmt.Sprintf("delete up to %s old Events of namespace %s", a.Args[ArgLimit], a.Args[ArgNamespace])
	case VerifyWrite:
		return "write a key through every member, read it back and delete it"
	}
	return describeMembership(a)
}

// Describe is one line about the step.
func (s Step) Describe() string { return describe(s) }
