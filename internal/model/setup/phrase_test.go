package setup

import "testing"

func TestPhrase(t *testing.T) {
	for field, want := range map[string]string{"maxOpenFiles": "open files", "cgroupDriver": "cgroup driver", "maxPods": "", "port": ""} {
		if got := Phrase(field); got != want {
			t.Errorf("%s: got %q, want %q", field, got, want)
		}
	}
}
