package integration

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/cli"
)

func TestRevertListsTheChangesOfACapture(t *testing.T) {
	revert := func(args ...string) (exit int, output string) {
		var out strings.Builder
		exit = cli.Main(cli.Invocation{
			Args:   append([]string{"ktriage", "fix", "revert", "--from", "testdata/recordings/kubeadm/kubelet-client-key.tar.gz"}, args...),
			Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }, Now: time.Now,
		})
		return exit, strings.Join(strings.Fields(out.String()), " ")
	}
	exit, list := revert()
	listed := regexp.MustCompile(`1 change can be taken back Change kube-apiserver on cp-1 has no --kubelet-client-key.* from kubeadm, run: ktriage fix revert (\w+) `).FindStringSubmatch(list)
	if exit != 0 || listed == nil {
		t.Fatalf("got exit code %d and %s", exit, list)
	}
	if exit, output := revert(listed[1], "--yes"); exit != 64 || !strings.Contains(output, "only lists") {
		t.Errorf("a capture must not lead to an edit: got exit code %d and %s", exit, output)
	}
}
