package cluster

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestManagedNeedsASignOfAProvider(t *testing.T) {
	for _, tc := range []struct {
		label, version, name string
		want                 bool
	}{
		{label: "lke.linode.com/pool-id", want: true},
		{label: "worker.gardener.cloud/pool", want: true},
		{version: "v1.33.1+IKS", want: true},
		{name: "abc.c1.gra.k8s.ovh.net", want: true},
		{name: "tenant.hosting.svc.cluster.local", want: true},
		{},
		{label: "topology.ebs.csi.aws.com/zone"},
		{name: "kubernetes.default.svc.cluster.local"},
		{name: "api.prod.svc.example.com"},
		{label: "node-role.kubernetes.io/master", version: "v1.33.1-aliyun.1"},
	} {
		n := Nodes{Zones: map[string]string{}}
		n.add(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{tc.label: ""}}, Spec: corev1.NodeSpec{ProviderID: "openstack:///1"}})
		if got := identify(Release{Git: tc.version}, n, nil, tc.name); got.Managed() != tc.want {
			t.Errorf("%+v: got %+v", tc, got)
		}
	}
}
