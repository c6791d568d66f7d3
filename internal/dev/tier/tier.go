// Package tier groups the tests that are slow or need more than Go. Each tier
// has a make target, test-NAME; "make test" runs only Replay.
package tier

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A Tier is a group of tests with the same requirement.
type Tier string

// The tiers.
const (
	Replay   Tier = "replay"   // runs doctor on one capture for each kind of problem
	Slow     Tier = "slow"     // replays every capture, runs the property tests and the whole of each Sample, and waits in real time
	Etcd     Tier = "etcd"     // starts real etcd members
	Large    Tier = "large"    // streams gigabytes
	Browser  Tier = "browser"  // reads reports with Chromium or xmllint
	Oracle   Tier = "oracle"   // compares with upstream libraries that are slow to compile
	SSH      Tier = "ssh"      // starts OpenSSH servers
	Upstream Tier = "upstream" // downloads the source of Kubernetes and etcd
	corpus   Tier = "corpus"   // reads public evidence; see Corpus
)

// Need skips the test unless its tier is selected. KTRIAGE_TEST_TIER selects tiers,
// separated by commas; without it, -short selects Replay, and otherwise all run.
func Need(t interface{ Skip(...any) }, tier Tier) {
	if !Has(tier) {
		t.Skip("run with make test-" + string(tier))
	}
}

// Has reports whether a tier is selected.
func Has(tier Tier) bool { return tier.selected(os.Getenv("KTRIAGE_TEST_TIER"), testing.Short()) }

// Sample returns all cases in the slow tier, and otherwise every nth, from the first on.
func Sample[E any](cases []E, n int) (some []E) {
	if Has(Slow) {
		return cases
	}
	for group := range slices.Chunk(cases, n) {
		some = append(some, group[0])
	}
	return some
}

func (tier Tier) selected(list string, short bool) bool {
	if list == "" {
		return !short || tier == Replay
	}
	names := strings.Split(list, ",")
	return slices.Contains(names, string(tier)) || (tier == Replay && slices.Contains(names, string(Slow)))
}

// Corpus returns a path below KTRIAGE_TEST_DATA, a directory of public evidence
// that is not distributed with the project. It skips the test if the variable
// is unset, and fails it if the directory lacks the path.
func Corpus(t testing.TB, path string) string {
	t.Helper()
	Need(t, corpus)
	root := os.Getenv("KTRIAGE_TEST_DATA")
	if root == "" {
		t.Skip("KTRIAGE_TEST_DATA is not set")
	}
	path = filepath.Join(root, filepath.FromSlash(path))
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("KTRIAGE_TEST_DATA: %v", err)
	}
	return path
}
