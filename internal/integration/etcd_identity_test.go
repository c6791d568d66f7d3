package integration

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	certutil "k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/cli"
)

// storeCluster writes what identifies a cluster, as the API server does, and returns the cluster's CA.
func (p *patient) storeCluster(prefix, uid string) (ca []byte) {
	ca, _, err := certutil.GenerateSelfSignedCertKey("kubernetes", nil, nil)
	succeed(p.t, err)
	for key, object := range map[string]interface{ Marshal() ([]byte, error) }{
		"/namespaces/kube-system":                  &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{UID: types.UID(uid)}},
		"/configmaps/kube-system/kube-root-ca.crt": &corev1.ConfigMap{Data: map[string]string{"ca.crt": string(ca)}},
	} {
		raw, err := object.Marshal()
		succeed(p.t, err)
		envelope, err := (&runtime.Unknown{Raw: raw}).Marshal()
		succeed(p.t, err)
		p.mustPut(prefix+key, "k8s\x00"+string(envelope))
	}
	return ca
}

// selectDeadAPIServer points the kubeconfig at a closed port.
func (p *patient) selectDeadAPIServer(ca []byte) {
	const format = "current-context: c\ncontexts: [{name: c, context: {cluster: c, user: u}}]\nusers: [{name: u, user: {token: t}}]\n" +
		"clusters: [{name: c, cluster: {server: 'https://%s', certificate-authority-data: %s}}]"
	conf := fmt.Sprintf(format, freeAddr(p.t), base64.StdEncoding.EncodeToString(ca))
	succeed(p.t, os.WriteFile(filepath.Join(p.home, "kubeconfig"), []byte(conf), 0o600))
}

func TestEtcdIsIdentifiedWithoutItsAPIServer(t *testing.T) {
	other := newEtcdCluster(t, 1, 0).patient().storeCluster("/registry", "uid-other")
	for _, prefix := range []string{"/registry", "/kubernetes.io"} {
		p := newEtcdCluster(t, 1, 8<<20).patient()
		own := p.storeCluster(prefix, "uid-own")
		p.fill()

		p.selectDeadAPIServer(other)
		const unknown = "the cluster of this etcd is unknown"
		p.says(cli.ExitRefused, unknown, fixNoSpace...)
		p.says(cli.ExitRefused, "--kubeconfig /dev/null", "fix", "etcd-snapshot", "--yes")
		if got := p.journal(); len(got) > 0 {
			t.Errorf("something was started: %q", got)
		}

		p.selectDeadAPIServer(own)
		p.mustRun(0, fixNoSpace...)
		p.mustPut("/registry/again", "x")
	}
}

// Clusters that were built alike have the same etcd cluster ID, member IDs and addresses.
func TestPlanIsNotAppliedToATwin(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	p.storeCluster("/registry", "uid-a")
	p.mustRun(0, "plan", "etcd-compact", "--aggressive", "-o", filepath.Join(p.home, "etcd-compact"))
	p.mustRun(0, "plan", "etcd-snapshot", "-o", filepath.Join(p.home, "etcd-snapshot"))
	p.storeCluster("/registry", "uid-b")
	for _, recipe := range []string{"etcd-compact", "etcd-snapshot"} {
		p.says(cli.ExitRefused, "the plan is for uid-a, here is uid-b", "apply", filepath.Join(p.home, recipe))
	}
}

func TestOnlyTheClustersOwnSnapshotIsABackup(t *testing.T) {
	p, other := newEtcdCluster(t, 1, 0).patient(), newEtcdCluster(t, 1, 0).patient()
	other.home = p.home
	defrag := []string{"plan", "etcd-defrag", "--rule=true", "--allow-single-member", "--require-snapshot=1h"}
	other.mustRun(0, "fix", "etcd-snapshot", "--yes")
	p.says(cli.ExitRefused, "no snapshot is known here", defrag...)
	p.mustRun(0, "fix", "etcd-snapshot", "--yes")
	p.mustRun(0, defrag...)
}

// A clone has the CA of its original, so only etcd tells them apart while the API server is down.
func TestClusterIDIsComparedWithEtcd(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	ca := p.storeCluster("/registry", "uid-clone")
	p.selectDeadAPIServer(ca)
	parsed, err := certutil.ParseCertsPEM(ca)
	succeed(t, err)
	snapshotOf := func(uid string) []string {
		return []string{"fix", "etcd-snapshot", "--yes", "--cluster-id=" + clusterid.New(uid, certificates.Of(parsed[0])).ID()}
	}
	p.says(cli.ExitRefused, "but this etcd holds cluster", snapshotOf("uid-original")...)
	p.mustRun(0, snapshotOf("uid-clone")...)
	p.mustRun(0, snapshotOf("")...)
}

func TestANodeOfAnotherClustersEtcdIsRefused(t *testing.T) {
	p, root := newEtcdCluster(t, 1, 0).patient(), t.TempDir()
	process := filepath.Join(root, "proc/7")
	succeed(t, os.MkdirAll(process, 0o700))
	succeed(t, os.WriteFile(process+"/cmdline", []byte("etcd\x00--listen-client-urls="+p.endpoints()[0]), 0o600))
	succeed(t, os.WriteFile(process+"/stat", []byte("7 (etcd) S"+strings.Repeat(" 1", 49)), 0o600))
	isRefused := func(uid string) bool {
		_, _, stderr := invoke("fix", "restart", "etcd", "--dry-run", "--host-root", root,
			"--kubeconfig", os.DevNull, "--cluster-id="+clusterid.New(uid).ID())
		return strings.Contains(stderr, "node of cluster")
	}
	if isRefused("uid-other") {
		t.Error("an empty etcd cannot be repaired")
	}
	p.storeCluster("/registry", "uid-own")
	if own, other := isRefused("uid-own"), isRefused("uid-other"); own || !other {
		t.Errorf("refused for its own cluster: %t, for another: %t", own, other)
	}
}
