package fileedit

import (
	"context"
	"path"
	"strings"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/boltfile"
)

// A storedKey is a key below an API server's prefix. If it ends with a slash, it means the key below it that was
// written last.
type storedKey string

func (k storedKey) isDirectory() bool { return strings.HasSuffix(string(k), "/") }

func (k storedKey) in(s store) string { return strings.TrimSuffix(s.prefix, "/") + "/" + string(k) }

// readStored returns the value of a key in an API server's store, or nil if it has none. If the store does not answer,
// the node's own member is asked with its peer certificate, and then its database file is read.
func (e *Edit) readStored(ctx context.Context, s store, key storedKey) ([]byte, error) {
	n := e.node
	value, err := n.value(s, ctx, key)
	member := e.before[string(host.Etcd)]
	if err == nil || member.pod == nil {
		return value, err
	}
	if member.running {
		if value, err := n.value(n.asOwnMember(member.pod, s.prefix), ctx, key); err == nil {
			return value, nil
		}
	}
	database := member.pod.OnNode(path.Join(setting(member.pod, "data-dir"), "member/snap/db"))
	value, fileErr := boltfile.Newest(ctx, n.resolve(database), func(stored []byte) bool {
		return string(stored) == key.in(s) || (key.isDirectory() && strings.HasPrefix(string(stored), key.in(s)))
	})
	if fileErr != nil {
		return nil, err
	}
	return value, nil
}

// asOwnMember returns the store of the node's own member. Its serving certificate may have expired.
func (n *Node) asOwnMember(member *content.Pod, prefix string) store {
	file := func(flag string) string { return n.resolve(member.OnNode(setting(member, flag))) }
	server, _, _ := strings.Cut(setting(member, "listen-client-urls"), ",")
	s := store{servers: []string{server}, prefix: prefix}
	if setting(member, "peer-cert-file") != "" {
		s.tls = transport.TLSInfo{CertFile: file("peer-cert-file"), KeyFile: file("peer-key-file"), InsecureSkipVerify: true}
	}
	return s
}

// value reads a key from one member's own copy, so it needs no quorum.
func (s store) value(ctx context.Context, key storedKey) (value []byte, err error) {
	options := []clientv3.OpOption{clientv3.WithSerializable()}
	if key.isDirectory() {
		options = append(options, clientv3.WithLastRev()...)
	}
	err = s.read(ctx, func(ctx context.Context, client *clientv3.Client) error {
		reply, err := client.Get(ctx, key.in(s), options...)
		if err == nil && len(reply.Kvs) > 0 {
			value = reply.Kvs[0].Value
		}
		return err
	})
	return value, err
}
