// Package collectors reads facts about a Kubernetes control plane into a [Snapshot].
//
// # Where to start
//
// Call [Collect] with a [Source] and the facts that you want. Then read each fact from the snapshot with
// [Fact.Answers], as the example does. There are three sources:
//
//   - [github.com/ktriage/ktriage/collectors/live.New] asks a cluster.
//   - [github.com/ktriage/ktriage/collectors/capture.Open] replays a file that "ktriage capture" wrote.
//   - [github.com/ktriage/ktriage/collectors/evidence.New] reads logs, saved output and support bundles.
//
// The facts are variables in one package for each component, such as [github.com/ktriage/ktriage/collectors/etcd].
// "ktriage facts" lists them. To run checks on a snapshot, see [github.com/ktriage/ktriage/checks]. The other
// exported names mostly serve the built-in facts and sources.
//
// # Design
//
// A [Source] answers requests and changes nothing. A [Fact] says what to request and how to read the replies,
// and does no I/O itself. Only Collect connects the two.
//
// Facts that need the same reply share one request. Lists are read page by page and metrics line by line, so
// that memory does not grow with the cluster. Every failure, including a panic, becomes a [Gap].
package collectors
