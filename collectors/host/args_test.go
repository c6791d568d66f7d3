package host

import (
	"slices"
	"testing"
)

func TestArgsAreNotThoseOfAnotherCluster(t *testing.T) {
	etcd := func(name string, placed, away bool) Process {
		return Process{Role: Etcd, Args: []string{name}, State: "S", Placed: placed, Away: away}
	}
	planned := []Manifest{{Role: Etcd, Args: []string{"planned"}}}
	for name, tc := range map[string]struct {
		n    Node
		want string
	}{
		"it runs":                                   {Node{Manifests: planned, Processes: []Process{etcd("own", true, false)}}, "own"},
		"root sees which of two it is":              {Node{Manifests: planned, Processes: []Process{etcd("vcluster's", true, true), etcd("own", true, false)}}, "own"},
		"the only one, to who is not root":          {Node{Manifests: planned, Processes: []Process{etcd("own", false, false)}}, "own"},
		"one of two, to who is not root":            {Node{Manifests: planned, Processes: []Process{etcd("vcluster's", false, false), etcd("own", false, false)}}, "planned"},
		"nobody can tell, and there is no manifest": {Node{Processes: []Process{etcd("vcluster's", false, false), etcd("own", false, false)}}, ""},
		"it does not run":                           {Node{Manifests: planned}, "planned"},
	} {
		if got := tc.n.Args(Etcd); !slices.Equal(got, []string{tc.want}) && (tc.want != "" || len(got) > 0) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestTheLastValueOfARepeatedFlagWins(t *testing.T) {
	args := []string{"etcd", "--data-dir=/old", "--data-dir", "/new"}
	m, p := Manifest{Role: Etcd, Args: args}, Process{Args: args}
	planned, _ := m.Flag("data-dir")
	running, _ := p.Flag("data-dir")
	if node := (Node{Manifests: []Manifest{m}}).Flag(Etcd, "data-dir", ""); planned != "/new" || running != "/new" || node != "/new" {
		t.Errorf("manifest %s, process %s, node %s, want /new", planned, running, node)
	}
}
