//go:build kubeadm

package e2e

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestServiceReverts pastes the ktriage fix revert that doctor prints for a changed service or a lost manifest.
func TestServiceReverts(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1})
	m := lab.Nodes[0]
	const dir = "/etc/kubernetes/manifests/"
	gone := func(program string) string { return `test -z "$(crictl ps -q --name '^` + program + `$')"` }
	faults := []kubeadm.Fault{
		{Name: "scheduler-moved", Inject: "mv " + dir + "kube-scheduler.yaml /root/", Effect: gone("kube-scheduler")},
		{Name: "etcd-renamed", Inject: "mv " + dir + "etcd.yaml " + dir + ".etcd.yaml", Effect: gone("etcd")},
		{
			Name:   "controller-manager-emptied",
			Inject: "cp " + dir + "kube-controller-manager.yaml /tmp/kcm.yaml; : >" + dir + "kube-controller-manager.yaml",
			Effect: gone("kube-controller-manager"),
		},
	}
	for _, name := range []string{"kubelet-dropin", "kubelet-extra-args", "containerd-runtime-type"} {
		f, err := kubeadm.FindFault(name)
		must(t, err)
		faults = append(faults, f)
	}
	for _, f := range faults {
		isHealed := t.Run(f.Name, func(t *testing.T) {
			wantHealthy(t, lab, kubeadm.Fault{})
			// A wrong runtime type is corrected and not removed, so its table stays.
			const butRightType = ` | grep -vF -e 'containerd.runtimes.runc]' -e 'runtime_type = "io.containerd.runc.v2"'`
			wantSame := remember(t, m, "cat "+dir+"*.yaml /etc/containerd/config.toml /etc/cni/net.d/*"+butRightType)
			must(t, lab.Inject(t.Context(), f))
			pasteRevert(t, lab)
			wantSame()
			wantFinished(t, m)
			must(t, m.Run(t.Context(), "kubectl delete pod canary --ignore-not-found"))
			wantHealthy(t, lab, kubeadm.Fault{})
		})
		if !isHealed { // the next fault needs a healthy cluster
			return
		}
	}
	t.Run("cni-plugin-typo", func(t *testing.T) { testRevertOfNetwork(t, lab) })
}

// testRevertOfNetwork needs the record of a healthy run, because a CNI configuration has no default.
func testRevertOfNetwork(t *testing.T, lab *kubeadm.Lab) {
	const remembering = "unset " + matrix.HealthyEnv + "; "
	ctx, m := t.Context(), lab.Nodes[0]
	f, err := kubeadm.FindFault("cni-plugin-typo")
	must(t, err)
	must(t, m.Await(ctx, remembering+"ktriage doctor >/dev/null; ls /var/lib/ktriage/healthy/*.json"))
	wantSame := remember(t, m, "cat /etc/cni/net.d/*")
	must(t, lab.Inject(ctx, f))
	must(t, m.Await(ctx, remembering+"ktriage doctor >/tmp/report || true; grep 'ktriage fix --problem' /tmp/report"))
	must(t, m.Run(ctx, remembering+"$(grep -o 'ktriage fix --problem .*' /tmp/report) --yes"))
	wantSame()
	must(t, m.Run(ctx, "kubectl delete pod canary --ignore-not-found"))
	wantHealthy(t, lab, kubeadm.Fault{})
}

func pasteRevert(t *testing.T, lab *kubeadm.Lab) {
	t.Helper()
	report := doctor(t, lab, node)
	for _, p := range report.Problems {
		for _, step := range repairs(p) {
			if strings.Contains(step.Command, "fix revert") {
				paste(t, lab.Nodes[0], step)
				return
			}
		}
	}
	t.Fatalf("doctor prints no ktriage fix revert:\n%s", report)
}
