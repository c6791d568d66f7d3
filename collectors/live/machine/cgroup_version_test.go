package machine

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCgroupVersion(t *testing.T) {
	for entry, want := range map[string]int{"": 0, "memory": 1, "cgroup.controllers": 2} {
		root := t.TempDir()
		if err := os.MkdirAll(filepath.Join(root, "sys/fs/cgroup", entry), 0o700); err != nil {
			t.Fatal(err)
		}
		if got := newSource(Config{Root: root}, nil).readNode().CgroupVersion; got != want {
			t.Errorf("with %q: got version %d, want %d", entry, got, want)
		}
	}
}
