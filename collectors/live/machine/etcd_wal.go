package machine

import (
	"bytes"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	corev1 "k8s.io/api/core/v1"
	kuberuntime "k8s.io/apimachinery/pkg/runtime"
)

// walStart is how much of a WAL is searched. An API server creates kube-system among its first writes.
const walStart = 2 << 20

// clusterCreated returns the creation time of the kube-system Namespace in a member's first WAL file. It is zero if the
// Namespace is absent or encrypted. Unlike the database, the WAL can be read while etcd runs.
func clusterCreated(wal string) time.Time {
	// In etcd's PutRequest, the tag of the value follows the key. The key's prefix may be anything.
	const keyAndTag = "/namespaces/kube-system\x12"
	content, _ := readSome(wal, walStart) // an unreadable file shows no Namespace
	defer clear(content)                  // it may hold Secrets
	_, rest, _ := bytes.Cut(content, []byte(keyAndTag))
	value, _ := protowire.ConsumeBytes(rest)
	encoded, isProtobuf := bytes.CutPrefix(value, []byte("k8s\x00"))
	var envelope kuberuntime.Unknown
	var namespace corev1.Namespace
	if !isProtobuf || envelope.Unmarshal(encoded) != nil || namespace.Unmarshal(envelope.Raw) != nil {
		return time.Time{}
	}
	return namespace.CreationTimestamp.UTC()
}
