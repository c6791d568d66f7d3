package live

import (
	"context"
	"net/url"
	"path"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/kube/etcdvalue"
)

// tenantsCall lists the clusters in an etcd. It returns a UID and a CA certificate of each, which are no secrets.
func tenantsCall(q url.Values) rpc {
	return func(ctx context.Context, c grpc.ClientConnInterface) (any, error) {
		kv, expected := pb.NewKVClient(c), path.Join("/", q.Get("prefix"))
		var all []etcd.Tenant
		visit := func(prefix string) (bool, error) {
			tenant, err := tenantAt(ctx, kv, prefix)
			if tenant != nil {
				all = append(all, *tenant)
			}
			return tenant != nil, err
		}
		if _, err := visit(expected); err != nil {
			return nil, err
		}
		err := searchPrefixes(ctx, kv, func(prefix string) (bool, error) {
			if prefix == expected {
				return true, nil
			}
			return visit(prefix)
		})
		return all, err
	}
}

// tenantAt returns nil if no cluster is stored under a prefix.
func tenantAt(ctx context.Context, kv pb.KVClient, prefix string) (*etcd.Tenant, error) {
	stored, err := firstKey(ctx, kv, &pb.RangeRequest{Key: []byte(path.Join(prefix, "namespaces/kube-system"))})
	if stored == nil {
		return nil, err
	}
	var namespace corev1.Namespace
	_ = etcdvalue.Decode(stored.Value, &namespace) // an encrypted object stays empty
	stored, err = firstKey(ctx, kv, &pb.RangeRequest{Key: []byte(path.Join(prefix, "configmaps/kube-system/kube-root-ca.crt"))})
	var bundle corev1.ConfigMap
	_ = etcdvalue.Decode(stored.GetValue(), &bundle)
	return &etcd.Tenant{UID: string(namespace.UID), CA: derOf([]byte(bundle.Data["ca.crt"]))}, err
}

func derOf(bundle []byte) (der []byte) {
	for _, c := range certificates(bundle) {
		der = append(der, c.Raw...)
	}
	return der
}

// selection answers config:/selected-cluster.
func (s *Source) selection() etcd.Selection {
	selected := s.selectedCluster()
	return etcd.Selection{IsNone: selected.IsNone, CA: derOf(selected.CA)}
}
