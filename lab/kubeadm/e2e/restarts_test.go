//go:build kubeadm

package e2e

import (
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// shortenCertificate gives the API server a client certificate for etcd that expires in three days.
const shortenCertificate = `cd /etc/kubernetes/pki
openssl x509 -x509toreq -in apiserver-etcd-client.crt -key apiserver-etcd-client.key -copy_extensions copy -out /root/short.csr
openssl x509 -req -in /root/short.csr -copy_extensions copy -CA etcd/ca.crt -CAkey etcd/ca.key -days 3 -out /root/short.crt
cp /root/short.crt apiserver-etcd-client.crt`

// TestRestartsAndRenewal runs the edits that take the place of systemctl, crictl and kubeadm certs renew.
func TestRestartsAndRenewal(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1})
	node := lab.Nodes[0]
	for _, tt := range []struct{ name, fault, fix, check string }{
		{"a running API server", "true", "restart kube-apiserver", "kubectl get --raw /readyz"},
		{"a stopped kubelet", "systemctl stop kubelet", "restart kubelet", "systemctl is-active kubelet"},
		{"a stopped runtime", "systemctl stop containerd", "restart containerd", "crictl info"},
		{
			"an expiring certificate", shortenCertificate, "credentials --renew",
			"openssl x509 -in /etc/kubernetes/pki/apiserver-etcd-client.crt -noout -checkend 8640000",
		},
	} {
		isHealed := t.Run(tt.name, func(t *testing.T) {
			ctx := t.Context()
			must(t, node.Run(ctx, tt.fault))
			must(t, node.Run(ctx, "ktriage fix "+tt.fix+" --yes"))
			must(t, node.Run(ctx, tt.check))
			wantFinished(t, node)
			must(t, node.Await(ctx, leadersBack))
			wantHealthy(t, lab, kubeadm.Fault{})
		})
		if !isHealed {
			return // the next case needs a healthy cluster
		}
	}
}
