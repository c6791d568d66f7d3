package host

import "testing"

func TestCPULimitOf(t *testing.T) {
	for cgroup, want := range map[string]string{
		"/kubepods/burstable/pod0a/1b":                                            "its pod's CPU limit",
		"/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod0a.slice": "its pod's CPU limit",
		"/kubepods.slice/kubepods-burstable.slice":                                "the limit of cgroup /kubepods.slice/kubepods-burstable.slice",
		"/podruntime/etcd": "the limit of cgroup /podruntime/etcd",
	} {
		if got := cpuLimitOf(cgroup); got != want {
			t.Errorf("%s: got %q, want %q", cgroup, got, want)
		}
	}
}
