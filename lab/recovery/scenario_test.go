package recovery

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

// A scenario is everything that a seed decides.
type scenario struct {
	seed     int
	version  string
	faults   [3]fault
	order    []int // in which the faults happen
	first    int   // the node on which the operator begins
	restart  bool  // healthy members are restarted after the faults: without quorum they then serve no client
	noBackup bool
	reprint  int // the runbook is printed again after this step; 0 for never
}

// pinned returns the first seeds: states in which a release lost data or split the cluster.
func pinned() []scenario {
	wal, meta := fault{corrupt, damagedWAL}, fault{corrupt, damagedMeta}
	return []scenario{
		// cp-2's manifest names only cp-1, which has formed an empty cluster.
		{faults: [3]fault{{restartedEmpty, newUID}, wal, {}}, order: []int{1, 0, 2}, first: 1},
		{faults: [3]fault{{restartedEmpty, noNewUID}, {stopped, canReturn}, {}}, order: []int{1, 0, 2}, first: 1},
		// No member answers, and etcd 3.5.16 has not stored the names of cp-2 and cp-3.
		{faults: [3]fault{wal, {stopped, cannotReturn}, {stopped, cannotReturn}}, order: []int{2, 1, 0}},
		// The survivor holds the newest data and has restarted; the runbook is printed again.
		{faults: [3]fault{{}, meta, meta}, order: []int{1, 2, 0}, first: 1, restart: true, reprint: 3},
		// A restore must not forget the learner.
		{faults: [3]fault{{}, wal, {halfReplaced, afterAddLearner}}, order: []int{2, 1, 0}, first: 2, reprint: 2},
		// No data is left.
		{faults: [3]fault{meta, {corrupt, damagedPages}, meta}, order: []int{0, 1, 2}, noBackup: true},
	}
}

func newScenario(seed int) scenario {
	var s scenario
	if seed >= 1 && seed <= len(pinned()) {
		s = pinned()[seed-1]
	} else {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		all := allFaults()[1:] // each in turn is that of the operator's first node
		for s = draw(random); !s.possible() || s.faults[s.first] != all[uint(seed)%uint(len(all))]; {
			s = draw(random)
		}
	}
	s.seed, s.version = seed, versions()[seed&1]
	return s
}

func draw(random *rand.Rand) scenario {
	s := scenario{order: random.Perm(3), first: random.IntN(3), restart: random.IntN(3) == 0, noBackup: random.IntN(6) == 0}
	for i := range s.faults {
		st := state(random.IntN(int(states)))
		s.faults[i] = fault{st, random.IntN(len(st.labels()))}
	}
	if random.IntN(2) == 0 {
		s.reprint = 1 + random.IntN(4) // after step 5 the restore is finished
	}
	// A membership change needs quorum, and etcd takes no new member while it has a learner.
	rank := func(i int) int {
		switch f := s.faults[i]; {
		case f.addsLearner():
			return 1
		case f.removesVoter():
			return 0
		}
		return 2
	}
	slices.SortStableFunc(s.order, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
	return s
}

// possible reports whether etcd accepts the membership changes: one learner, and one removal of a dead voter.
func (s scenario) possible() bool {
	count := func(is func(fault) bool) int {
		return 3 - len(slices.DeleteFunc(slices.Clone(s.faults[:]), is))
	}
	removedWhileDown := func(f fault) bool { return f.state == halfReplaced && f.removesVoter() }
	return count(fault.addsLearner) <= 1 && count(removedWhileDown) <= 1
}

// prepare builds the starting state. Writes between the faults give the members data of different ages.
func (s scenario) prepare(t *testing.T) *cluster {
	c := newCluster(t, s.version)
	for _, i := range s.order {
		c.inject(c.nodes[i], s.faults[i])
		c.writeMore()
	}
	for _, n := range c.nodes {
		if s.restart && slices.Contains(c.serving, n) {
			n.stop()
			n.start()
		}
		if s.noBackup {
			n.do("rm %s", backupFile)
		}
	}
	return c
}

func TestSeedsCoverEveryState(t *testing.T) {
	seen := map[fault]bool{}
	for seed := 1; seed <= defaultRuns; seed++ {
		for _, f := range newScenario(seed).faults {
			seen[f] = true
		}
	}
	for _, f := range allFaults() {
		if !seen[f] {
			t.Errorf("no default seed has a member that is %s", f)
		}
	}
}
