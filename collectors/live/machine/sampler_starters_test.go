package machine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestWhatStartsAService(t *testing.T) {
	root := t.TempDir()
	for _, file := range []string{
		"etc/systemd/system/backup.timer", "etc/systemd/system/timers.target.wants/dump@db.timer", "run/systemd/transient/copy.service",
		"run/systemd/transient/poll.service", "run/systemd/transient/poll.timer",
		"usr/lib/systemd/system/snapd.socket", "usr/lib/systemd/system/snapd.timer", "usr/lib/systemd/system/fapolicyd.service",
	} {
		file = filepath.Join(root, file)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	sampler := NewSampler(Config{Root: root})
	for unit, want := range map[string]host.Starter{
		"backup.service": host.ByTimer, "dump@db.service": host.ByTimer, "copy.service": host.ByHand, "poll.service": host.ByHand,
		"snapd.service": host.BySystem, "fapolicyd.service": host.BySystem, "session-4.scope": "",
	} {
		users := []host.User{{Owner: host.Owner{Unit: unit}}}
		if sampler.addStarters(users); users[0].Starter != want {
			t.Errorf("%s: got %q, want %q", unit, users[0].Starter, want)
		}
	}
}
