// Package budget splits the mean latency of a run's window over the stages that work passes through.
//
// It uses the sums and counts of histograms, which add up, and no percentiles. What the measured stages leave is a part too.
//
//   - A write, a read or any request of an API server: APF queue, admission webhooks, etcd and the API server itself (request.go).
//   - The API server's own time: authentication, authorization, audit, admission plugins, KMS and conversion (server.go).
//   - The time in etcd by store, if only some resources wait for theirs (stores.go).
//   - The wait before an API server reads a request, which its histograms miss and ktriage's pings show (pause.go).
//   - etcd's share of that: network, WAL fsync, backend commit and apply, along the path to a quorum (etcd.go).
//   - An item of a controller's workqueue, or a pod in the scheduler: waiting, the client rate limiter and working (queue.go).
//
// etcd's share follows the slowest of three members: the API server's own, the leader, and the follower that completes a
// majority. A request also waits for the fsync before its own, so that stage can exceed the p99 of a single fsync. On a
// node, the RTT is the kernel's. Elsewhere it is etcd's own, which lags by half a minute and includes any wait for a CPU.
package budget

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/model/access"
)

// Work is what a budget is of.
type Work string

// The kinds of work.
const (
	Write    Work = "write"
	Read     Work = "read"
	Sync     Work = "sync" // of one item of a workqueue
	Schedule Work = "schedule"
)

// Verb returns the one that stands for writes or for reads, and "" for other work.
func (w Work) Verb() string { return map[Work]string{Write: "PUT", Read: "GET"}[w] }

// A Stage is where work spends time.
type Stage string

// The stages.
const (
	Unread      Stage = "unread"
	Queue       Stage = "apf-queue"
	Admission   Stage = "admission"
	Storage     Stage = "etcd"
	Server      Stage = "apiserver"
	Network     Stage = "network"
	Fsync       Stage = "wal-fsync"
	Commit      Stage = "backend-commit"
	Apply       Stage = "apply"
	Defrag      Stage = "defragmentation"
	Unexplained Stage = "unexplained"
	Waiting     Stage = "waiting"
	RateLimiter Stage = "rate-limiter"
	Working     Stage = "working"
)

// The parts of Server, and the part of Storage that only some resources wait for.
const (
	Authentication Stage = "authentication"
	Authorization  Stage = "authorization"
	Audit          Stage = "audit"
	Plugins        Stage = "admission-plugins"
	KMS            Stage = "kms"
	Conversion     Stage = "conversion"
	Handling       Stage = "handling" // what the others leave
	OneStore       Stage = "etcd-store"
)

var labels = map[Stage]string{
	Queue: "APF queue", Admission: "admission webhooks", Server: "the API server itself", Fsync: "WAL fsync", Commit: "backend commit",
	Unread: "waiting to be read by the API server", Waiting: "waiting in the queue", RateLimiter: "client rate limiter",
	Plugins: "admission plugins", KMS: "KMS", Handling: "other work in the API server", OneStore: "etcd for some resources",
}

// Label is the stage's name in a report.
func (s Stage) Label() string { return cmp.Or(labels[s], string(s)) }

// Quantity is the name under which a finding measures the stage's share of its delay. Only the four stages of a request have one.
func (s Stage) Quantity() condition.Quantity {
	return map[Stage]condition.Quantity{
		Queue: condition.InQueue, Admission: condition.InAdmission, Storage: condition.InStorage, Server: condition.InServer,
	}[s]
}

// A StageTime is the mean time in one stage.
type StageTime struct {
	Stage   Stage   `json:"stage"`
	Seconds float64 `json:"seconds"`
	// Where is the etcd member, webhook, plugin, priority level or resource with most of it, if that is known.
	Where string `json:"where,omitempty"`
	// Probed is set if the time is the RTT of etcd's own probes, which includes their wait for a CPU.
	Probed bool `json:"probed,omitempty"`
	// Parts add up to Seconds, if there are any.
	Parts []StageTime `json:"parts,omitempty"`
}

// A Budget is the mean latency of one kind of work on one instance. Its parts add up to Seconds.
type Budget struct {
	Work   Work              `json:"work"`
	Target collectors.Target `json:"target"`
	// Queue is the workqueue of a sync.
	Queue   string  `json:"queue,omitempty"`
	Count   float64 `json:"count"`
	Seconds float64 `json:"seconds"`
	// MedianSeconds is estimated from the buckets, for requests only.
	MedianSeconds float64 `json:"medianSeconds,omitempty"`
	// UsualSeconds is omitted if it is unknown.
	UsualSeconds float64     `json:"usualSeconds,omitempty"`
	Parts        []StageTime `json:"parts"`
}

// Facts are those that budgets are made of.
var Facts = []collectors.Any{
	apiserver.RequestStages, apiserver.ServerStages, apiserver.Latency, access.Via,
	apiserver.Pings, apiserver.CPUWaits, cluster.Instances, etcd.Members, etcd.ServerMetrics, etcd.FsyncLatency, etcd.CommitLatency, etcd.ApplyLatency, etcd.PeerMetrics, etcd.WhoIsWho,
	controllers.WorkQueues, controllers.Elected.Throttle, scheduler.AttemptLatency, scheduler.PodLatency, scheduler.Elected.Throttle,
}

// All returns the budgets that the views of a run have. An earlier view goes first.
func All(views ...*collectors.Snapshot) (all []Budget) {
	members := ReadEtcd(views...)
	for _, s := range views {
		for _, b := range slices.Concat(requestsIn(s, members), queuesIn(s)) {
			if !slices.ContainsFunc(all, func(other Budget) bool { return other.Work == b.Work && other.Target.Is(b.Target) }) {
				b.Seconds, b.UsualSeconds, b.Parts = round(b.Seconds), round(b.UsualSeconds), rounded(b.Parts)
				all = append(all, b)
			}
		}
	}
	return all
}

// round keeps microseconds. The last bits of a sum depend on the order of its terms.
func round(seconds float64) float64 { return math.Round(1e6*seconds) / 1e6 }

func rounded(parts []StageTime) (out []StageTime) {
	for _, p := range parts {
		p.Seconds, p.Parts = round(p.Seconds), rounded(p.Parts)
		if p.Seconds == 0 {
			p.Where, p.Probed = "", false
		}
		out = append(out, p)
	}
	return out
}

// Find returns the part of a stage, at any depth. It is zero if there is none.
func (b Budget) Find(stage Stage) StageTime {
	for _, p := range b.Parts {
		if p.Stage == stage {
			return p
		}
		if inner := (Budget{Parts: p.Parts}).Find(stage); inner.Stage == stage {
			return inner
		}
	}
	return StageTime{}
}

// WithoutProbes counts the time that only etcd's probes charge to the network as unexplained.
func (b Budget) WithoutProbes() Budget {
	network := b.Find(Network)
	if !network.Probed {
		return b
	}
	b.Parts = slices.Clone(b.Parts)
	for i, p := range b.Parts {
		b.Parts[i].Parts = slices.DeleteFunc(slices.Clone(p.Parts), func(inner StageTime) bool { return inner.Stage == Network })
		for j, inner := range b.Parts[i].Parts {
			if inner.Stage == Unexplained {
				b.Parts[i].Parts[j].Seconds = round(inner.Seconds + network.Seconds)
			}
		}
	}
	return b
}

// WithRestIn charges the unexplained time in etcd to a stage of a member that no histogram of requests covers.
func (b Budget) WithRestIn(stage Stage, member string) Budget {
	b.Parts = slices.Clone(b.Parts)
	for i, p := range b.Parts {
		if j := slices.IndexFunc(p.Parts, func(inner StageTime) bool { return inner.Stage == Unexplained }); j >= 0 {
			b.Parts[i].Parts = slices.Clone(p.Parts)
			b.Parts[i].Parts[j].Stage, b.Parts[i].Parts[j].Where = stage, member
		}
	}
	return b
}

// Largest returns the longest of the parts.
func (b Budget) Largest() StageTime {
	return slices.MaxFunc(b.Parts, func(p, q StageTime) int { return cmp.Compare(p.Seconds, q.Seconds) })
}

// Leaves returns the parts, with those that have parts replaced by them.
func (b Budget) Leaves() (leaves []StageTime) {
	for _, p := range b.Parts {
		if len(p.Parts) == 0 {
			leaves = append(leaves, p)
		}
		leaves = append(leaves, p.Parts...)
	}
	return leaves
}

// Title names the work and its total: "a write on cp-1 takes 840ms (usually 12ms)".
func (b Budget) Title() string {
	title := map[Work]string{Write: "a write", Read: "a read", Sync: "an item of workqueue " + b.Queue, Schedule: "scheduling a pod"}[b.Work]
	if b.Target.Component == collectors.APIServer && b.Target.Name != "" {
		title += " through " + b.Target.Name
	}
	title += " takes " + checks.Seconds(b.Seconds)
	if b.UsualSeconds > 0 {
		title += " (usually " + checks.Seconds(b.UsualSeconds) + ")"
	}
	return title
}

// String is the title and the parts, the longest first.
func (b Budget) String() string {
	smallest := b.Seconds / 20
	if b.Work == Sync { // the work decides how long the rest waits, however short it is
		smallest = (b.Seconds - b.Find(Waiting).Seconds) / 20
	}
	return b.Title() + ": " + describe(b.Parts, smallest)
}

// describe adds up the parts below the smallest.
func describe(parts []StageTime, smallest float64) string {
	var words []string
	small := 0.0
	for _, p := range slices.SortedStableFunc(slices.Values(parts), func(p, q StageTime) int { return cmp.Compare(q.Seconds, p.Seconds) }) {
		if p.Seconds < smallest {
			small += p.Seconds
			continue
		}
		text := p.Name() + " " + checks.Seconds(p.Seconds)
		if len(p.Parts) > 0 {
			text += fmt.Sprintf(" (%s)", describe(p.Parts, p.Seconds/20))
		}
		words = append(words, text)
	}
	if small >= 0.001 {
		words = append(words, "other "+checks.Seconds(small))
	}
	return strings.Join(words, ", ")
}

// Name is the stage with its place: "WAL fsync on cp-2".
func (p StageTime) Name() string {
	switch {
	case p.Probed:
		return "round trips to peers"
	case p.Where == "":
		return p.Stage.Label()
	case p.Stage == Admission:
		return "webhook " + p.Where
	case p.Stage == Queue:
		return "APF queue of level " + p.Where
	case p.Stage == Audit, p.Stage == Authentication, p.Stage == Authorization:
		return p.Stage.Label() + " webhook at " + p.Where
	case p.Stage == Plugins:
		return "admission plugin " + p.Where
	case p.Stage == KMS:
		return "KMS provider " + p.Where
	case p.Stage == Conversion:
		return "conversion of " + p.Where
	case p.Stage == OneStore:
		return "etcd for " + p.Where
	}
	return p.Stage.Label() + " on " + p.Where
}

// fitted scales the parts down if they exceed the total, and adds what they leave as the last part.
func fitted(total float64, rest Stage, parts ...StageTime) []StageTime {
	sum := 0.0
	for _, p := range parts {
		sum += p.Seconds
	}
	for i := range parts {
		if sum > total {
			parts[i].Seconds *= total / sum
		}
	}
	return append(parts, StageTime{Stage: rest, Seconds: max(0, total-sum)})
}
