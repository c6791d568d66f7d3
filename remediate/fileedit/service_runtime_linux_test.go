package fileedit

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestARestartDoesNotLoadAnotherStorageDirectory(t *testing.T) {
	const dropIn, record = "/etc/crio/crio.conf.d/20-storage.conf", "/data/overlay-containers/0a/userdata/config.json"
	for name, tt := range map[string]struct {
		runtime, file, config, inData string
		startedIn                     time.Duration
		isRefused                     bool
	}{
		"a new root of containerd": {"containerd", runtimeConfig, `root = "/data"`, "/data/a", -time.Hour, true},
		"a new root of CRI-O":      {"crio", dropIn, "[crio]\nroot = '/data'", "/data/overlay-containers/containers.lock", -time.Hour, true},
		"a new runroot":            {"crio", dropIn, "[crio]\nrunroot = '/data'", "/data/a", -time.Hour, true},
		"a root that is in use":    {"crio", dropIn, "[crio]\nroot = '/data'", record, -time.Hour, false},
		"a root that it loaded":    {"crio", dropIn, "[crio]\nroot = '/data'", "/data/a", time.Minute, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newServiceRig(t, "/usr/lib/systemd/system/crio.service", "[Service]\nExecStart=/usr/bin/crio\n", tt.file, tt.config, tt.inData, "")
			n := r.node()
			n.found.Processes = append(n.found.Processes, host.Process{
				Role: host.Runtime, Cgroup: "/system.slice/" + tt.runtime + ".service", Started: time.Now().Add(tt.startedIn),
			})
			_, err := n.Plan(t.Context(), &edit.File{Kind: edit.RestartComponent, Name: tt.runtime})
			if (err != nil) != tt.isRefused || strings.Contains(fmt.Sprint(err), "a restart would also load") != tt.isRefused {
				t.Errorf("got %v, want a refusal: %t", err, tt.isRefused)
			}
		})
	}
}
