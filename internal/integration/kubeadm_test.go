package integration

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/cli"
)

func TestKubeadmReports(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		capture string
		exit    int
		want    string
	}{
		{"healthy-workstation", 0, "kubeadm v1.34.3"},
		{"healthy-host", 0, "Node cp-1 only"},
		{"kubelet-stopped", 2, "kubeadm v1.34.3"}, // host checks do not hide the cluster's identity
		{"data-dir-emptied-workstation", 2, "super-admin.conf"},
	} {
		var out bytes.Buffer
		exit := cli.Main(cli.Invocation{
			Args:  []string{"ktriage", "doctor", "--from", "testdata/recordings/kubeadm/" + tt.capture + ".tar.gz"},
			Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out,
			Getenv: func(string) string { return "" }, Now: time.Now,
		})
		if exit != tt.exit || !strings.Contains(out.String(), tt.want) {
			t.Errorf("%s: got exit %d, want %d and %q in:\n%s", tt.capture, exit, tt.exit, tt.want, &out)
		}
	}
}
