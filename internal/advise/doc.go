// Package advise is the planner. [Plan] decides which steps a report shows for a problem, and says why.
// docs/how-repairs-are-chosen.md describes the results to users.
//
// A [Repair] is a value: its steps, and the grounds on which it was proposed. A plan takes five stages.
//
//  1. Propose. Each of the [Rules] returns the repairs that one kind of evidence supports, and sees no other's.
//     The subject's check proposes the rest. Its remedies come from the [FindingRules], which are as independent.
//     Package situation fits remedies to the cluster, and joins each one that has Then to the repair that it completes.
//     It rejects those whose precondition the evidence contradicts, or that lose data without need.
//  2. Rank. rank.go orders the repairs by their [advice.Basis]. Each basis belongs to one rule, so the order is total.
//  3. Veto. The table in veto.go rejects what another repair makes needless, or what the evidence does not justify.
//     Each rejection has a reason, which [Result.Candidates] keeps.
//  4. Choose. [Choice] picks the few to show. A second choice, such as removing a finalizer, never comes first.
//  5. Complete. The table in complete.go appends retries and restarts. An edit that the object's owner would revert
//     then becomes two repairs (lasting.go).
//
// Package link decides which changes have to do with a problem. Only the catalogue of package interpret knows the
// wording of upstream's errors, so a rule asks for the class of a message.
package advise
