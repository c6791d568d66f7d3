package fileedit

import (
	"testing"
	"time"
)

// closedPort moves the API server's port to an address on which nothing listens.
const closedPort = "--bind-address=127.0.0.2"

func TestAnAPIServerThatCannotFinishItsShutdownIsKilled(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", "--lingers", closedPort)))
	old := r.Container("kube-apiserver")
	r.must(r.fix("manifest kube-apiserver --set-flag bind-address=127.0.0.1"))
	if r.Container("kube-apiserver") == old {
		t.Error("the previous container still runs")
	}
}

func TestAShutdownThatMayLoseSomethingIsNotCutShort(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{
		"buffered audit events": {"--lingers", closedPort, "--audit-log-mode=batch"},
		"a delay on purpose":    {"--lingers", closedPort, "--shutdown-delay-duration=70s"},
		"an open port":          {"--lingers"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.runner.Timeout = 2 * drainSeconds * time.Second
			r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", flags...)))
			old := r.Container("kube-apiserver")
			r.fails(r.fix("manifest kube-apiserver --set-flag v=2"), "was not restarted")
			if r.Container("kube-apiserver") != old {
				t.Error("the container was stopped")
			}
		})
	}
}
