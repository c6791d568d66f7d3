package trial

import "testing"

func TestABackgroundHasThreeTroublesThatFitTheCluster(t *testing.T) {
	for seed := range Seed(200) {
		c := Choices{}.Draw(seed, "fault")
		if n := len(c.Background.Troubles()); n < 3 || n > 5 {
			t.Errorf("seed %d: %s has %d troubles", seed, c, n)
		}
		if taken := len((c.Background & (OldCordon | DedicatedPool)).Troubles()); taken > c.Nodes/3 {
			t.Errorf("seed %d: %s takes %d nodes from the workloads", seed, c, taken)
		}
		var read Background
		if err := read.UnmarshalText([]byte(c.Background.String())); err != nil || read != c.Background {
			t.Errorf("seed %d: %s is read as %s, %v", seed, c.Background, read, err)
		}
	}
}
