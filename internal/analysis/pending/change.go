package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Change is a way to get the pod running.
type Change struct {
	Summary string     `json:"summary"`
	Harm    fit.Harm   `json:"harm,omitempty"`
	Node    string     `json:"node,omitempty"`
	Nodes   int        `json:"nodes,omitempty"`
	Waits   string     `json:"waits,omitempty"`
	Edits   []fit.Edit `json:"edits,omitempty"`
	// Left counts the group's pods that the change would leave Pending.
	Left int `json:"left,omitempty"`
	// If and Unless are conditions that only the operator can decide.
	If     string      `json:"if,omitempty"`
	Unless string      `json:"unless,omitempty"`
	Cost   effect.Cost `json:"-"`

	// These are rendered from the change's remedies, as in a report.
	Title    string      `json:"title"`
	Commands []string    `json:"commands"`
	Restarts string      `json:"restarts,omitempty"`
	GivesUp  string      `json:"givesUp,omitempty"`
	Undo     effect.Undo `json:"undo,omitempty"`
	Manual   bool        `json:"manual,omitempty"`
	// Step has the parts of Title. It is nil if that is only the summary.
	Step *advice.Step `json:"-"`

	look   line   // what to see first, if anything
	repair []line // what changes something
	// guarded says that a report leaves the repair's commands out: they can lose data, or do only a part of it.
	guarded bool
	target  target
	// isChoice says that a report offers it beside the group's first change.
	isChoice bool

	// further complete it: the same change for other workloads, or the removal of the taints that came with a cordon.
	further []Change
	// frees are the workloads that it gets running. It is empty if that is unproved, or if the summary names the only one.
	frees []Workload
	// reach says which other claims a change for one claim can serve.
	reach claimReach
	// leavesObstacle says that something else would or may still hold the pod up.
	leavesObstacle bool

	restores      bool // it undoes what closed a node that is meant for the pod
	undoesRollout bool // it takes back the rollout that brought all obstacles
	keepsRollout  bool // it is better than taking back the rollout that brought the obstacle
	rollsInPlace  bool // it lets a rollout use the place of its own old pods
	lacksCapacity bool // it only says how much room is missing
	complies      bool // it makes rejected pods meet a rule
	editsPolicy   bool // it relaxes that rule instead

	weak      bool // it is doubtful or incomplete, so making room is offered first
	astray    bool // it brings the pod to nodes that are not meant for it
	sacrifice bool // it gives up a guarantee, so more nodes or fewer replicas are offered first
}

// A target is the object that a change edits.
type target struct {
	Workload
	owner ownership.Owner
	// rolls says that the change replaces the object's pods, and counted that running is known.
	rolls, counted bool
	running        int
	others         string // what restarts besides them
}

// A line is one command: an edit of an object, another action of ktriage fix, or a template of package command.
type line struct {
	title    string
	object   *edit.Object
	action   checks.Action
	template string
	withheld bool // no quoting makes an argument safe
}

// verbatim is an argument that is not quoted, such as a placeholder.
type verbatim string

// or returns a value, or its placeholder if it is unknown.
func or(value string, placeholder verbatim) any {
	if value == "" {
		return placeholder
	}
	return value
}

// expandable matches cluster text that a template would take for a placeholder.
var expandable = lazyregexp.New(`\{[a-z]`)

// sh writes a command, and quotes its string arguments.
func sh(format string, args ...any) (l line) {
	args = slices.Clone(args)
	for i, a := range args {
		if s, ok := a.(string); ok {
			args[i], l.withheld = command.Quote(s), l.withheld || !command.Usable(s) || expandable().MatchString(s)
		}
	}
	l.template = fmt.Sprintf(format, args...)
	return l
}

func (l line) titled(title string) line {
	l.title = title
	return l
}

// limited cuts a list that grows with the cluster.
func (l line) limited() line {
	l.template += " | head -n 50"
	return l
}

// fix returns the command that makes changes to an object.
func (w Workload) fix(changes ...edit.Change) line {
	return line{
		title:    "edit " + w.String(),
		object:   &edit.Object{Resource: strings.ToLower(w.Kind), Namespace: w.Namespace, Name: w.Name, Changes: changes},
		withheld: !command.Usable(w.Name) || w.Namespace != "" && !command.Usable(w.Namespace),
	}
}

// journaled is the cost of an edit with ktriage fix that touches nothing but Pending pods.
var journaled = effect.Cost{Confined: true, Undo: effect.Journal}

// decide returns a change whose cost promises nothing, so that it needs a decision.
func decide(summary string, repair ...line) Change { return Change{Summary: summary, repair: repair} }

// edits returns the change of one object's fields.
func (w Workload) edits(summary string, cost effect.Cost, changes ...edit.Change) Change {
	return Change{Summary: summary, Cost: cost, repair: []line{w.fix(changes...)}, target: target{Workload: w}}
}

// after adds what to look at first.
func (c Change) after(title string, l line) Change {
	c.look = l.titled(title)
	return c
}

// when and unless add a condition.
func (c Change) when(clause string) Change {
	c.If = clause
	return c
}

func (c Change) unless(clause string) Change {
	c.Unless = cmp.Or(c.Unless, clause)
	return c
}

func (c Change) givingUp(what string) Change {
	c.Cost.GivesUp = and(c.Cost.GivesUp, what)
	return c
}

// mostLines is how many commands a repair may have. With more, it has none.
const mostLines = 20

// remedies returns the repair in its parts. Consecutive shell commands are one.
func (c Change) remedies() []checks.Remedy {
	var parts []checks.Remedy
	if c.pasteable() {
		for i, l := range c.repair {
			switch {
			case l.object != nil:
				o := *l.object
				o.Owner = c.target.owner
				parts = append(parts, checks.Remedy{Title: l.title, Action: &o})
			case l.action != nil:
				parts = append(parts, checks.Remedy{Title: l.title, Action: l.action})
			case i > 0 && c.repair[i-1].template != "":
				parts[len(parts)-1].Command += " && " + l.template
			default:
				parts = append(parts, checks.Remedy{Title: cmp.Or(l.title, "make the other changes"), Command: l.template})
			}
		}
	}
	if len(parts) == 0 {
		parts = make([]checks.Remedy, 1)
	}
	first := &parts[0]
	first.Title, first.If, first.Unless, first.Cost = c.Summary+c.freedClause(), c.If, c.Unless, c.Cost
	if note := c.target.owner.Note(); note != "" && !slices.ContainsFunc(parts, func(r checks.Remedy) bool { return r.Action != nil }) {
		first.Title += "; " + note
	}
	for i := range parts {
		parts[i].Role, parts[i].Risk, parts[i].Then = checks.Repair, checks.Disruptive, i > 0
		_, isEviction := parts[i].Action.(*edit.Eviction)
		switch {
		case i == 0:
		case isEviction, edit.OnlyHastens(parts[i].Action), !c.Cost.NeedsDecision() && c.If+c.Unless == "":
			parts[i].Cost = effect.Harmless
		case parts[i].Action != nil:
			parts[i].Cost.Undo = effect.Journal
		}
	}
	for _, other := range c.further {
		more := other.remedies()
		more[0].Then = true
		if other.Unless == c.Unless {
			more[0].Unless = ""
		}
		parts = append(parts, more...)
	}
	return parts
}

// hasOnlyActions reports whether ktriage fix can make the whole change.
func (c Change) hasOnlyActions() bool {
	isByHand := func(l line) bool { return l.object == nil && l.action == nil }
	return len(c.repair) > 0 && c.pasteable() && !c.guarded && !slices.ContainsFunc(c.repair, isByHand)
}

// KeepsRollout reports whether the change is better than taking back the rollout that brought the obstacle.
func (c Change) KeepsRollout() bool { return c.keepsRollout }

// pasteable reports whether the repair's commands are printed. It is all or none: a part alone may do harm.
func (c Change) pasteable() bool {
	return len(c.repair) <= mostLines && !slices.ContainsFunc(c.repair, func(l line) bool { return l.withheld })
}

// looks returns the change's look, if it has one.
func (c Change) looks() []checks.Remedy { return c.look.reads(checks.Inspect) }

func (l line) reads(role checks.Role) []checks.Remedy {
	if l.template == "" || l.withheld {
		return nil
	}
	return []checks.Remedy{{Title: l.title, Command: l.template, Risk: checks.ReadOnly, Role: role}}
}

// settled completes the cost with what is known of the target, and renders the change.
func (c Change) settled() Change {
	switch t := c.target; {
	case !t.rolls:
	case t.running > 0:
		c.Cost.Restarts = and(checks.Count(t.running, "running replica"), t.others)
	case t.counted:
		c.Cost.Restarts = t.others
	default:
		c.Cost.Restarts = and("any running replicas", t.others)
	}
	c.Cost.Confined = c.Cost.Confined && c.target.owner == ownership.Owner{}
	c.Restarts, c.GivesUp, c.Undo = c.Cost.Restarts, c.Cost.GivesUp, c.Cost.Undo
	c.Title, c.Step, c.Commands, c.Manual = c.Summary, nil, []string{}, false
	for _, r := range slices.Concat(c.looks(), c.remedies()) {
		s, ok := advice.Build(command.Place{}, r)
		if s.Line.Text != "" {
			c.Commands = append(c.Commands, s.Line.Text)
		}
		if r.Role == checks.Repair {
			c.Manual = c.Manual || !ok || s.Manual()
			if ok && !r.Then {
				c.Title, c.Step = s.Title(), &s
			}
		}
	}
	return c
}

// A Reader returns an object, or nil if it cannot be read.
type Reader func(Workload) objects.Object

// Weigh returns the group's changes with what their objects show: who manages them, and how many replicas run.
func (g Group) Weigh(read Reader) []Change {
	out := slices.Clone(g.Changes)
	for i := range out {
		if t := &out[i].target; t.Name != "" && t.Kind != "" {
			if o := read(t.Workload); o != nil {
				t.owner = cmp.Or(ownership.Of(o), t.owner)
				if n, ok := ready(o); ok {
					t.running, t.counted = max(t.running, int(n)), true
				}
			}
		}
		out[i] = out[i].settled()
	}
	return out
}

func ready(o objects.Object) (int32, bool) {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return o.Status.ReadyReplicas, true
	case *appsv1.StatefulSet:
		return o.Status.ReadyReplicas, true
	case *appsv1.ReplicaSet:
		return o.Status.ReadyReplicas, true
	case *appsv1.DaemonSet:
		return o.Status.NumberReady, true
	}
	return 0, false
}

// Connect adds the run's flags to the table's commands and hints, and binds its changes to the cluster with an ID.
func (t Table) Connect(c command.Connection, clusterID string) {
	for _, g := range t.Groups {
		for n, change := range g.Changes {
			if change.Undo == effect.Journal {
				g.Changes[n].Undo = effect.Undo(c.Command(string(change.Undo)))
			}
			for i, line := range change.Commands {
				change.Commands[i] = command.Bind(c.Command(line), clusterID)
			}
		}
	}
	for i, u := range t.Unseen {
		t.Unseen[i].Remedy = c.Text(u.Remedy)
	}
}
