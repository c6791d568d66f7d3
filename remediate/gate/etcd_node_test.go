//go:build !noetcd

package gate

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/embed"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
	"github.com/ktriage/ktriage/internal/dev/tier"
)

func stored(kind string, object interface{ Marshal() ([]byte, error) }) string {
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: kind}, Raw: must(object.Marshal())}
	return "k8s\x00" + string(must(envelope.Marshal()))
}

func kubeSystem(uid types.UID) string {
	return stored("Namespace", &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "kube-system", UID: uid}})
}

// startMember runs etcd with TLS on a node that has nothing else. Stop ends it, and leaves its manifest.
func startMember(t *testing.T, keys map[string]string) (root string, stop func()) {
	ca := pkitest.NewCA("etcd-ca", metav1.Now().AddDate(-1, 0, 0))
	pair := ca.Issue(pkitest.Leaf{Name: "etcd-1"})
	root = writeNode(t, map[string]string{"tls/ca.crt": ca.Cert, "tls/peer.crt": pair.Cert, "tls/peer.key": pair.Key}).root
	conf := embed.NewConfig()
	conf.Dir, conf.LogLevel, conf.UnsafeNoFsync = filepath.Join(root, "var/lib/etcd"), "fatal", true
	conf.ListenClientUrls, conf.ListenPeerUrls = []url.URL{{Scheme: "https", Host: "127.0.0.1:0"}}, []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	conf.EnableGRPCGateway = false
	conf.ClientTLSInfo = transport.TLSInfo{
		CertFile: root + "/tls/peer.crt", KeyFile: root + "/tls/peer.key", TrustedCAFile: root + "/tls/ca.crt", ClientCertAuth: true,
	}
	member := must(embed.StartEtcd(conf))
	closeOnce := sync.OnceFunc(member.Close)
	t.Cleanup(closeOnce)
	<-member.Server.ReadyNotify()
	for key, value := range keys {
		must(member.Server.Put(t.Context(), &pb.PutRequest{Key: []byte(key), Value: []byte(value)}))
	}
	args := []string{
		"etcd", "--data-dir=/var/lib/etcd", "--listen-client-urls=https://" + member.Clients[0].Addr().String(),
		"--peer-cert-file=/tls/peer.crt", "--peer-key-file=/tls/peer.key",
	}
	writeFiles(t, root, map[string]string{
		"proc/7/cmdline": strings.Join(args, "\x00"), "proc/7/stat": "7 (etcd) S" + strings.Repeat(" 1", 49),
		"etc/kubernetes/manifests/etcd.yaml": "{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {containers: [{name: etcd, command: ['" + strings.Join(args, "', '") + "']}]}}",
	})
	return root, func() {
		closeOnce()
		if err := os.RemoveAll(filepath.Join(root, "proc/7")); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnEtcdNodeIsKnownByItsData(t *testing.T) {
	tier.Need(t, tier.Etcd)
	const uidKey, caKey = "/registry/namespaces/kube-system", "/registry/configmaps/kube-system/kube-root-ca.crt"
	ca := newCA()
	published := stored("ConfigMap", &corev1.ConfigMap{Data: map[string]string{"ca.crt": string(ca)}})
	prod := identityOf(must(cert.ParseCertsPEM(ca))).With(clusterid.New("prod"))
	staging := identityOf(must(cert.ParseCertsPEM(newCA()))).With(clusterid.New("staging"))
	type question struct{ wanted, want clusterid.Identity }
	for name, c := range map[string]struct {
		keys      map[string]string
		questions []question
	}{
		"one cluster": {
			map[string]string{uidKey: kubeSystem("prod"), caKey: published, "/registry/example.com/namespaces/kube-system": "{}"},
			[]question{{prod, prod}, {prod.WithoutUID(), prod}, {staging, prod}, {staging.WithoutUID(), prod}},
		},
		"two clusters": {
			map[string]string{uidKey: kubeSystem("prod"), caKey: published, "/staging/namespaces/kube-system": kubeSystem("staging")},
			[]question{{prod, prod}, {staging, clusterid.New("staging")}, {clusterid.New("test"), prod}},
		},
		"encrypted ConfigMaps": {
			map[string]string{uidKey: kubeSystem("prod"), caKey: "k8s:enc:aescbc:v1:key:"},
			[]question{{staging, clusterid.New("prod")}, {wanted: prod.WithoutUID()}},
		},
		"only Events": {map[string]string{"/registry/events/default/e": ""}, []question{{wanted: prod}}},
	} {
		t.Run(name, func(t *testing.T) {
			root, stop := startMember(t, c.keys)
			check := func(state string, questions []question) {
				node := ReadNode(root)
				for _, q := range questions {
					if got := node.StoredCluster(t.Context(), q.wanted); !node.RunsOnlyEtcd || got.String() != q.want.String() {
						t.Errorf("%s, for %s: got %q, want %q; only etcd: %t", state, q.wanted, got, q.want, node.RunsOnlyEtcd)
					}
				}
			}
			t.Setenv("TMPDIR", filepath.Join(root, "missing")) // so a copy of the database would fail
			check("running", c.questions)
			stop()
			check("stopped", c.questions)
			writeFiles(t, root, map[string]string{"var/lib/etcd/member/snap/db": "damaged"})
			check("damaged", []question{{wanted: staging}})
		})
	}
}
