// Package checks evaluates facts about a Kubernetes control plane, and returns findings.
//
// # Where to start
//
// A program that runs ktriage's checks takes three steps, which the example shows:
//
//  1. Choose checks. [github.com/ktriage/ktriage/checks/suite.All] returns all of them. Packages such as
//     [github.com/ktriage/ktriage/checks/etcd] export single checks.
//  2. Pass [Facts] of those checks to [collectors.Collect], which returns a snapshot.
//  3. Call [Run] on the snapshot. It returns a [Finding] for each check and target.
//
// To write a check, fill in a [Check] and read its facts with [Each]. Package
// [github.com/ktriage/ktriage/checks/checktest] runs its test cases. The other exported names mostly serve
// the built-in checks.
//
// Findings are not yet linked into causes and symptoms. For that, run "ktriage doctor -o json".
//
// # Guarantees
//
// A check does no I/O and reads no clock, so the same snapshot gives the same findings. A check that panics,
// skips a target or has nothing to examine gives [Unknown], never [OK].
package checks
