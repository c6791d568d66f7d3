package advice

import "github.com/ktriage/ktriage/checks"

// A Basis is the kind of evidence for a step. A step with a greater Basis ranks higher.
type Basis int

// The bases, from the weakest. The zero value is OfCheck.
const (
	// SecondaryCredential is a faulty credential, where the finding's own edit may undo the reason for that fault.
	SecondaryCredential Basis = iota - 1
	// OfCheck is the finding itself. Its check offers the step.
	OfCheck
	// SurvivingMember is an etcd member that has lost only its quorum, so that its data is newer than any snapshot.
	SurvivingMember
	// EditedService is the edit of a service's file, after which the service has failed.
	EditedService
	// FaultyCredential is a certificate or a kubeconfig that explains the problem.
	FaultyCredential
	// MissingSigningKey is a public key that the API server needs for tokens in use.
	MissingSigningKey
	// FaultInFile is a fault in a node's file for which the right value is known.
	FaultInFile
	// ChangedObject is the change of an API object that the problem is about, or was traced to.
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

// Grounds say why a step was proposed.
type Grounds struct {
	Basis Basis
	// Evidence is a clause that can follow "because". It may be empty for the basis OfCheck.
	Evidence string
	// Tie is set for the revert of a linked change.
	Tie Tie
}

// A Tie is what links a change to a problem.
type Tie int

// The ties.
const (
	Unweighed      Tie = iota
	Circumstantial     // its time, its place or the function that it serves
	Named              // a finding refers to it, or it is a fault in itself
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
	Step Step
	// Reason is a clause that says what speaks against the step.
	Reason string
}
