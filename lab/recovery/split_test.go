package recovery

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

// TestSplitBrainSteps runs the repair that doctor prints for a member that was restored alone.
func TestSplitBrainSteps(t *testing.T) {
	needLab(t)
	t.Parallel()
	c := newCluster(t, versions()[0])
	o, alone, here := &operator{cluster: c}, c.nodes[2], c.nodes[1]
	c.inject(alone, fault{restoredAlone, bumped})
	c.await("the member takes a write of its own", func() error { return alone.put("/registry/configmaps/default/own", "{}") })
	c.writeMore()

	var report struct {
		Problems []struct {
			Check    string
			Remedies []struct {
				Command, Role string
				Nodes         []string
			}
		}
	}
	out := here.bash("ktriage doctor -o json --window 1s --kubeconfig /dev/null --etcd-endpoints " +
		strings.ReplaceAll(c.nodes[0].peerURL()+","+c.nodes[1].peerURL()+","+c.nodes[2].peerURL(), ":2380", ":2379"))
	if err := json.Unmarshal([]byte(out.stdout), &report); err != nil {
		t.Fatalf("%v\n%s", err, out.stderr)
	}
	var ran []string
	var rejoin string
	for _, p := range report.Problems {
		for _, r := range p.Remedies {
			if p.Check != "etcd-split-brain" || r.Role == "verify" {
				continue
			}
			if verb(r.Command) == "discard" {
				rejoin = r.Command
			}
			n := c.node(append(r.Nodes, here.name)[0])
			if ran = append(ran, verb(r.Command)+" "+n.name); o.show(n, r.Command).exit != 0 {
				t.Fatalf("a suggested command failed on %s: %s", n.name, r.Command)
			}
		}
	}
	if want := []string{"snapshot cp-2", "snapshot cp-2", "discard " + alone.name, "other " + alone.name}; !slices.Equal(ran, want) {
		t.Fatalf("got the steps %q, want %q, of %+v", ran, want, report.Problems)
	}
	c.await("the nodes form one cluster", c.oneCluster)
	if lost := c.acked.missingIn(c.look()[alone].store); len(lost) > 0 {
		t.Errorf("%s lacks %q", alone.name, lost)
	}
	if again := o.show(alone, rejoin); again.exit != 0 || !strings.Contains(again.stdout, "is a voting member") {
		t.Errorf("pasted again, the step must leave the member alone: got exit code %d and\n%s%s", again.exit, again.stdout, again.stderr)
	}
	here.do("[ $(grep -l configmaps/default/own /var/lib/ktriage/snapshots/*.db | wc -l) = 1 ]")
}
