package report

import "testing"

func TestInPast(t *testing.T) {
	for present, want := range map[string]string{
		`admission webhook a cannot be called and blocks requests: "it is down" (3 lines)`: `admission webhook a could not be called and blocked requests: "it is down" (3 lines)`,
		"etcd requests time out: slow disk":                                                "etcd requests timed out: slow disk",
		"kubelet exits: it does not have a CNI plugin":                                     "kubelet exited: it did not have a CNI plugin",
		"the kubelet cannot keep up, and fails":                                            "the kubelet could not keep up, and failed",
		"restarted 2m ago":                                                                 "restarted 2m ago",
	} {
		if got := inPast(present); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
