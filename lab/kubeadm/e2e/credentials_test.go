//go:build kubeadm

package e2e

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// credentialHelpers defines the shell functions of the faults.
const credentialHelpers = `cd /etc/kubernetes
restart() { crictl ps -q --name "^$1\$" | xargs -r crictl stop --timeout 5; }
`

// credentialFaults each break a certificate, key or kubeconfig. broken succeeds once the fault shows.
var credentialFaults = []struct {
	name, inject, broken string
	overSSH              bool
}{
	{
		name: "the serving certificate lacks the node's address",
		inject: `rm pki/apiserver.crt pki/apiserver.key
kubeadm init phase certs apiserver --apiserver-advertise-address 192.0.2.7 --kubernetes-version "$(kubeadm version -o short)"
restart kube-apiserver`,
		broken: `(kubectl get --raw /readyz 2>&1 || true) | grep 'certificate is valid for'`,
	},
	{
		name: "etcd's key is lost", overSSH: true,
		inject: `rm pki/etcd/server.key; restart etcd`,
		broken: `! kubectl --request-timeout=3s get --raw /readyz`,
	},
	{
		name:   "the API server has the wrong client certificate for etcd",
		inject: `for x in crt key; do cp pki/front-proxy-client.$x pki/apiserver-etcd-client.$x; done; restart kube-apiserver`,
		broken: `! kubectl --request-timeout=3s get --raw /readyz`,
	},
	{
		name:   "the controller manager has the scheduler's kubeconfig",
		inject: `cp scheduler.conf controller-manager.conf; restart kube-controller-manager`,
		broken: `crictl logs "$(crictl ps -aq --name kube-controller-manager | head -1)" 2>&1 | grep 'system:kube-scheduler'`,
	},
	{
		name: "the kubelet has lost its kubeconfig and certificate", overSSH: true,
		inject: `rm kubelet.conf /var/lib/kubelet/pki/kubelet-client-*; systemctl restart kubelet || true`,
		broken: `journalctl -u kubelet -n 20 | grep 'bootstrap'`,
	},
	{
		name:   "another CA was copied over the cluster's",
		inject: `cp pki/front-proxy-ca.crt pki/ca.crt; restart kube-apiserver`,
		broken: `(kubectl get nodes 2>&1 || true) | grep -iE 'unauthorized|logged in|credentials'`,
	},
}

// TestCredentials pastes the first repair for faults of certificates and kubeconfigs, without a record of a healthy run.
func TestCredentials(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1})
	node := lab.Nodes[0]
	for _, fault := range credentialFaults {
		isHealed := t.Run(fault.name, func(t *testing.T) {
			ctx, m, ssh := t.Context(), node, ""
			if fault.overSSH {
				m, ssh = lab.Workstation, " --ssh=cp-1"
			}
			run := func(script string) (string, error) {
				out, err := m.Command(ctx, "bash", "-c", script).CombinedOutput()
				t.Logf("%s$ %s\n%s", m.Name, script, out)
				if strings.Contains(string(out), "PRIVATE KEY") {
					t.Error("the output has a key")
				}
				return string(out), err
			}
			wantSameCAs := remember(t, node, "cd /etc/kubernetes/pki; sha256sum *ca.* etcd/ca.* sa.*")
			must(t, node.Run(ctx, credentialHelpers+fault.inject))
			must(t, node.Await(ctx, fault.broken))

			report, _ := run("ktriage doctor --last-healthy=false" + ssh) // it exits with 2
			_, steps, _ := strings.Cut(report, "\nFix ")
			steps, _, _ = strings.Cut(steps, "\nVerify ")
			line := problemCommand.FindString(steps)
			if line == "" {
				t.Fatal("the first problem has no plan")
			}
			out, err := run(line + " --yes")
			must(t, err)
			if strings.Contains(out, "not healthy yet") {
				t.Error("a component has not recovered")
			}
			wantSameCAs()
			wantFinished(t, node)
			must(t, node.Await(ctx, leadersBack))
			must(t, node.Run(ctx, "test -L /var/lib/kubelet/pki/kubelet-client-current.pem"))
			wantHealthy(t, lab, kubeadm.Fault{})
		})
		if !isHealed {
			return // the next fault needs a healthy cluster
		}
	}
}
