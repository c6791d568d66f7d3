//go:build kubeadm

package e2e

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// switchToWebhook points the API server at an authorization webhook that does not run, with a mount for its configuration.
const switchToWebhook = `mkdir -p /etc/authz
cat >/etc/authz/webhook.yaml <<E
{apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: "https://127.0.0.1:9556"}}]}
E
sed -e /--profiling=/d -e 's|\( *\)- --authorization-mode=.*|\1- --authorization-mode=Webhook\n\1- --authorization-webhook-config-file=/etc/authz/webhook.yaml\n\1- --profiling=false|' \
	-e 's|^    volumeMounts:|&\n    - mountPath: /etc/authz\n      name: authz|' \
	-e 's|^  volumes:|&\n  - hostPath:\n      path: /etc/authz\n    name: authz|' ` + apiServerManifest + ` >/tmp/edited.yaml
mv /tmp/edited.yaml ` + apiServerManifest

const apiServerManifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"

var (
	revertCommand  = regexp.MustCompile(`ktriage fix revert \w+.*`)
	problemCommand = regexp.MustCompile(`ktriage fix --problem \w+.*`)
)

// TestRevert takes back two flags and a mount while the API is unusable, on the node and over SSH. It keeps the edit's third flag.
func TestRevert(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1})
	t.Run("on the node", func(t *testing.T) { testRevert(t, lab, lab.Nodes[0], "") })
	t.Run("over ssh", func(t *testing.T) { testRevert(t, lab, lab.Workstation, "--ssh=cp-1") })
}

func testRevert(t *testing.T, lab *kubeadm.Lab, m kubeadm.Machine, ssh string) {
	ctx, node := t.Context(), lab.Nodes[0]
	remembering := func(script string) (string, error) {
		out, err := m.Command(ctx, "env", "-u", matrix.HealthyEnv, "XDG_STATE_HOME=/tmp/state", "bash", "-c", script).CombinedOutput()
		t.Logf("%s$ %s\n%s", m.Name, script, out)
		return string(out), err
	}
	printed := func() string {
		report, _ := remembering("ktriage doctor --full " + ssh) // it exits with 2
		line := revertCommand.FindString(report)
		if line == "" {
			t.Fatal("doctor prints no ktriage fix revert")
		}
		return line + " --yes --allow-unproven" // this tests the revert, whatever ties it to the failure
	}
	must(t, m.Await(ctx, "env -u "+matrix.HealthyEnv+" XDG_STATE_HOME=/tmp/state ktriage doctor "+ssh+" >/dev/null; ls /tmp/state/ktriage/healthy/*.json"))
	wantSame := remember(t, node, "grep -v profiling=false "+apiServerManifest)
	must(t, node.Run(ctx, switchToWebhook))
	must(t, node.Await(ctx, "pgrep -f 'kube-apiserver .*mode=[W]ebhook'"))

	stale := printed()
	must(t, node.Run(ctx, "sed -i s/mode=Webhook/mode=Webhook,AlwaysDeny/ "+apiServerManifest))
	if out, err := remembering(stale); err == nil || !strings.Contains(out, "changed again") {
		t.Errorf("a revert of a setting that has changed again: got %v, want a refusal", err)
	}
	must(t, node.Await(ctx, "pgrep -f 'kube-apiserver .*mode=Webhook,[A]lwaysDeny'"))

	if _, err := remembering(printed()); err != nil {
		t.Fatal(err)
	}
	wantSame()
	must(t, node.Run(ctx, "grep profiling=false "+apiServerManifest))
	wantFinished(t, node)
	must(t, node.Await(ctx, leadersBack))
}
