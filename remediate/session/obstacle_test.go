package session

import (
	"fmt"
	"testing"
)

func TestLastObstacle(t *testing.T) {
	line := func(level, msg, err string) string {
		return fmt.Sprintf(`{"level":%q,"ts":"2026-03-02T10:00:01Z","caller":"etcdmain/etcd.go:1","msg":%q,"error":%q}`, level, msg, err)
	}
	for _, c := range []struct {
		name  string
		lines []string
		want  bool
	}{
		{"a rejected flag is only a warning", []string{line("warn", "failed to verify flags", "expected IP in URL for binding (https://a:2380)")}, true},
		{"no fatal line follows", []string{
			line("error", "creating peer listener failed", "listen tcp 10.0.0.1:2380: bind: address already in use"), line("info", "closed etcd server", ""),
		}, true},
		{"new data repairs it", []string{line("fatal", "failed to read WAL, cannot be repaired", "wal: crc mismatch")}, false},
	} {
		if _, got := lastObstacle(c.lines); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
