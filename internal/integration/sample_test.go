package integration

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

// everyCapture lists the captures below testdata that this run replays, without their suffix.
// That is all of them in the slow tier, and otherwise one for each kind of problem.
func everyCapture(t *testing.T) []string {
	names, err := sampledCaptures()
	if err != nil {
		t.Fatal(err)
	}
	return slices.Clone(names)
}

// needCapture skips a test that replays a file which this run leaves out.
func needCapture(t *testing.T, file string) {
	tier.Need(t, tier.Replay)
	if !slices.ContainsFunc(everyCapture(t), func(name string) bool { return captureFile(name) == filepath.ToSlash(file) }) {
		tier.Need(t, tier.Slow)
	}
}

var sampledCaptures = sync.OnceValues(func() ([]string, error) {
	all, err := findBelow("testdata", ".tar.gz")
	if err != nil || tier.Has(tier.Slow) {
		return all, err
	}
	type choice struct {
		name string
		size int64
	}
	smallest := map[string]choice{}
	for _, name := range all {
		file, err := os.Stat(captureFile(name))
		if err != nil {
			return nil, err
		}
		kind := kindOf(name)
		if best, ok := smallest[kind]; !ok || file.Size() < best.size {
			smallest[kind] = choice{name, file.Size()}
		}
	}
	var names []string
	for c := range maps.Values(smallest) {
		names = append(names, c.name)
	}
	slices.Sort(names)
	return names, nil
})

// kindOf returns the check of a capture's first problem, as its golden file has it. A new capture is a kind of its own.
func kindOf(name string) string {
	golden, _ := os.ReadFile(goldenStepsDir + name + ".txt")
	first, _, _ := strings.Cut(string(golden), "\n")
	if words := strings.Fields(first); len(words) > 1 {
		return words[1]
	}
	return name
}

// recordings is everyCapture for those in recordingsDir, without that directory.
func recordings(t *testing.T) (names []string) {
	for _, name := range everyCapture(t) {
		if name, ok := strings.CutPrefix("testdata/"+name, recordingsDir); ok {
			names = append(names, name)
		}
	}
	return names
}

func captureFile(name string) string { return "testdata/" + name + ".tar.gz" }
