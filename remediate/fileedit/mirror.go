package fileedit

import (
	"cmp"
	"context"
	"path"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/etcdvalue"
)

// findMirror looks up what a static pod last ran with. The runtime cannot tell, because the kubelet soon removes the
// containers and logs of a pod that has lost its manifest. It returns nil if etcd does not answer, or no longer has the
// mirror pod.
func (n *Node) findMirror(ctx context.Context, pod *content.Pod) *restore.Mirror {
	apiServer := pod
	if pod.Role() != host.APIServer {
		m, _ := n.found.Manifest(host.APIServer)
		text, _ := n.read(m.Path) // without it, etcd's address is unknown
		apiServer, _ = content.ParsePod(text)
	}
	if apiServer == nil || pod.Role() == host.Etcd {
		return nil
	}
	sandboxes, _ := n.sandboxes(ctx) // the node's files have its name too
	key := path.Join("pods", cmp.Or(pod.Namespace, "default"), pod.Name+"-"+n.nodeName(sandboxes))
	stored := new(corev1.Pod)
	if etcdvalue.Decode(n.lastValue(n.storeOf(apiServer), ctx, key), stored) != nil {
		return nil
	}
	return restore.MirrorOf(stored)
}

// lastValue returns the value of a key below the prefix, or nil. For a deleted key, it searches the history since the
// last compaction.
func (s store) lastValue(ctx context.Context, key string) (value []byte) {
	key = path.Join(s.prefix, key)
	_ = s.read(ctx, func(ctx context.Context, client *clientv3.Client) error { // the callers go on without the value
		reply, err := client.Get(ctx, key)
		if err != nil {
			return err
		}
		if reply.Count > 0 {
			value = reply.Kvs[0].Value
			return nil
		}
		history := <-client.Watch(ctx, key, clientv3.WithRev(1), clientv3.WithPrevKV())
		if history.CompactRevision > 0 {
			history = <-client.Watch(ctx, key, clientv3.WithRev(history.CompactRevision), clientv3.WithPrevKV())
		}
		for _, event := range history.Events {
			if event.PrevKv != nil {
				value = event.PrevKv.Value
			}
		}
		return history.Err()
	})
	return value
}
