package command

import "testing"

func TestNeedsNode(t *testing.T) {
	for line, want := range map[string]bool{
		"kubectl get pods | grep -v Running | wc -l":            false,
		"echo '{}' | kubectl apply -f -":                        false,
		"kubectl -n kube-system exec etcd-a -- etcdctl version": false,
		"kubectl port-forward pod/a 1 & sleep 2; kill $!":       false,
		"curl -k https://192.0.2.1:6443/readyz":                 false,
		"ktriage fix etcd-defrag":                               false,
		"kubectl ktriage fix etcd-member-replace":               true,
		"ktriage doctor --node":                                 true,
		"curl -s http://127.0.0.1:2381/metrics":                 true,
		"kill -CONT 12":                                         true,
		"kubectl get nodes; journalctl -u kubelet | tail":       true,
		"curl $(awk '{print $2}' /etc/kubernetes/kubelet.conf)": true,
		"": false,
	} {
		if got := NeedsNode(line); got != want {
			t.Errorf("%q: got %t", line, got)
		}
	}
}
