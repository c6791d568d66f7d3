package chaos

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/build"
)

// A row is one run, as the table shows it.
type row struct {
	name    string
	members int
	kind    string
	when    string
	code    int // ktriage's exit code
	then    string
	slow    time.Duration
	ok      bool
}

// A tally is all runs.
type tally struct {
	mu                   sync.Mutex
	rows                 []row
	acked, ops, undecide int
}

func (a *tally) add(r row) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.rows = append(a.rows, r)
}

// count adds what the clients of a run did.
func (a *tally) count(acked, ops int, undecided bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.acked += acked
	a.ops += ops
	if undecided {
		a.undecide++
	}
}

func (a *tally) write(t *testing.T, file string) {
	if file == "" {
		return
	}
	text := a.String()
	page, _ := os.ReadFile(file) // there may be none yet
	if _, steps, ok := strings.Cut(string(page), stepsHeading); ok {
		text += stepsHeading + steps
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Error(err)
	}
}

// String is the page of the runs.
func (a *tally) String() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	var b strings.Builder
	failed, codes := 0, map[int]int{}
	for _, r := range a.rows {
		codes[r.code]++
		if !r.ok {
			failed++
		}
	}
	fmt.Fprintf(&b, "# Chaos runs\n\nWritten by `make chaos RUNS=%d` (seed %d, etcd %s). See the [method](etcd-maintenance.md#faults-during-maintenance).\n\n", *runs, *seed, build.Default.Etcd)
	fmt.Fprintf(&b, "%d runs, of which %d failed. ktriage exited 0 in %d, refused (4) in %d, stopped (5) in %d, and was killed in %d. %d acknowledged writes were\nread back. %d operations on registers were checked for linearizability; in %d runs that check timed out.\n\n",
		len(a.rows), failed, codes[exitOK], codes[exitRefused], codes[exitStopped], codes[-1], a.acked, a.ops, a.undecide)
	b.WriteString("| fault | runs | failed | longest client wait |\n|---|---:|---:|---:|\n")
	byFault := map[string][]row{}
	for _, r := range a.rows {
		byFault[r.kind] = append(byFault[r.kind], r)
	}
	for _, fault := range slices.Sorted(maps.Keys(byFault)) {
		failed, longest := 0, time.Duration(0)
		for _, r := range byFault[fault] {
			if longest = max(longest, r.slow); !r.ok {
				failed++
			}
		}
		fmt.Fprintf(&b, "| %s | %d | %d | %.1fs |\n", fault, len(byFault[fault]), failed, longest.Seconds())
	}
	for _, r := range a.rows {
		if !r.ok {
			fmt.Fprintf(&b, "\nFailed: run %s, %d members, %s at %s, exit code %d, then %s\n", r.name, r.members, r.kind, r.when, r.code, r.then)
		}
	}
	return b.String()
}
