package machine

import (
	"bytes"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/kube/etcdvalue"
)

// walStart is how much of a WAL is searched. An API server creates kube-system among its first writes, and kubeadm's
// objects follow within minutes.
const walStart = 8 << 20

// firstWrites is what the start of a member's first WAL file shows. Unlike the database, the WAL can be read while etcd runs.
type firstWrites struct {
	hasNamespace bool      // kube-system
	created      time.Time // of that Namespace; zero if it is encrypted
	// hasKubeadmObjects is read from keys, which are never encrypted. Nothing creates those objects again after a loss.
	hasKubeadmObjects bool
}

func readFirstWrites(wal string) (firstWrites, error) {
	// In etcd's PutRequest, the tag of the value follows the key. The key's prefix may be anything.
	const tag = "\x12"
	content, err := readSome(wal, walStart)
	defer clear(content) // it may hold Secrets
	_, rest, hasNamespace := bytes.Cut(content, []byte("/namespaces/kube-system"+tag))
	value, _ := protowire.ConsumeBytes(rest)
	hasConfig := bytes.Contains(content, []byte("/configmaps/kube-system/kubeadm-config"+tag))
	hasBinding := bytes.Contains(content, []byte("/clusterrolebindings/kubeadm:"))
	return firstWrites{hasNamespace, creationOfNamespace(value), hasConfig || hasBinding}, err
}

// creationOfNamespace returns zero for a stored value that cannot be decoded.
func creationOfNamespace(value []byte) time.Time {
	var namespace corev1.Namespace
	if etcdvalue.Decode(value, &namespace) != nil {
		return time.Time{}
	}
	return namespace.CreationTimestamp.UTC()
}
