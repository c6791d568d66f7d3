// Package advise is the planner. [Plan] decides which steps a report shows for a problem, and says why.
//
// # Propose
//
// Every step starts as a proposal with its grounds: a kind of evidence, and a clause that states it.
//
//   - The finding's check proposes its remedies, and package repair the edit of a fault in a node's file (propose.go).
//   - A service that has failed ever since an edit gets the revert of that edit (propose.go).
//   - A faulty certificate, kubeconfig or signing key gets its repair (propose_credentials.go).
//   - A quota, LimitRange, Pod Security label or APF object that was changed just before it began to hold up work is
//     reverted. A new APF object is taken to be deliberate, and so is one that holds back a flooding client.
//     In an outage, a new webhook, policy binding or APIService is deleted (propose_objects.go).
//   - An edit that keeps such an object comes before its deletion (propose_bypass.go).
//   - If the problem's own repair cannot be pasted, a linked setting or file is reverted (propose_changes.go).
//
// Package link decides which changes have to do with the problem.
//
// # Reject
//
// Package situation rejects the steps whose precondition the evidence contradicts. reject.go rejects the revert of an
// object that nothing ties to the failure, a guess among equal suspects, and dangerous steps for an unconfirmed cause.
// Each rejection has a reason.
//
// # Rank and choose
//
// The kind of evidence, [advice.Basis], ranks the steps. Steps with the same basis keep the order of their proposer.
// [Choice] picks the few to show, and [Result.Candidates] says what became of each repair.
//
// One step undoes a changed setting together with those that depend on it, such as a certificate and its key.
// It keeps the file's other changes, because they may be deliberate. Such a step comes without a read-only step.
// An undo that lowers a capacity, such as maxPods, says what must fit first.
// It has a command only if ktriage fix measures the present use.
//
// If the run has other warnings, the verifying step gets --wait-for CHECK, so that they do not fail it.
// If the same check also warns about another namespace, it gets --wait-for CHECK@NAMESPACE.
package advise
