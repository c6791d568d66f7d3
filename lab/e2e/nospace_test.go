package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/cluster"
)

// TestNoSpaceFromLiveEvents follows ktriage's hints out of a database that compaction cannot shrink.
func TestNoSpaceFromLiveEvents(t *testing.T) {
	bin, state := ktriage(t), t.TempDir()
	opts := cluster.Options{Dir: t.TempDir(), ControlPlanes: 1, Workers: 1, Bare: true}
	opts.SetArg(cluster.Etcd, "quota-backend-bytes", fmt.Sprint(12<<20))
	lab, err := up(t.Context(), opts)
	t.Cleanup(func() { cluster.Down(context.Background(), opts.Dir) })
	must(t, err)
	run := func(stdin, program string, args ...string) (string, int) {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Stdin, cmd.Env = strings.NewReader(stdin), os.Environ()
		for _, v := range lab.Options.Env() {
			cmd.Env = append(cmd.Env, v.Name+"="+v.Value)
		}
		out, _ := cmd.CombinedOutput()
		return string(out), cmd.ProcessState.ExitCode()
	}
	// They go straight into etcd, since the API server would give them today's date.
	const event = `{"apiVersion":"v1","kind":"Event","message":%q,"reason":"Flood",
		"metadata":{"namespace":"default","name":%[2]q,"uid":%[2]q,"creationTimestamp":"2020-01-01T00:00:00Z"}}`
	etcdctl, n := lab.Binaries.Etcdctl, 0
	for _, size := range []int{512 << 10, 64 << 10, 32 << 10} { // later rounds use up the free pages
		run("", etcdctl, "defrag")
		run("", etcdctl, "alarm", "disarm")
		for out := ""; !strings.Contains(out, "database space exceeded"); n++ {
			if n == 500 {
				t.Fatalf("etcd does not get full: %s", out)
			}
			name := fmt.Sprint("flood-", n)
			out, _ = run(fmt.Sprintf(event, strings.Repeat("x", size), name), etcdctl, "put", "/registry/events/default/"+name)
		}
	}
	fix := func(recipe string, exit int, phrase string) {
		t.Helper()
		out, got := run("", bin, "fix", recipe, "--yes", "--max-stall=1m", "--settle=0s", "--state-dir", state)
		if got != exit || !strings.Contains(out, phrase) {
			t.Fatalf("%s: got exit code %d, want %d and %q:\n%s", recipe, got, exit, phrase, out)
		}
	}
	fix("etcd-nospace", 5, "events-prune")
	fix("events-prune", 0, "events-prune has finished")
	fix("etcd-nospace", 0, "etcd-nospace has finished")
	kubectl(t, lab, "create", "configmap", "writable")
}
