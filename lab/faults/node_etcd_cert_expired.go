package faults

import (
	"context"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeEtcdCertExpired = Fault{
	Name:   "node-etcd-cert-expired",
	Doc:    "Only the API server's etcd client certificate has expired. etcd is healthy and rejects it.",
	Want:   Problem{Check: "cert-files-expiring", Target: "certificates/etc/kubernetes/pki/apiserver-etcd-client.crt"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error { return certForEtcd(ctx, lab, "etcd/ca", -time.Hour) },
	Wait: func(ctx context.Context, lab *cluster.Lab) error {
		return waitSays(ctx, lab, firstEtcd(lab), "certificate has expired")
	},
	Heal: func(ctx context.Context, lab *cluster.Lab) error { return certForEtcd(ctx, lab, "etcd/ca", oneYear) },
}

// certForEtcd lets an authority issue the API server's certificate for etcd.
func certForEtcd(ctx context.Context, lab *cluster.Lab, ca string, validity time.Duration) error {
	dir := lab.Options.PKI(0)
	if err := cluster.Reissue(filepath.Join(dir, ca), filepath.Join(dir, "apiserver-etcd-client"), validity); err != nil {
		return err
	}
	return restart(ctx, lab, firstAPIServer(lab))
}
