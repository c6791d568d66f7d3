package bottleneck

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// A suspect is something that can hold up requests.
type suspect struct {
	// find returns the findings about it, and changes none.
	find func(delay) []int
	// describe rewrites those that the solver has chosen. It is nil if their own words will do.
	describe func(delay, []int)
}

var (
	slowWebhook    = suspect{find: naming(c.WebhookSlow, c.Webhook)}
	exhaustedSeats = suspect{find: naming(c.SeatsExhausted, c.Level)}
	queuedRequests = suspect{find: naming(c.RequestsQueued, c.Level)}

	resourceLimit = suspect{find: func(d delay) []int { return d.limits(d.node) }}
	competitor    = suspect{find: func(d delay) []int { return d.competitors(d.node) }}
	heavyClient   = suspect{find: delay.demand}
	lowMemory     = suspect{find: warningsOf(c.MemoryLow)}
	busyCPUs      = suspect{find: warningsOf(c.CPUStarved)}

	slowBackend   = suspect{find: delay.slowBackends}
	slowStage     = suspect{find: delay.slowStages}
	loadOnServer  = suspect{find: delay.loadOnAPIServer}
	separateEtcd  = suspect{find: slowStores(false)}
	slowResources = suspect{find: slowStores(true)}

	stallingShortage       = suspect{find: delay.stallingShortages}
	shortageBehindTimeouts = suspect{find: delay.shortagesBehindTimeouts}
	pausedServer           = suspect{find: func(d delay) []int { return d.pausedServers(d.node) }}
	longPause              = suspect{find: delay.longPauses}
	pausedMember           = suspect{find: delay.pausedMembers}
	stalledMember          = suspect{find: delay.stalledMembers}
	inferredStall          = suspect{find: delay.stallsOnNode, describe: delay.describeUnexplained}

	slowLink   = suspect{find: delay.slowLinks, describe: delay.describeLinks}
	packetLoss = suspect{find: func(d delay) []int { return d.measured(c.PacketLoss, "") }, describe: delay.offerNextLeader}

	defragmentation      = suspect{find: delay.defragmenting, describe: delay.describeDefragmentation}
	diskLimit            = suspect{find: delay.diskLimits}
	limitOfMember        = suspect{find: delay.limitsOfMember}
	writerOfLargeCommits = suspect{find: besideFastFsync(c.RunawayWriter)}
	largeCommits         = suspect{find: besideFastFsync(c.BackendCommitSlow)}
	slowDisk             = suspect{find: delay.slowDisks, describe: delay.describeDisks}
	fsyncWarning         = suspect{find: warningsOf(c.WALFsyncSlow)}
)

func warningsOf(kind c.Kind) func(delay) []int {
	return func(d delay) []int { return d.measured(kind, d.node) }
}

// naming finds the measurements of the webhook or the priority level in which the requests wait longest.
func naming(kind c.Kind, key c.Key) func(delay) []int {
	return func(d delay) []int {
		name := d.slow.Largest().Where
		return d.matching(func(f checks.Finding) bool {
			isMeasurement := f.Observation.Kind == kind && !f.Observation.Logged
			showsDelay := f.Status.Bad() || meanOf(f) > 0
			return isMeasurement && showsDelay && slices.Contains(f.Values(key), name)
		})
	}
}

func firstOf(choices ...[]int) []int {
	for _, c := range choices {
		if len(c) > 0 {
			return c
		}
	}
	return nil
}

// slowNode returns the node of an API server whose requests to etcd are far slower than another's, or else "".
func (w *weighing) slowNode(slow budget.Budget) string {
	for _, b := range w.Budgets {
		if b.Work == slow.Work && inStorage(b) > 0 && farSlower*inStorage(b) <= inStorage(slow) {
			return slow.Target.Node
		}
	}
	return ""
}

// measured returns the warnings about a condition on a node, or on any if that is "".
func (w *weighing) measured(kind c.Kind, node string) []int {
	return w.matching(func(f checks.Finding) bool {
		isMeasured := !f.Observation.Logged && !f.Has(c.Inferred)
		return f.Observation.Kind == kind && f.Status.Bad() && isMeasured && isOn(f, node)
	})
}

// isOn reports whether a finding is about a node. Every finding is about the node "".
func isOn(f checks.Finding, node string) bool { return node == "" || nodeOf(f) == node }

// of returns a check's findings on some nodes, whatever their status.
func (w *weighing) of(check *checks.Check, onNode func(string) bool) (indexes []int) {
	for i, f := range w.findings {
		if f.Check == check.ID && isCurrent(f) && onNode(nodeOf(f)) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// limits returns the CPU and memory limits that hold back etcd or an API server.
func (w *weighing) limits(node string) []int {
	isOffPath := func(i int) bool {
		return !slices.ContainsFunc(w.findings[i].Values(c.Role), func(r string) bool {
			return c.Program(r) == c.Etcd || c.Program(r) == c.APIServer || c.Program(r).Embeds()
		})
	}
	return firstOf(slices.DeleteFunc(w.measured(c.CPUThrottled, node), isOffPath), slices.DeleteFunc(w.measured(c.MemoryLow, node), isOffPath))
}

// ownShortage returns the limits on a node, or else the process that takes its CPUs.
func (w *weighing) ownShortage(node string) []int {
	return firstOf(w.limits(node), w.competitors(node))
}

// competitors returns the nodes on which the control plane waits for CPUs that another process takes.
func (w *weighing) competitors(node string) []int {
	starved := w.of(hostchecks.CPUBusy, func(n string) bool { return w.HasCompetitor[n] && (node == "" || n == node) })
	return slices.DeleteFunc(starved, func(i int) bool { return !w.findings[i].Has(c.RunQueue) })
}

// blameCompetitors rewrites those of the causes that are about a node whose CPUs another process takes.
func (w *weighing) blameCompetitors() {
	for _, i := range w.competitors("") {
		if !slices.Contains(w.causes, i) {
			continue
		}
		v := w.edit(i)
		load := v.Description
		if load.Notes = slices.Clone(load.Notes); !v.Status.Bad() {
			load.Effect = ""
		}
		v.WithDescription(load).WithCause("another process competes for the CPUs and causes CPU starvation in the control plane").
			Note(checks.NoteDetail, "%s", load.Cause)
		if w.timesOutOnlyOn(nodeOf(w.findings[i])) {
			v.Flag(c.Failure).WithEffect("%s", cmp.Or(load.Effect, "some of ktriage's requests to components on this node timed out"))
		}
	}
}

// demand returns the clients that send enough to slow others down.
func (w *weighing) demand() []int {
	writers := slices.DeleteFunc(w.measured(c.RunawayWriter, ""), func(i int) bool { return w.findings[i].Has(c.Light) })
	return firstOf(w.measured(c.ListStorm, ""), writers, w.measured(c.WriteFlood, ""))
}

func (d delay) stallsOnNode() []int {
	return d.of(etcdchecks.MemberStalled, func(node string) bool { return node == d.node })
}

// describeUnexplained rewrites the finding of the member in which requests wait for nothing that etcd measures.
func (d delay) describeUnexplained(causes []int) {
	for _, i := range causes {
		v := d.edit(i)
		if v.Status.Bad() {
			continue
		}
		v.WithDescription(checks.Description{Subject: v.Subject}).Flag(c.Inferred)
		if d.mayPause(d.node) {
			now, before := d.member.LocalWork()
			v.WithCause("every stage of a write is slow, probably from CPU starvation").
				Note(checks.NoteReason, "the member's fsync and apply take %s together (usually %s), and neither involves the network", checks.Seconds(now), checks.Seconds(before))
		} else {
			v.WithCause("requests wait %s that neither the disk nor the RTT explains, probably from CPU starvation or packet loss", checks.Seconds(d.slow.Find(budget.Unexplained).Seconds))
		}
	}
}
