package fileedit

import (
	"testing"
	"time"
)

func TestAnAPIServerThatCannotFinishItsShutdownIsKilled(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.must(r.Write(manifests+"kube-apiserver.yaml", r.Manifest("kube-apiserver", "--lingers")))
	old := r.Container("kube-apiserver")
	r.must(r.fix("manifest kube-apiserver --set-flag v=2"))
	if r.Container("kube-apiserver") == old {
		t.Error("the previous container still runs")
	}
}

func TestAShutdownThatMayLoseSomethingIsNotCutShort(t *testing.T) {
	for _, c := range []struct{ pod, flag string }{
		{"kube-apiserver", "--audit-log-mode=batch"},
		{"kube-apiserver", "--shutdown-delay-duration=70s"},
		{"etcd", "--log-level=info"},
	} {
		t.Run(c.pod+c.flag, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.allowSmall = true
			r.runner.Timeout = 2 * drainSeconds * time.Second
			r.must(r.Write(manifests+c.pod+".yaml", r.Manifest(c.pod, "--lingers", c.flag)))
			old := r.Container(c.pod)
			r.fails(r.fix("manifest "+c.pod+" --set-flag v=2"), "was not restarted")
			if r.Container(c.pod) != old {
				t.Error("the container was stopped")
			}
		})
	}
}
