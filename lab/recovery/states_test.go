package recovery

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

const defaultRuns = 30

var (
	firstSeed  = flag.Int("seed", 1, "the first seed of TestStartingStates")
	runs       = flag.Int("runs", defaultRuns, "the number of seeds")
	reportFile = flag.String("report", "", "write the results to this `file` as a Markdown table")
)

func TestStartingStates(t *testing.T) {
	needLab(t)
	t.Parallel()
	var seeds []int
	for i := range *runs {
		seeds = append(seeds, *firstSeed+i)
	}
	if testing.Short() {
		seeds = []int{1, 4}
	}
	rows := make([]string, len(seeds))
	if *reportFile != "" {
		t.Cleanup(func() {
			const head = "| seed | etcd | cp-1 | cp-2 | cp-3 | moves | result |\n|---|---|---|---|---|---|---|\n"
			must(t, os.WriteFile(*reportFile, []byte(head+strings.Join(rows, "")), 0o644))
		})
	}
	for i, seed := range seeds {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			t.Parallel()
			s, o, result := newScenario(seed), &operator{}, ""
			t.Logf("%q %+v", s.faults, s)
			t.Cleanup(func() {
				if t.Failed() {
					result = "FAILED"
				}
				rows[i] = fmt.Sprintf("| %d | %s | %s | %s | %s | %s | %s |\n",
					seed, s.version[1:], s.faults[0], s.faults[1], s.faults[2], strings.Join(o.moves, ", "), result)
			})
			o.cluster, o.reprint = s.prepare(t), s.reprint
			for i, f := range s.faults {
				if !f.repairable() {
					o.unrepairable = append(o.unrepairable, o.nodes[i])
				}
				if f.state == halfReplaced {
					o.wantUnfinished(o.nodes[i], true)
				}
			}
			result = o.recoverAndJudge(o.nodes[s.first])
			t.Log(result)
		})
	}
}

// recoverAndJudge requires a working cluster before the unrepairable nodes return, and one cluster afterwards.
func (o *operator) recoverAndJudge(first *node) (result string) {
	time.Sleep(settleTime) // the faults take effect: leaders step down and crash loops begin
	oracle := newOracle(o.cluster)
	o.recover(first)
	if len(oracle.required) > 0 && !oracle.servesOriginalData() {
		o.t.Error("dead end: data is left, but no hint leads to a working cluster")
	}
	o.unrepairable = nil
	before := o.fingerprint()
	for _, n := range o.nodes {
		o.repair(n)
	}
	if o.fingerprint() != before {
		o.settle()
		o.recover(first)
	}
	oracle.judge()
	switch {
	case o.t.Failed():
		return "FAILED"
	case len(oracle.required) == 0:
		return "no data left; nothing deleted"
	}
	for _, n := range o.nodes {
		o.wantUnfinished(n, false)
	}
	return fmt.Sprintf("one cluster, all %d surviving writes of %d", len(oracle.required), len(o.acked))
}
