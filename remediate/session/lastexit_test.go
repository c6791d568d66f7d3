package session

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

func TestOnlyAnExitThatNewDataWouldNotPreventIsAnObstacle(t *testing.T) {
	const manifest = `{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {volumes: [{name: v, hostPath: {path: /etcd}}],
  containers: [{name: etcd, image: etcd, volumeMounts: [{name: v, mountPath: /v}],
    command: [etcd, --name=a, --data-dir=/v, "--initial-advertise-peer-urls=https://a:2380"]}]}}`
	fatal := func(msg, err string) string {
		return `{"level":"fatal","ts":"2026-01-02T03:04:05.000Z","caller":"etcdmain/etcd.go:183","msg":"` + msg + `","error":"` + err + `"}`
	}
	unknownFlag := "flag provided but not defined: -experimental-typo\nUsage:\n" + strings.Repeat("\n  etcd --help\n    Show the help information about etcd.\n", 6)
	for _, tt := range []struct {
		name, log string
		edited    bool
		want      string
	}{
		{"unknown flag", unknownFlag, false, "-experimental-typo"},
		{"unknown flag, corrected since", unknownFlag, true, ""},
		{"port taken", fatal("discovery failed", "listen tcp 10.0.0.1:2380: bind: address already in use"), false, "already in use"},
		{"address gone", fatal("discovery failed", "listen tcp 10.0.0.1:2380: bind: cannot assign requested address"), false, "cannot assign"},
		{"damaged WAL", fatal("failed to read WAL, cannot be repaired", "walpb: crc mismatch"), false, ""},
		{"damaged member list", `panic: couldn't read members from backend: invalid character '\x00' looking for beginning of value`, false, ""},
		{"wrong --initial-cluster", fatal("discovery failed", "couldn't find local name a in the initial cluster configuration"), false, ""},
		{"started empty", fatal("discovery failed", "error validating peerURLs {ClusterID:7}: member count is unequal"), false, ""},
		{"empty, and known to its peers", fatal("discovery failed", "member 8e9e05c52164694d has already been bootstrapped"), false, ""},
	} {
		root, at := t.TempDir(), time.Now().Add(-time.Hour)
		write := func(file, text string, at time.Time) {
			file = filepath.Join(root, file)
			if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600), os.Chtimes(file, at, at)); err != nil {
				t.Fatal(err)
			}
		}
		write("/var/log/pods/kube-system_etcd-a_1/etcd/3.log", "2026-01-02T03:04:05Z stderr F "+strings.ReplaceAll(tt.log, "\n", "\n2026-01-02T03:04:05Z stderr F ")+"\n", at)
		write(staticetcd.Manifest, manifest, at.Add(map[bool]time.Duration{true: time.Minute, false: -time.Minute}[tt.edited]))
		node, err := (&Session{HostRoot: root}).observeNode()
		if got := strings.Join(node.Obstacles, "; "); err != nil || !strings.Contains(got, tt.want) || tt.want == "" && got != "" {
			t.Errorf("%s: got %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}
