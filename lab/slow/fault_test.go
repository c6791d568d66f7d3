package slow

import (
	"slices"
	"testing"
	"time"
)

func TestDraw(t *testing.T) {
	resources, err := SelectResources("", false)
	if err != nil {
		t.Fatal(err)
	}
	var drawn []Resource
	for n := range resources {
		f := Draw(7, resources, n)
		if f != Draw(7, resources, n) || f.Resource.HeldBack() || f.Resource.isOfNode() == (f.Place == Cluster) {
			t.Errorf("draw %d: %+v", n, f)
		}
		drawn = append(drawn, f.Resource)
	}
	if !slices.Equal(slices.Sorted(slices.Values(drawn)), slices.Sorted(slices.Values(resources))) {
		t.Errorf("a round has %v, want %v", drawn, resources)
	}
	if _, err := SelectResources("memory", false); err == nil {
		t.Error("a held-back resource was accepted")
	}
}

func TestRise(t *testing.T) {
	before := Latencies{"write cp-1": 10 * time.Millisecond, "read cp-1": 2 * time.Millisecond}
	during := Latencies{"write cp-1": 50 * time.Millisecond, "read cp-1": 4 * time.Millisecond}
	if name, factor := during.rise(before); name != "write cp-1" || factor != 5 {
		t.Errorf("got %s, %v", name, factor)
	}
}
