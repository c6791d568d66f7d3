package lookup

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
)

func TestSearch(t *testing.T) {
	for query, want := range map[string]checks.ID{
		"NOSPACE alarm":          "etcd-nospace-alarm",
		"wal fsync":              "etcd-wal-fsync-slow",
		"etcdhighfsyncdurations": "etcd-wal-fsync-slow",
		`etcd_disk_backend_commit_duration_seconds_bucket{le="1"}`: "etcd-backend-commit-slow",
		"fsync zebra":     "",
		"KubeHpaMaxedOut": "",
		" ":               "",
	} {
		var got checks.ID
		if found := Search(suite.All(), query); len(found) > 0 {
			got = found[0].ID
		}
		if got != want {
			t.Errorf("%q: got %q first, want %q", query, got, want)
		}
	}
}

func TestSearchFindsMetricsThatNoPageNames(t *testing.T) {
	all := suite.All()
	c := *all[slices.IndexFunc(all, func(c *checks.Check) bool { return c.ID == "etcd-fd-exhaustion" })]
	c.Doc = ""
	if got := Search([]*checks.Check{&c}, "process_open_fds"); len(got) != 1 {
		t.Errorf("got %d checks, want 1", len(got))
	}
}

func TestAlertsNameExistingChecks(t *testing.T) {
	for _, a := range alerts() {
		if got := Search(suite.All(), a.Name); len(got) != len(a.Checks) {
			t.Errorf("%s: only %d of %v exist", a.Name, len(got), a.Checks)
		}
	}
}
