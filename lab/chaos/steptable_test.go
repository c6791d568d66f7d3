package chaos

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/build"
)

// stepsHeading divides the report: TestChaos writes what is above it.
const stepsHeading = "\n## Interrupted at every step\n"

type stepRow struct {
	scenario
	refusals     int
	step, acked  int
	kind, finish string
	faults       []string
	pause        time.Duration
}

func (r stepRow) String() string {
	return fmt.Sprintf("| %s | %d | %d %s | %s | %s | %d | %.1fs | %d |", r.name, r.members, r.step,
		strings.TrimPrefix(r.kind, "etcd."), strings.Join(r.faults, ", "), r.finish, r.acked, r.pause.Seconds(), r.refusals)
}

type stepTable struct {
	mu     sync.Mutex
	rows   []stepRow
	failed int
}

func (s *stepTable) add(t *testing.T, r stepRow) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.Failed() {
		s.failed++
		r.finish = "FAILED"
	}
	t.Log(r)
	s.rows = append(s.rows, r)
}

func (s *stepTable) write(t *testing.T) {
	if *out == "" {
		return
	}
	slices.SortFunc(s.rows, func(a, b stepRow) int { return cmp.Or(cmp.Compare(a.name, b.name), a.step-b.step) })
	page, _ := os.ReadFile(*out) // there may be none yet
	text, _, _ := strings.Cut(string(page), stepsHeading)
	text += stepsHeading + fmt.Sprintf("\nWritten by `make chaos-steps` (seed %d, etcd %s). %d runs, of which %d failed.\n\n",
		*seed, build.Default.Etcd, len(s.rows), s.failed) +
		"| scenario | members | steps | finished by resume | by a new plan | writes read back | longest pause | extra stops |\n" +
		"|---|---:|---:|---:|---:|---:|---:|---:|\n"
	var names []string
	byScenario := map[string][]stepRow{}
	failures := ""
	for _, r := range s.rows {
		names = append(names, r.name)
		byScenario[r.name] = append(byScenario[r.name], r)
		if r.finish == "FAILED" {
			failures += "\nFailed: " + r.String() + "\n"
		}
	}
	for _, name := range slices.Compact(names) {
		text += scenarioRow(byScenario[name])
	}
	text += failures
	must(t, os.WriteFile(*out, []byte(text), 0o644))
}

// scenarioRow sums up the runs of one scenario.
func scenarioRow(rows []stepRow) string {
	var acked, refusals int
	var pause time.Duration
	finished := map[string]int{}
	for _, r := range rows {
		finished[r.finish]++
		acked += r.acked
		refusals += r.refusals
		pause = max(pause, r.pause)
	}
	return fmt.Sprintf("| %s | %d | %d | %d | %d | %d | %.1fs | %d |\n", rows[0].name, rows[0].members, len(rows),
		finished["resume"], finished["new plan"], acked, pause.Seconds(), refusals)
}
