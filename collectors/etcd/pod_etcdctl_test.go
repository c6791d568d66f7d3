package etcd

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/cluster"
)

func TestPodEtcdctlRepeatsNoVariable(t *testing.T) {
	const endpoint, own = " --endpoints=https://10.0.0.1:2379", " --cacert=/ca --cert=/crt --key=/key"
	withTLS := func(endpoints string) map[string]string {
		return map[string]string{"ETCDCTL_CACERT": "/a", "ETCDCTL_CERT": "/b", "ETCDCTL_KEY": "/c", "ETCDCTL_ENDPOINTS": endpoints}
	}
	for name, tt := range map[string]struct {
		env  map[string]string
		want string
	}{
		"kubeadm":               {nil, "etcdctl" + endpoint + own},
		"OpenShift":             {withTLS("https://10.0.0.1:2379,https://10.0.0.2:2379"), "env -u ETCDCTL_ENDPOINTS etcdctl" + endpoint},
		"a patched kubeadm pod": {withTLS("https://127.0.0.1:2379"), "etcdctl"},
		"another member":        {withTLS("https://10.0.0.2:2379"), "env -u ETCDCTL_ENDPOINTS etcdctl" + endpoint},
		"another etcd, locally": {withTLS("https://127.0.0.1:4002"), "env -u ETCDCTL_ENDPOINTS etcdctl" + endpoint},
		"only the CA":           {map[string]string{"ETCDCTL_CACERT": "/a"}, "etcdctl" + endpoint + " --cert=/crt --key=/key"},
		"half of a key pair":    {map[string]string{"ETCDCTL_CERT": "/b"}, "env -u ETCDCTL_CERT etcdctl" + endpoint + own},
		"an empty variable":     {map[string]string{"ETCDCTL_ENDPOINTS": ""}, "env -u ETCDCTL_ENDPOINTS etcdctl" + endpoint + own},
		"an output format":      {map[string]string{"ETCDCTL_WRITE_OUT": "table"}, "env -u ETCDCTL_WRITE_OUT etcdctl" + endpoint + own},
	} {
		pod := cluster.Instance{Flags: map[string]string{"trusted-ca-file": "/ca", "cert-file": "/crt", "key-file": "/key"}, EtcdctlEnv: tt.env}
		wrapper, flags, ok := PodEtcdctl(pod, "https://10.0.0.1:2379")
		if got := strings.Join(slices.Concat(wrapper, []string{"etcdctl"}, flags), " "); !ok || got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
	if _, _, ok := PodEtcdctl(cluster.Instance{EtcdctlEnv: map[string]string{"ETCDCTL_CACERT": "/a"}}, "https://10.0.0.1:2379"); ok {
		t.Error("got a command for a pod without a client certificate")
	}
}
