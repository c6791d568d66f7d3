//go:build !noetcd

package live

import (
	"context"
	"fmt"
	"net/url"
	"path/filepath"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

// startEtcd runs a real member, with TLS if there is an authority, and returns
// its client address and the flags that reach it. It holds one secret.
func startEtcd(t *testing.T, ca *authority) (addr string, flags EtcdFlags) {
	t.Helper()
	tier.Need(t, tier.Etcd)
	dir := t.TempDir()
	conf := embed.NewConfig()
	conf.Dir = filepath.Join(dir, "data")
	conf.LogLevel, conf.LogOutputs = "fatal", []string{"/dev/null"}
	conf.UnsafeNoFsync = true
	client, peer := deadAddr(t), deadAddr(t)
	scheme := "http"
	if ca != nil {
		scheme = "https"
		srv, cl := ca.issue(t, "127.0.0.1"), ca.issue(t)
		write(t, dir, map[string][]byte{"ca.crt": ca.pem, "srv.crt": srv.cert, "srv.key": srv.key, "client.crt": cl.cert, "client.key": cl.key})
		conf.ClientTLSInfo.CertFile, conf.ClientTLSInfo.KeyFile = filepath.Join(dir, "srv.crt"), filepath.Join(dir, "srv.key")
		conf.ClientTLSInfo.TrustedCAFile, conf.ClientTLSInfo.ClientCertAuth = filepath.Join(dir, "ca.crt"), true
		flags = EtcdFlags{CACert: filepath.Join(dir, "ca.crt"), Cert: filepath.Join(dir, "client.crt"), Key: filepath.Join(dir, "client.key")}
	}
	cu, pu := url.URL{Scheme: scheme, Host: client}, url.URL{Scheme: "http", Host: peer}
	conf.ListenClientUrls, conf.AdvertiseClientUrls = []url.URL{cu}, []url.URL{cu}
	conf.ListenPeerUrls, conf.AdvertisePeerUrls = []url.URL{pu}, []url.URL{pu}
	conf.InitialCluster = conf.InitialClusterFromName(conf.Name)
	e, err := embed.StartEtcd(conf)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Close)
	select {
	case <-e.Server.ReadyNotify():
	case <-time.After(time.Minute):
		t.Fatal("etcd does not get ready")
	}
	for i := range 3 {
		if _, err := e.Server.Put(context.Background(), &pb.PutRequest{Key: fmt.Appendf(nil, "/registry/secrets/%d", i), Value: []byte(token)}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := e.Server.Put(context.Background(), &pb.PutRequest{Key: []byte("compact_rev_key"), Value: []byte("17")}); err != nil {
		t.Fatal(err)
	}
	flags.Endpoints = []string{cu.String()}
	return client, flags
}
