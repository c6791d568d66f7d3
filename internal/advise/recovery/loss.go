package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
)

// A State says whether a member can still serve its cluster with its own data.
type State int

// The states. Only Vanished and DataLost justify a step that loses data.
const (
	Unknown  State = iota // it does not answer, and nothing shows why
	Running               // it runs, and nothing shows that its data is damaged
	Blocked               // a fault stops it that leaves its data intact, such as a bad flag or a full disk
	Vanished              // its machine answers neither its peers nor SSH
	DataLost              // its data is corrupt or gone, or its cluster no longer accepts it
)

// A MemberState is what is known about one member.
type MemberState struct {
	// Name and Node are empty if only the number of members is known.
	Name, Node string
	State      State
	// Fault names what stops a member that is Blocked.
	Fault string
}

func (m MemberState) label() string { return cmp.Or(m.Node, m.Name) }

// A Loss is the decision about a step that loses data.
type Loss struct {
	// Objection says why a gentler repair may work. It is empty if the step is justified.
	Objection string
	// Unproven says that more evidence could justify the step. Unseen are the nodes that have it, as far as they are known.
	Unproven bool
	Unseen   []string
	// Vanished are the nodes that a justified step gives up. Only a person can find out whether they can be started again.
	Vanished []string
}

// IsNeedless reports whether the evidence shows that the data is intact. A command that the operator typed refuses only then.
func (l Loss) IsNeedless() bool { return l.Objection != "" && !l.Unproven }

// ReviewLoss decides whether the members' states justify a step whose effect loses data. It is the only rule for that.
// A restore needs so many of the voters to be lost that the others are no quorum. Any other step needs its subject to be lost.
func ReviewLoss(k effect.Kind, voters []MemberState, subject MemberState) Loss {
	concerned, needed := []MemberState{subject}, 1
	if k == effect.Restore {
		concerned, needed = voters, len(voters)/2+1
	}
	if len(concerned) == 0 {
		return Loss{Objection: "only a run on an etcd node shows whether a majority of the members has intact data (sudo ktriage doctor)", Unproven: true}
	}
	count := func(s State) (n int) {
		for _, m := range concerned {
			if m.State == s {
				n++
			}
		}
		return n
	}
	switch intact := count(Running) + count(Blocked); {
	case intact >= needed:
		return Loss{Objection: describeIntact(concerned)}
	case intact+count(Unknown) >= needed:
		return Loss{Objection: describeUnknown(concerned), Unproven: true, Unseen: labelsIn(concerned, Unknown)}
	case len(concerned)-count(DataLost) >= needed:
		return Loss{Vanished: labelsIn(concerned, Vanished)}
	}
	return Loss{}
}

// labelsIn names the members in a state.
func labelsIn(members []MemberState, s State) (labels []string) {
	for _, m := range members {
		if m.State == s && m.label() != "" {
			labels = append(labels, m.label())
		}
	}
	return labels
}

// mostMembers is the size of the largest cluster that etcd's documentation advises.
const mostMembers = 7

func describeIntact(members []MemberState) string {
	var clauses []string
	if running := labelsIn(members, Running); len(running) > 0 {
		clauses = append(clauses, "etcd is running on "+checks.List(running, mostMembers))
	}
	for _, m := range members {
		if m.State == Blocked {
			clauses = append(clauses, "etcd on "+cmp.Or(m.label(), "its node")+" has a fault that loses no data ("+m.Fault+")")
		}
	}
	if len(clauses) == 0 {
		return "etcd is running"
	}
	return strings.Join(clauses, ", and ")
}

func describeUnknown(members []MemberState) string {
	isUnnamed := func(m MemberState) bool { return m.State == Unknown && m.label() == "" }
	switch {
	case !slices.ContainsFunc(members, isUnnamed):
		return "nothing shows that etcd on " + checks.List(labelsIn(members, Unknown), mostMembers) + " cannot return with its data"
	case len(members) == 1:
		return "nothing shows that the member cannot return with its data"
	}
	return "nothing shows that the other members cannot return with their data"
}
