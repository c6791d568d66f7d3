package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

func inDisk(b budget.Budget) float64 {
	return b.Find(budget.Fsync).Seconds + b.Find(budget.Commit).Seconds
}

func meanFsync(m *budget.Member) float64 { return m.Fsync.Window.Mean() }

// hasOnlySlowDisk reports whether the slow node's fsyncs are slow while all others are fast, and the run saw nothing take its CPUs.
// Requests pile up behind a disk that stalls in bursts, so they wait far longer than the mean fsync.
func (d delay) hasOnlySlowDisk() bool {
	node := d.slowNode(d.slow)
	hasCompetitor, isSampled := d.HasCompetitor[node]
	hasItsCPUs := isSampled && !hasCompetitor
	m := d.Etcd.On(node)
	isSlow := m != nil && meanFsync(m) >= notableMean
	isAnotherSlow := slices.ContainsFunc(d.Etcd.Members, func(other budget.Member) bool { return other.Node != node && !d.IsDiskFast(other.Node) })
	return d.isInSampledEtcd() && hasItsCPUs && isSlow && !isAnotherSlow
}

// hasFsyncStalls reports whether single fsyncs of the slow member take far longer than a wait for a CPU. Many requests wait behind
// one such fsync, which counts only once in the mean.
func (d delay) hasFsyncStalls() bool {
	const stall = 0.5 // seconds: five CFS periods (heuristic)
	m := d.atSlowMember().member
	if !d.isInSampledEtcd() || m == nil {
		return false
	}
	isLong := func(i int) bool {
		p99, _ := d.findings[i].Measured(c.Latency)
		return p99 >= stall
	}
	fsyncs := d.of(etcdchecks.WALFsyncSlow, func(node string) bool { return node == m.Node })
	return meanFsync(m) >= notableMean && slices.ContainsFunc(fsyncs, isLong)
}

// isDiskAsSlow reports whether the fsyncs on a node are about as slow as those of the delay's member.
func (d delay) isDiskAsSlow(node string) bool {
	m := d.Etcd.On(node)
	return m != nil && d.member != nil && farSlower*meanFsync(m) >= meanFsync(d.member)
}

func (d delay) hasFastFsync() bool { return d.member != nil && meanFsync(d.member) < notableMean/2 }

func (d delay) diskLimits() []int {
	return slices.DeleteFunc(d.of(hostchecks.IOThrottled, d.isDiskAsSlow), func(i int) bool { return !d.findings[i].Status.Bad() })
}

// limitsOfMember returns the CPU and memory limits on the member's node. etcd times an fsync by the wall clock, so they lengthen it.
func (d delay) limitsOfMember() []int {
	if d.member == nil {
		return nil
	}
	return d.limits(d.member.Node)
}

// besideFastFsync finds the warnings of a condition if the disk is fast. The commits are then long because they are large.
func besideFastFsync(kind c.Kind) func(delay) []int {
	return func(d delay) []int {
		if !d.hasFastFsync() {
			return nil
		}
		return d.measured(kind, "")
	}
}

// slowDisks returns the findings about the member's disk, and about those that are as slow.
func (d delay) slowDisks() []int {
	if d.hasFastFsync() {
		return nil
	}
	return d.of(etcdchecks.WALFsyncSlow, d.isDiskAsSlow)
}

func (d delay) describeDisks(causes []int) {
	for _, i := range causes {
		m, v := d.Etcd.On(nodeOf(d.findings[i])), d.edit(i)
		if !v.Status.Bad() {
			v.WithDescription(checks.Description{Subject: v.Subject}).WithCause("slow disk: WAL fsync takes %s on average", checks.Seconds(meanFsync(m)))
		}
		isPausing := func(i int) bool { return d.findings[i].Status.Bad() && nodeOf(d.findings[i]) == m.Node }
		if slices.ContainsFunc(d.stalledMembers(), isPausing) {
			v.Note(checks.NoteCaveat, "the member also answers its peers late, so CPU starvation is not ruled out").Observation.Says = c.Suggests
		}
		if m.IsLeader && len(causes) == 1 {
			d.nameNextLeader(v)
		}
	}
}
