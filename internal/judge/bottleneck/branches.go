package bottleneck

import (
	"cmp"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A delay is the requests whose cause is sought, with the place in which a branch looks for it.
type delay struct {
	*weighing
	slow   budget.Budget  // zero if no budget shows the delay
	node   string         // empty for any node
	member *budget.Member // nil unless the branch is about one etcd member
}

// A branch is a place in which requests can wait, with what can hold them up there.
type branch struct {
	name     string
	when     func(delay) bool                    // nil if it always applies
	at       func(delay) delay                   // nil for all nodes
	seconds  func(delay, checks.Finding) float64 // for which a suspect holds up a request; nil if that is not measured
	isFinal  bool                                // the time is measured there, so no later branch is blamed for lack of a finding
	suspects []suspect                           // the most specific first
}

// The solver takes the first suspect that fits, so each of these lists begins with the best evidence.
var (
	// ofStalls is about a process that pauses or does not respond. The budget cannot lead there: it lacks the requests that
	// never end, and the process may serve no metrics.
	ofStalls = []branch{
		{name: "a process stalls", suspects: []suspect{stallingShortage, shortageBehindTimeouts}},
	}

	// ofSlowRequests follows the longest stage of a budget.
	ofSlowRequests = []branch{
		{name: "admission", when: isMostlyIn(budget.Admission), suspects: []suspect{slowWebhook}},
		{name: "APF queue", when: isMostlyIn(budget.Queue), suspects: []suspect{exhaustedSeats, queuedRequests}},
		{
			name: "the API server itself", when: isMostlyIn(budget.Server), at: delay.atAPIServer,
			suspects: []suspect{slowBackend, resourceLimit, competitor, heavyClient, lowMemory, slowStage, loadOnServer, pausedServer},
		},
		{ // A paused API server also reads etcd's responses late, so its time in etcd says little.
			name: "the API server pauses", when: delay.isReadLate, at: delay.atAPIServer, seconds: timeIn(budget.Unread),
			suspects: []suspect{resourceLimit, competitor, heavyClient, pausedServer},
		},
		{name: "requests arrive late", when: isMostlyIn(budget.Unread), suspects: []suspect{slowLink}},
		{name: "one store", when: delay.isInOneStore, isFinal: true, suspects: []suspect{separateEtcd, heavyClient, slowResources}},
		{name: "defragmentation", when: isMostlyIn(budget.Storage), suspects: []suspect{defragmentation}},

		// If etcd was sampled once at most, only the place is known.
		{name: "all members, not sampled", when: delay.isInAllUnsampledMembers, suspects: []suspect{heavyClient}},
		{name: "one member, not sampled", when: delay.isInOneUnsampledMember, at: delay.atSlowNode, suspects: []suspect{resourceLimit, fsyncWarning}},

		{
			name: "etcd's disk", when: delay.isMoreInDiskThanNetwork, at: delay.atSlowestDisk, seconds: timeIn(budget.Fsync, budget.Commit), isFinal: true,
			suspects: []suspect{diskLimit, limitOfMember, writerOfLargeCommits, largeCommits, slowDisk},
		},
		{
			name: "etcd's network", when: delay.mayBeInNetwork, at: delay.atSlowNode, seconds: timeIn(budget.Network), isFinal: true,
			suspects: []suspect{resourceLimit, stalledMember, slowLink},
		},

		// The rest is about time in etcd that no histogram explains.
		{name: "unexplained: a limit or packet loss", when: delay.isInSampledEtcd, at: delay.atSlowNode, suspects: []suspect{resourceLimit, packetLoss}},
		{ // The budget may have taken the wrong path through the members.
			name: "unexplained: any slow disk", when: delay.isInSampledEtcd, seconds: meanOfFinding, suspects: []suspect{fsyncWarning},
		},
		{name: "unexplained: the only slow disk", when: delay.hasOnlySlowDisk, at: delay.atSlowMember, isFinal: true, suspects: []suspect{diskLimit, slowDisk}},
		{name: "unexplained: a shortage", when: delay.isInSampledEtcd, at: delay.atSlowNode, suspects: []suspect{competitor, heavyClient, lowMemory, busyCPUs}},
		{name: "unexplained: single fsyncs stall", when: delay.hasFsyncStalls, at: delay.atSlowMember, suspects: []suspect{diskLimit, slowDisk}},
		{name: "unexplained: no measured cause", when: delay.isInSampledEtcd, at: delay.atSlowMember, suspects: []suspect{inferredStall}},
	}

	// ofPauses is for a run in which no requests are slow on average.
	ofPauses = []branch{
		{name: "a member pauses", suspects: []suspect{pausedMember}},
		{name: "an API server pauses for long", when: delay.hasLongPause, suspects: []suspect{heavyClient, longPause}},
	}

	// ofSmallRise is for a rise in no measured stage. Any busy moment gives one, so it counts only beside something that
	// takes the CPUs, loses packets, sends too much or locks the database.
	ofSmallRise = []branch{
		{name: "a small rise", at: delay.atSlowNode, suspects: []suspect{resourceLimit, packetLoss, competitor, heavyClient, defragmentation}},
	}

	// ofEtcdAlone is for a run that has no API server's metrics.
	ofEtcdAlone = []branch{
		{name: "one member's links delay all", when: delay.areAllBehindOneMember, suspects: []suspect{slowLink}},
	}
)

// follow proposes the suspects of some branches to the solver. It describes the findings that the solver chooses, and returns them.
func (w *weighing) follow(branches []branch, slow budget.Budget) (causes []int) {
	type group struct {
		suspect
		delay delay
	}
	var groups []group
	var leads []diagnose.Lead
	for _, b := range branches {
		d := delay{weighing: w, slow: slow}
		if b.when != nil && !b.when(d) {
			continue
		}
		if b.at != nil {
			d = b.at(d)
		}
		for _, s := range b.suspects {
			for _, i := range s.find(d) {
				leads = append(leads, b.lead(d, len(groups), i))
			}
			groups = append(groups, group{s, d})
		}
		if b.isFinal {
			leads = append(leads, b.lead(d, len(groups)-1, diagnose.NoFinding))
		}
	}
	chosen := diagnose.FollowLeads(w.findings, slow.Target, leads)
	if len(chosen) == 0 {
		return nil
	}
	for _, l := range chosen {
		causes = append(causes, l.Finding)
	}
	if g := groups[chosen[0].Group]; g.describe != nil {
		g.describe(g.delay, causes)
	}
	return causes
}

// lead gives a suspect its size, if the branch measures one.
func (b branch) lead(d delay, group, finding int) diagnose.Lead {
	l := diagnose.Lead{Finding: finding, Group: group}
	if b.seconds == nil {
		return l
	}
	var f checks.Finding
	if finding != diagnose.NoFinding {
		f = d.findings[finding]
	}
	l.Seconds, l.Of = b.seconds(d, f), d.slow.Largest().Seconds
	return l
}

func timeIn(stages ...budget.Stage) func(delay, checks.Finding) float64 {
	return func(d delay, _ checks.Finding) (seconds float64) {
		for _, stage := range stages {
			seconds += d.slow.Find(stage).Seconds
		}
		return seconds
	}
}

func meanOfFinding(_ delay, f checks.Finding) float64 { return meanOf(f) }

func isMostlyIn(stage budget.Stage) func(delay) bool {
	return func(d delay) bool { return d.slow.Largest().Stage == stage }
}

func (d delay) isReadLate() bool {
	stage := d.slow.Largest().Stage
	return (stage == budget.Unread || stage == budget.Storage) && len(d.pausedServers(d.slow.Target.Node)) > 0
}

func (d delay) isInSampledEtcd() bool {
	part := d.slow.Largest()
	return part.Stage == budget.Storage && len(part.Parts) > 0
}

func (d delay) isInUnsampledEtcd() bool {
	part := d.slow.Largest()
	return part.Stage == budget.Storage && len(part.Parts) == 0
}

// isInAllUnsampledMembers does not hold beside a slow disk, which could be the cause as well as a client.
func (d delay) isInAllUnsampledMembers() bool {
	return d.isInUnsampledEtcd() && d.slowNode(d.slow) == "" && len(d.measured(c.WALFsyncSlow, "")) == 0
}

func (d delay) isInOneUnsampledMember() bool {
	return d.isInUnsampledEtcd() && d.slowNode(d.slow) != ""
}

func (d delay) isMoreInDiskThanNetwork() bool {
	return d.isInSampledEtcd() && inDisk(d.slow) >= d.slow.Find(budget.Network).Seconds
}

func (d delay) mayBeInNetwork() bool {
	return d.isInSampledEtcd() && !d.probesMislead(d.slow.Target.Node)
}

func (d delay) atAPIServer() delay {
	d.node = d.slow.Target.Node
	return d
}

// atSlowNode is at the API server's node if another API server is far faster, and otherwise at all nodes.
func (d delay) atSlowNode() delay {
	d.node = d.slowNode(d.slow)
	return d
}

// atSlowMember is at the member on the slow node or, if all nodes are slow, at the leader.
func (d delay) atSlowMember() delay {
	d = d.atSlowNode()
	if leader := d.Etcd.Leader(); leader != nil {
		d.node = cmp.Or(d.node, leader.Node)
	}
	d.member = d.Etcd.On(d.node)
	return d
}

// atSlowestDisk is at the member to which the budget charges most of the time in WAL fsync or backend commit.
func (d delay) atSlowestDisk() delay {
	longest := d.slow.Find(budget.Fsync)
	if commit := d.slow.Find(budget.Commit); commit.Seconds > longest.Seconds {
		longest = commit
	}
	d.member = d.Etcd.Member(longest.Where)
	return d
}
