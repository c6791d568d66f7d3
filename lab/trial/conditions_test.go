package trial

import (
	"fmt"
	"strings"
	"testing"
)

func TestInvalidChoices(t *testing.T) {
	for want, choices := range map[string]Choices{
		"nodes has the value 2":           {Nodes: []int{2}},
		"access has the value root":       {Access: []Access{SSHAccess, "root"}},
		"and no add-ons":                  {AddOns: []bool{true}, Cluster: []Style{HardenedCluster}},
		"a hardened cluster has one node": {Nodes: []int{3}, Cluster: []Style{HardenedCluster}},
	} {
		if err := choices.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// Committed results name their seed, so a draw must not change.
func TestTheDrawIsFixed(t *testing.T) {
	const want = "kubernetes=1.34 nodes=1 workers=0 cluster=customised addOns=false access=node record=fresh innocent=object " +
		"background=wrong-image+unused-claim+full-quota owner=operator extent=one"
	if got := (Choices{Kubernetes: []string{"1.34"}, Workers: []int{0}}).Draw(1, "fault").String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEveryValueIsDrawn(t *testing.T) {
	for name, draw := range map[string]func(int) Conditions{
		"seeds":  func(i int) Conditions { return Choices{}.Draw(Seed(i), "fault") },
		"faults": func(i int) Conditions { return Choices{}.Draw(1, fmt.Sprint(i)) },
	} {
		values := map[string]bool{}
		for i := range 100 {
			c := draw(i)
			if c.Cluster == HardenedCluster && (c.Nodes != 1 || c.AddOns) {
				t.Errorf("the lab cannot build %s", c)
			}
			for _, trouble := range c.Background.Troubles() {
				values[trouble.String()] = true
			}
			c.Background = Quiet
			for value := range strings.FieldsSeq(c.String()) {
				values[value] = true
			}
		}
		if want := 2 + 2 + 2 + 3 + 2 + 3 + 3 + 3 + (9 + 1) + 5 + 2; len(values) != want {
			t.Errorf("100 %s give %v, want %d values", name, values, want)
		}
	}
}

func TestARestrictionChangesOnlyItsCondition(t *testing.T) {
	for seed := range Seed(50) {
		got := Choices{Access: []Access{NodeAccess, SSHAccess}}.Draw(seed, "fault")
		if reordered := (Choices{Access: []Access{SSHAccess, NodeAccess}}).Draw(seed, "fault"); got != reordered {
			t.Errorf("seed %d: the order of the values changes %s to %s", seed, got, reordered)
		}
		want := Choices{}.Draw(seed, "fault")
		want.Access = got.Access
		if got != want || got.Access == KubeconfigAccess {
			t.Errorf("seed %d: got %s, want %s with SSH or a node", seed, got, want)
		}
		if c := (Choices{Cluster: []Style{HardenedCluster}}).Draw(seed, "fault"); c.Nodes != 1 {
			t.Errorf("seed %d: got %s", seed, c)
		}
	}
}

func TestAPreferenceHoldsOnlyWhereAFaultAllowsIt(t *testing.T) {
	preferred := Choices{Kubernetes: []string{"1.38"}, Workers: []int{2}}
	for seed := range Seed(20) {
		if c := (Choices{}).Prefer(preferred).Draw(seed, "fault"); c.Kubernetes != "1.38" || c.Workers != 2 || c.Nodes != 1 {
			t.Errorf("got %s, want 1.38 with one control-plane node and two workers", c)
		}
		if c := (Choices{Kubernetes: []string{"1.34"}, Workers: []int{0}}).Prefer(preferred).Draw(seed, "fault"); c.Kubernetes != "1.34" || c.Workers != 0 {
			t.Errorf("got %s, want 1.34 without workers", c)
		}
	}
}
