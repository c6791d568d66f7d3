package advice

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/drift"
)

// A Basis is the kind of evidence for a repair. A repair with a greater Basis ranks higher.
// Each basis belongs to one rule of the planner, so that the order of the rules decides nothing.
type Basis int

// The bases, from the weakest. The zero value is OfCheck.
const (
	// Relief is a webhook that the problem has left without a backend.
	Relief Basis = iota - 1
	// OfCheck is the finding itself. Its check offers the repair.
	OfCheck
	// SurvivingMember is an etcd member that has lost only its quorum, so that its data is newer than any snapshot.
	SurvivingMember
	// EditedService is the edit of a service's file, after which the service has failed.
	EditedService
	// FaultyCredential is a certificate or a kubeconfig that explains the problem.
	FaultyCredential
	// MissingSigningKey is a public key that the API server needs for tokens in use.
	MissingSigningKey
	// UsualValue is a setting that an error points to, and whose earlier value is not known.
	UsualValue
	// FaultInConfig is a known fault in a component's configuration file.
	FaultInConfig
	// FaultInFile is a fault in a node's file for which the right value is known.
	FaultInFile
	// TightenedRule is a changed quota, LimitRange, namespace or APF object that the check can loosen.
	TightenedRule
	// TracedObject is the change of an API object that the problem was traced to.
	TracedObject
	// ChangedObject is the change of the API object that the problem is about.
	ChangedObject
	// Bypass is an edit that keeps an object which another repair would delete.
	Bypass
	// BlamedFlag is a fault that another check has found in the flag that the diagnosis blames.
	BlamedFlag
	// LinkedChange is a changed setting or file that is linked to the problem.
	LinkedChange
	// SeveralChanges is a set of changes of which any could be the cause.
	SeveralChanges
)

// Grounds say why a repair was proposed.
type Grounds struct {
	Basis Basis
	// Evidence is a clause that can follow "because". It may be empty for the basis OfCheck.
	Evidence string
	// Change is the linked or traced change that the repair takes back. It may be nil.
	Change *drift.Drift
	// Tie is set for a Change, and for a credential that the finding names.
	Tie Tie
	// IsSecondary puts the repair after all others, whatever its basis.
	IsSecondary bool
}

// A Tie is what links a change to a problem.
type Tie int

// The ties.
const (
	Unweighed      Tie = iota
	Circumstantial     // its time, its place or the function that it serves
	Named              // a finding refers to it
)

// A Proposal is a remedy with its grounds, before it is fitted to a cluster.
type Proposal struct {
	checks.Remedy
	Grounds Grounds
}

// Propose returns the proposals for some remedies that have the same grounds.
func Propose(g Grounds, remedies ...checks.Remedy) []Proposal {
	var proposals []Proposal
	for _, r := range remedies {
		proposals = append(proposals, Proposal{Remedy: r, Grounds: g})
	}
	return proposals
}

// A Rejection is a step that was proposed, and is not offered.
type Rejection struct {
	Step    Step
	Grounds Grounds
	// Reason is a clause that says what speaks against the step.
	Reason string
}
