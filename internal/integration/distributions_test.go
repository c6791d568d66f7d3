package integration

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPastedTextSelectsTheDistributionsCommands(t *testing.T) {
	t.Parallel()
	for prompt, want := range map[string]string{
		"$ talosctl -n 192.0.2.1 logs -k kube-system/kube-apiserver": "talosctl -n NODE logs kubelet",
		"$ cat /var/lib/rancher/rke2/agent/logs/api.log":             "--foo-bar /etc/rancher/rke2",
		"loading /srv/kubernetes/kube-apiserver/server.crt":          "/etc/kubernetes/manifests /etc/sysconfig",
	} {
		file := filepath.Join(t.TempDir(), "kube-apiserver.log")
		if err := os.WriteFile(file, []byte(prompt+"\nError: unknown flag: --foo-bar\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, out, _ := invoke("doctor", "--full", file); !strings.Contains(out, want) || strings.Contains(out, "kubeadm") {
			t.Errorf("want %q and nothing of kubeadm:\n%s", want, out)
		}
	}
}

// The captures are from lab/e2e's TestShapes, with -record-shapes.
func TestShapeCaptures(t *testing.T) {
	t.Parallel()
	const down = "etcd-member-unreachable etcd/"
	for _, tc := range []struct {
		distribution, capture string
		problems, command     string
	}{
		{"kops", "healthy", "", ""},
		{"kubespray", "healthy", "", ""},
		{"rke2", "healthy", "", ""},
		{"eks-anywhere", "healthy", "", ""},
		{"k0s", "healthy", "", ""},
		{"k0s", "healthy-tunnels", "", ""},
		{"kops", "events-nospace", "etcd-nospace-alarm etcd/events", "ktriage fix etcd-nospace --etcd-store events"},
		{"kops", "dead", down + "cp-3, " + down + "events/cp-3", "/var/log/etcd-events.log"},
		{"kubespray", "dead-password", down + "cp-2", "journalctl -u etcd"},
		{"k0s", "dead", down + "cp-2", "journalctl -u 'k0s*'"},
		{"rke2", "dead", down + "cp-2", "/var/lib/rancher/rke2/bin/crictl"},
		{"eks-anywhere", "dead", down + "cp-2", "crictl ps"},
	} {
		name := tc.distribution + "-" + tc.capture
		args := []string{"doctor", "-o", "json", "testdata/shapes/" + name + ".tar.gz"}
		if tc.problems != "" { // as recorded: leases and logs still show the NOSPACE of seconds before
			args = append(args, "--only", "etcd")
		}
		exit, out, errs := invoke(args...)
		var r struct {
			Cluster  struct{ Distribution string }
			Problems []struct{ Check, Target string }
		}
		if err := json.Unmarshal([]byte(out), &r); err != nil {
			t.Fatalf("%s: %v: %s", name, err, errs)
		}
		var problems []string
		for _, p := range r.Problems {
			problems = append(problems, p.Check+" "+p.Target)
		}
		got := strings.Join(problems, ", ")
		if got != tc.problems || (exit == 0) != (got == "") || r.Cluster.Distribution != tc.distribution {
			t.Errorf("%s: got exit %d and %q on %s, want %q", name, exit, got, r.Cluster.Distribution, tc.problems)
		}
		if !strings.Contains(out, tc.command) {
			t.Errorf("%s: no command with %q", name, tc.command)
		}
	}
}
