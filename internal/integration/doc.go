// Package integration tests the whole program through its command line: on
// captures from the lab, on the public corpus, and on real etcd members.
//
// # Properties
//
// The property tests change the captures, the catalogue's examples, the files of the CLI tests and the sample incidents.
// The corpus tier adds public cases. A property that finds no input fails.
//
//   - Unrelated files, harmless lines and healthy rows leave the first problem and its state as they are. So do a second
//     view of an object, a chronic problem in another namespace, and an earlier fault that was repaired. So does splitting,
//     joining, renaming or reordering the files.
//   - A sign of recovery, such as a Ready pod, ends the problem. It then has no remedies, and does not affect the exit code.
//   - A harmless flag, label or object in a capture changes neither the first problem nor the command that repairs it.
//   - Everyday trouble, such as a Pending pod or a dead webhook that fails open, changes neither the first problem of an
//     incident of the control plane nor its plan. testdata/background has the objects of each trouble.
//   - Nor does such trouble come before pods that have begun to wait at least ten minutes after it.
//   - Without the check or the catalogue's entry that has found a cause, the first problem still quotes the same error. It is about
//     the same actor, or the one that the cause stops directly. That must hold for four fifths of the captures.
//   - With a later, healthy capture, the problem is listed as gone, or as unseen if that is of another cluster.
//   - Scrambled wording and misleading object names change no cause, confidence, order or step.
//
// A generator states the preconditions of its change, and -v counts the inputs that do not meet them. For example, a rare
// error is a problem only while it makes up most of an excerpt, so adding lines to that excerpt may rightly change the result.
package integration
