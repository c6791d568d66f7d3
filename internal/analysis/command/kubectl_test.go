package command

import "testing"

func TestKubectlOf(t *testing.T) {
	for line, want := range map[string]Kubectl{
		"kubectl -n kube-system get lease kube-scheduler -o yaml":       {Verb: Get, Object: Object{"lease", "kube-system", "kube-scheduler", ""}},
		"kubectl get pods -n kube-system -l component=etcd -o wide":     {Verb: Get, Object: Object{"pods", "kube-system", "", "component=etcd"}},
		"kubectl -n shop edit deployment/web":                           {Verb: Edit, Object: Object{"deployment", "shop", "web", ""}},
		"kubectl -n kube-system logs etcd-cp-1 --tail=200 | grep -i x":  {Verb: Logs, Object: Object{"pod", "kube-system", "etcd-cp-1", ""}, Searches: true},
		"kubectl get crd a.example.com -o jsonpath='{.status} {.spec}'": {Verb: Get, Object: Object{"crd", "", "a.example.com", ""}, Fields: true, Status: true},
		"kubectl get clusterrolebinding a b":                            {},
		"kubectl get --raw /metrics":                                    {},
		"kubectl get node a; systemctl status kubelet":                  {},
		"kubectl get secret a -o yaml | base64 -d":                      {},
		"journalctl -u kubelet":                                         {},
	} {
		if got := kubectlOf(line); got != want {
			t.Errorf("%s: got %+v, want %+v", line, got, want)
		}
	}
}
