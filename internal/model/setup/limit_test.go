package setup

import (
	"testing"

	c "github.com/ktriage/ktriage/checks/condition"
)

func TestLimitOf(t *testing.T) {
	for _, tt := range []struct {
		setting, was, is string
		limit            Limit
		raised           bool
	}{
		{"maxPods", "", "250", PodsPerNode, true},
		{"--max-pods", "", "7", PodsPerNode, false},
		{"maxPods", "250", "", PodsPerNode, false},
		{"podsPerCore", "", "600", PodsPerNode, false},
		{"podsPerCore", "6", "", PodsPerNode, true},
		{"maxPods", "", "-1", "", false},
		{"port", "", "7", "", false},
	} {
		if limit, raised := LimitOf(c.Kubelet, tt.setting, tt.was, tt.is); limit != tt.limit || raised != tt.raised {
			t.Errorf("%+v: got %q, raised %t", tt, limit, raised)
		}
	}
}
