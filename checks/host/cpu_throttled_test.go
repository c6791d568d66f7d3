package host

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestALimitWithoutASourceIsNamedByItsCgroup(t *testing.T) {
	for cgroup, want := range map[string]string{
		"/kubepods/burstable/pod0a/1b":                                            "a limit of 150m on its pod",
		"/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod0a.slice": "a limit of 150m on its pod",
		"/kubepods.slice/kubepods-burstable.slice":                                "a limit of 150m on cgroup /kubepods.slice/kubepods-burstable.slice",
		"/podruntime/etcd": "a limit of 150m on cgroup /podruntime/etcd",
	} {
		if got := (limitSource{cgroup: cgroup}).name("150m"); got != want {
			t.Errorf("%s: got %q, want %q", cgroup, got, want)
		}
	}
}

func TestAManifestSetsOnlyTheLimitThatItHas(t *testing.T) {
	for _, tt := range []struct {
		quantity, cpuMax string
		want             bool
	}{
		{"150m", "15000 100000\n", true},
		{"2", "200000\n 100000\n", true},
		{"150m", " ", true}, // older captures lack the size
		{"2", "15000 100000\n", false},
		{"", "15000 100000\n", false},
		{"", "max 100000\n", false},
	} {
		if got := sets(tt.quantity, host.ParseCPULimit(tt.cpuMax)); got != tt.want {
			t.Errorf("%q beside cpu.max %q: got %t", tt.quantity, tt.cpuMax, got)
		}
	}
	for _, none := range []string{"max 100000\n", "-1\n 100000\n"} {
		if got := host.ParseCPULimit(none); got != 0 {
			t.Errorf("%q: got a limit of %g cores", none, got)
		}
	}
}
