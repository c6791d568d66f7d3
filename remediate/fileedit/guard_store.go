package fileedit

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	certutil "k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/etcdvalue"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// errOtherData marks a store that answered, and is not the cluster's.
var errOtherData = errors.New("does not hold this cluster's current objects")

// A store is where an API server keeps its objects.
type store struct {
	servers []string
	prefix  string
	tls     transport.TLSInfo
	client  []tls.Certificate // in place of the files in tls
}

func (n *Node) storeOf(apiServer *content.Pod) store {
	flags := filesettings.Flags(apiServer)
	file := func(flag string) string {
		if flags[flag] == "" {
			return ""
		}
		return n.resolve(apiServer.OnNode(flags[flag]))
	}
	prefix, isSet := flags["etcd-prefix"]
	if !isSet {
		prefix = setup.Unset(condition.APIServer, "etcd-prefix")
	}
	return store{
		servers: strings.FieldsFunc(flags["etcd-servers"], func(r rune) bool { return r == ',' }),
		prefix:  path.Join("/", prefix),
		tls: transport.TLSInfo{
			TrustedCAFile: file("etcd-cafile"),
			CertFile:      file("etcd-certfile"),
			KeyFile:       file("etcd-keyfile"),
		},
	}
}

// read calls f with a client of the store's servers.
func (s store) read(ctx context.Context, f func(context.Context, *clientv3.Client) error) (err error) {
	config := clientv3.Config{Endpoints: s.servers, Logger: zap.NewNop()}
	if !s.tls.Empty() || s.tls.TrustedCAFile != "" {
		if config.TLS, err = s.tls.ClientConfig(); err != nil {
			return err
		}
		config.TLS.Certificates = s.client
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	if err := connectsToAny(ctx, s.servers, config.TLS); err != nil {
		return err
	}
	client, err := clientv3.New(config)
	if err != nil {
		return err
	}
	defer client.Close()
	return f(ctx, client)
}

// connectsToAny returns an error if each server refuses the connection, or has an invalid certificate.
// etcd's client would retry until its time is up.
func connectsToAny(ctx context.Context, servers []string, config *tls.Config) (all error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for _, server := range servers {
		u, err := url.Parse(server)
		if err != nil || u.Scheme != "https" {
			return nil
		}
		conn, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", u.Host)
		if err == nil {
			conn.Close()
		}
		if !errors.Is(err, syscall.ECONNREFUSED) && !errors.As(err, new(*tls.CertificateVerificationError)) {
			return nil
		}
		all = cmp.Or(all, err)
	}
	return all
}

// A witness is an object that the cluster's store must hold. etcd's cluster ID would not do: a member that restarts
// empty keeps it.
type witness struct {
	key      string // below the prefix
	revision int64  // at which it was written; 0 for any
	contains []byte
}

// mayBeIn reports whether a value has the witness's content, or cannot be searched. The content is a UID, or else a
// whole value as it is stored.
func (w witness) mayBeIn(value []byte) bool {
	plain, err := etcdvalue.Unframe(value)
	return bytes.Contains(value, w.contains) || bytes.Contains(plain, w.contains) || etcdvalue.IsOpaque(err)
}

// holds returns errOtherData if the store lacks a witness.
func (s store) holds(ctx context.Context, witnesses []witness) error {
	return s.read(ctx, func(ctx context.Context, kv *clientv3.Client) error {
		for _, w := range witnesses {
			key := path.Join(s.prefix, w.key)
			reply, err := kv.Get(ctx, key)
			isRewritten := err == nil && w.revision > 0 && reply.Count > 0 && reply.Kvs[0].ModRevision > w.revision
			if isRewritten {
				reply, err = kv.Get(ctx, key, clientv3.WithRev(w.revision))
			}
			switch {
			case errors.Is(err, rpctypes.ErrCompacted):
				return fmt.Errorf("%w (%s differs)", errOtherData, key)
			case err != nil:
				return fmt.Errorf("could not be read: %w", err)
			case reply.Count == 0:
				return fmt.Errorf("%w (it lacks %s)", errOtherData, key)
			}
			stored := reply.Kvs[0]
			if !w.mayBeIn(stored.Value) || (w.revision > 0 && stored.ModRevision != w.revision) {
				return fmt.Errorf("%w (%s differs)", errOtherData, key)
			}
		}
		return nil
	})
}

// userResources are empty in a store that an API server has just initialised.
var userResources = []string{
	"deployments", "daemonsets", "statefulsets", "secrets", "persistentvolumes", "apiextensions.k8s.io",
}

// latestWitness returns the Lease that was renewed last, which tells a store from a restored copy of it.
// It returns none for a store that nobody has used, such as one under a mistyped prefix.
func (s store) latestWitness(ctx context.Context) (latest []witness, err error) {
	err = s.read(ctx, func(ctx context.Context, kv *clientv3.Client) error {
		for _, resource := range userResources {
			reply, err := kv.Get(ctx, path.Join(s.prefix, resource)+"/", clientv3.WithPrefix(), clientv3.WithLimit(1))
			if err != nil {
				return err
			}
			if reply.Count == 0 {
				continue
			}
			leases, err := kv.Get(ctx, path.Join(s.prefix, "leases")+"/", clientv3.WithLastRev()...)
			if err != nil {
				return err
			}
			for _, stored := range slices.Concat(leases.Kvs, reply.Kvs) {
				key := strings.TrimPrefix(string(stored.Key), s.prefix)
				latest = append(latest, witness{key, stored.ModRevision, stored.Value})
			}
			break
		}
		return nil
	})
	return latest, err
}

// witnesses takes the best evidence of the cluster's current objects that is left: the store in use, another API
// server, or what runs on the node.
func (e *Edit) witnesses(ctx context.Context, present store, isOwnMember bool) ([]witness, error) {
	latest, err := present.latestWitness(ctx)
	if len(latest) > 0 {
		return latest, nil
	}
	api := e.api(ctx)
	if err != nil {
		if lease, err := api.NodeLease(ctx); err == nil && lease.UID != "" {
			revision, err := strconv.ParseInt(lease.ResourceVersion, 10, 64)
			key := path.Join("leases", corev1.NamespaceNodeLease, api.Node)
			return []witness{{key, revision, []byte(lease.UID)}}, err
		}
	}
	all := []witness{{key: path.Join("minions", api.Node)}}
	if isOwnMember { // it is no stale copy, and a pod may have been deleted while the kubelet was cut off
		return all, nil
	}
	sandboxes, err := e.node.sandboxes(ctx)
	for _, pod := range sandboxes {
		if !pod.Static {
			all = append(all, witness{key: path.Join("pods", pod.Namespace, pod.Name), contains: []byte(pod.UID)})
		}
	}
	return all, err
}

// checkSameStore reads each new etcd server as the API server would, and requires the cluster's objects there.
func (e *Edit) checkSameStore(ctx context.Context, from, to *content.Pod, d txn.Direction) error {
	present := e.node.storeOf(from)
	next := e.node.storeOf(to)
	keepsPrefix := present.prefix == next.prefix
	added := next.servers
	if keepsPrefix {
		added = without(added, present.servers)
	}
	if len(added) == 0 {
		return nil
	}
	isOwnMember := storesIn(to, e.before[string(host.Etcd)].pod)
	witnesses, err := e.witnesses(ctx, present, isOwnMember)
	if err != nil {
		return err
	}
	// A repair need not wait for the node's own member, which may be down for a reason of its own.
	isRepair := keepsPrefix && !e.readersAreHealthy(e.before) && isOwnMember
	for _, server := range added {
		next.servers = []string{server}
		switch err := next.holds(ctx, witnesses); {
		case errors.Is(err, errOtherData):
			return usererr.Hint(fmt.Errorf("%s %w", server, err),
				"check the value; to move a cluster to other data, follow ktriage etcd restore-runbook")
		case err != nil && !isRepair && d == txn.Forward:
			return usererr.Hint(fmt.Errorf("%s %w", server, err),
				"check the address, and that etcd runs there and accepts the API server's certificate")
		case err != nil && d == txn.Back: // checkStoreBeforeStart follows for a repair
			_ = e.cannotTell(safety.Unknown{
				Subject: "the data at " + server, Cause: err, Cost: safety.Recoverable,
				Worst: "the API server goes back to the address that it had before the edit",
			})
		}
	}
	return nil
}

const runtimeAccess = "start the container runtime first; ktriage doctor on this node shows why it is down"

// checkStoreBeforeStart is for the repair of an API server that has not run with its manifest. That may have a wrong
// prefix as well, or etcd may have lost its data. cost is that of going on if no route leads to etcd's data.
func (e *Edit) checkStoreBeforeStart(ctx context.Context, s store, cost safety.Cost) error {
	sandboxes, err := e.node.sandboxes(ctx)
	if err == nil && !slices.ContainsFunc(sandboxes, func(s cri.Sandbox) bool { return !s.Static }) {
		return nil
	}
	node := storedKey(path.Join("minions", e.node.nodeName(sandboxes)))
	value, err := e.readStored(ctx, s, node)
	switch {
	case err != nil:
		return e.cannotTell(safety.Unknown{
			Subject: "whether etcd holds this cluster's objects", Cause: err, Cost: cost,
			Worst: "if it does not, the kubelets delete their pods once the API server connects to it",
			Access: "start etcd first, or correct --etcd-servers and the certificates for etcd in the same edit; " +
				"the API server cannot work before then",
		})
	case value == nil:
		refusal := fmt.Errorf("the kubelet would delete its pods once the API server starts, because etcd %w (it lacks %s)",
			errOtherData, node.in(s))
		return usererr.Hint(refusal,
			"correct --etcd-prefix or --etcd-servers in the same edit; if etcd has lost its data, "+
				"follow ktriage etcd restore-runbook first")
	}
	return nil
}

// checkSameCluster asks the server of the kubelet's new kubeconfig for the node's pods.
func (e *Edit) checkSameCluster(ctx context.Context, d txn.Direction, kubeconfig string, text []byte) error {
	config, err := e.node.parseKubeconfig(kubeconfig, text)
	if err != nil { // the kubelet does not start with it
		return nil
	}
	running, runtimeErr := e.runningPods(ctx)
	if runtimeErr == nil && len(running) == 0 {
		return nil
	}
	api := e.api(ctx)
	api.Kubeconfig = func(exercise.Identity) (*rest.Config, error) { return config, nil }
	listed, err := api.Pods(ctx)
	if err = cmp.Or(err, runtimeErr); err != nil {
		return e.checkSameCA(d, config, err)
	}
	// Without the present server's list, a missing pod may have been deleted while the kubelet was cut off.
	knowsSome := slices.ContainsFunc(running, func(pod runningPod) bool { return findPod(listed, pod.UID) != nil })
	for _, pod := range running {
		if findPod(listed, pod.UID) == nil && (pod.object != nil || !knowsSome) {
			return fmt.Errorf("the new server %w (it lacks pod %s)", errOtherData, pod)
		}
	}
	return nil
}

// checkSameCA is checkSameCluster for a server that does not answer now, and may answer later. A kubelet that trusts
// the node's own CA connects only to the node's cluster.
func (e *Edit) checkSameCA(d txn.Direction, config *rest.Config, cause error) error {
	trusted := config.CAData
	if len(trusted) == 0 {
		trusted, _ = os.ReadFile(config.CAFile) // without a CA, nothing matches
	}
	cas, _ := certutil.ParseCertsPEM(trusted)
	ownCA := cmp.Or(e.kind.kubeletSetup().value(d, "authentication.x509.clientCAFile"), unfinished.ConfigDir+"/pki/ca.crt")
	if kube.SameCA(cas, e.node.certificatesIn(ownCA)) {
		return nil
	}
	unknown := safety.Unknown{
		Subject: "the cluster of " + config.Host, Cause: cause, Cost: safety.Data,
		Worst:  "a kubelet that connects to another cluster deletes its pods",
		Access: "make that API server reachable first, or have the kubeconfig trust " + ownCA,
	}
	if d == txn.Back {
		unknown.Cost, unknown.Worst = safety.Recoverable, "the kubelet goes back to the server that it had before the edit"
	}
	return e.cannotTell(unknown)
}
