package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// exerciseNeeds is what a kind adds to the exercises of the changed settings. The zero value adds nothing.
type exerciseNeeds struct {
	// isRepair says that each reader must show its main functions, even if it was healthy before.
	isRepair bool
	// repaired, if set, is the program whose main functions stand for those of the readers.
	repaired host.Role
	// isOutage says that the exercises are bound to fail, even if the readers are healthy.
	isOutage bool
	// unseen says what the required exercises cannot show.
	unseen string
	// etcdMember is the pod that the exercises of etcd ask. It may be nil.
	etcdMember *content.Pod
}

// exercisePlan returns how a write is verified.
func (e *Edit) exercisePlan(d txn.Direction) exercise.Plan {
	if d == txn.Back {
		return e.exercisesOfRestore().Without(e.node.Skip)
	}
	return e.exercisesOfEdit().Without(e.node.Skip)
}

// exercisesOfRestore expects no more than worked before the edit.
func (e *Edit) exercisesOfRestore() (plan exercise.Plan) {
	// Which instance leads is a matter of chance.
	isLeadership := func(name exercise.Name) bool { return name == setup.TryLeadership }
	plan.Required = slices.DeleteFunc(slices.Clone(e.worked), isLeadership)
	if e.isUndo && !e.isUnfinished { // the cluster has moved on, and an older journal lists no exercises
		for _, reader := range e.kind.readers(e.before) {
			ofReader := exercise.For(e.before.role(reader), e.kind.changes(txn.Back))
			plan.Watched = append(plan.Watched, ofReader.Names()...)
		}
	}
	return plan
}

func (e *Edit) exercisesOfEdit() (plan exercise.Plan) {
	needs := e.kind.exerciseNeeds(e.before, txn.Forward)
	// Nothing depends on a flag that the program does not have.
	removesUnknownFlag := func(c setup.Change) bool { return c.To == "" && c.Setting == "--"+e.unknownFlag }
	changes := slices.DeleteFunc(e.kind.changes(txn.Forward), removesUnknownFlag)
	for _, reader := range e.kind.readers(e.before) {
		role := e.before.role(reader)
		if role == host.Runtime && e.before[kubelet].isStopped {
			plan.Unseen = append(plan.Unseen, "the kubelet is stopped, so no pod was started")
			continue
		}
		plan = plan.Join(exercise.For(role, changes))
		if needs.isRepair || !e.before[reader].ok() {
			plan = plan.Join(exercise.ForRepair(cmp.Or(needs.repaired, role)))
		}
	}
	for _, change := range changes {
		if source := e.kind.overriddenBy(change); source != "" {
			plan.Unseen = append(plan.Unseen, fmt.Sprintf("%s overrides %s", source, change.Setting))
		}
	}
	if e.mainFile == e.node.kubeconfigOf(exercise.Admin) {
		plan.Required = append(plan.Required, setup.TryRead)
	}
	if needs.unseen != "" && len(plan.Required) > 0 {
		plan.Unseen = append(plan.Unseen, needs.unseen)
	}
	return plan
}

func (v view) role(name string) host.Role {
	switch {
	case name == kubelet:
		return host.Kubelet
	case name == runtime:
		return host.Runtime
	case v[name].pod != nil:
		return v[name].pod.Role()
	}
	return ""
}

func (v view) apiServer() *content.Pod {
	for _, name := range v.names() {
		if v.role(name) == host.APIServer {
			return v[name].pod
		}
	}
	return nil
}

// storesIn reports whether every request of an API server goes to an etcd member.
func storesIn(apiServer, member *content.Pod) bool {
	if apiServer == nil || member == nil {
		return false
	}
	server, err := url.Parse(apiServer.Flag("etcd-servers"))
	if err != nil || strings.Contains(apiServer.Flag("etcd-servers"), ",") {
		return false
	}
	isLocal := server.Hostname() == "localhost" || net.ParseIP(server.Hostname()).IsLoopback()
	urls := strings.Split(setting(member, "listen-client-urls")+","+setting(member, "advertise-client-urls"), ",")
	return slices.ContainsFunc(urls, func(u string) bool {
		return u == server.String() || (isLocal && strings.HasSuffix(u, ":"+server.Port()))
	})
}

// Baseline implements txn.Exerciser.
func (e *Edit) Baseline(ctx context.Context, d txn.Direction) {
	e.began = time.Now()
	e.podsBefore, _ = e.runningPods(ctx) // without them, no loss can be reported
	e.session = exercise.Session{Poll: 4 * e.node.poll.Duration, MaxWait: e.node.maxWait, Note: e.node.Note}
	names := e.exercisePlan(d).Names()
	if d == txn.Back { // the undo of a repair is allowed to break again what that repaired
		names = e.exercisePlan(d).Required
	}
	// A repair does not wait for exercises that are bound to fail.
	isDown := !e.readersAreHealthy(e.before) && !e.readersAreHealthy(e.observe(ctx, d))
	if isDown || (d == txn.Forward && e.hasRefusedLogin()) || e.isUnfinished || e.kind.exerciseNeeds(e.before, d).isOutage {
		names = slices.DeleteFunc(names, func(name exercise.Name) bool { return name != setup.TryRunningPods })
	}
	if d == txn.Forward && e.blocksNewPods() {
		names = slices.DeleteFunc(names, func(name exercise.Name) bool { return name == setup.TryStartPods || name == setup.TrySchedule })
	}
	if len(names) > 0 && e.node.Passing != nil {
		e.node.Passing("checking what works before the change")
	}
	worked := e.session.Baseline(ctx, e.exerciseTarget(ctx, !d, e.before), names)
	if d == txn.Forward {
		e.worked = worked
	}
}

// WasDown implements txn.Outage. A program whose kubeconfig is refused does no work, although it passes its probes.
func (e *Edit) WasDown() bool {
	if e.blocksNewPods() {
		return true
	}
	works := func(name string) bool { return e.before[name].ok() && !e.cannotLogIn(name) }
	affected := e.kind.restarts(e.before)
	if len(affected) == 0 {
		affected = e.kind.readers(e.before)
	}
	return len(affected) > 0 && !slices.ContainsFunc(affected, works)
}

// blocksNewPods reports whether the previous content lets no ordinary pod start. The plan of a CNI edit requires that.
func (e *Edit) blocksNewPods() bool {
	config, isConfig := e.kind.(*componentConfigEdit)
	return e.kindName == edit.CNI || (isConfig && config.addsDefaultProfile(txn.Forward))
}

func (e *Edit) cannotLogIn(name string) bool {
	var login part
	if pod := e.before[name].pod; pod != nil {
		login = e.before[access(pod.OnNode(pod.Flag("kubeconfig")))]
	} else if name == kubelet {
		login = e.before[access(e.node.kubelet)]
	}
	return login.seen && !login.ok()
}

// hasRefusedLogin reports whether the edit is of a scheduler or controller manager that cannot reach the API server.
func (e *Edit) hasRefusedLogin() bool {
	readers := e.kind.readers(e.before)
	return len(readers) == 1 && e.before[readers[0]].pod != nil && e.cannotLogIn(readers[0])
}

// Exercised implements txn.Exerciser.
func (e *Edit) Exercised() []string { return e.working }

// verifyFunctions runs the exercises that have not passed yet.
func (e *Edit) verifyFunctions(ctx context.Context, d txn.Direction, steady steadyState) error {
	v := steady.view
	if e.isUndo && !e.readersAreHealthy(v) {
		return notVerified(strings.Join(e.kind.readers(v), ", ") + " is not healthy, as before the edit")
	}
	plan := e.exercisePlan(d)
	if d == txn.Forward && len(plan.Unseen) > 0 && e.isRepairBeforeProof() {
		// The edit is unverified in any case, and only what worked before can roll it back. The proof tests the rest.
		plan.Watched = slices.DeleteFunc(plan.Watched, func(name exercise.Name) bool { return !slices.Contains(e.worked, name) })
	}
	verdict := e.session.Verify(ctx, e.exerciseTarget(ctx, d, v), plan, steady.since, steady.passed)
	e.working = verdict.Working
	switch {
	case verdict.Regression != nil:
		return usererr.Hint(verdict.Regression,
			"if that is intended, add --skip-exercise="+string(verdict.Regression.Name))
	case len(verdict.Unverified) > 0:
		return notVerified(verdict.Unverified...)
	}
	return nil
}

// api reaches the cluster as the node's kubeconfigs say, which may be through another node's API server.
func (e *Edit) api(ctx context.Context) exercise.Target {
	n := e.node
	sandboxes, _ := n.sandboxes(ctx) // the host name is the default
	return exercise.Target{
		Node:         n.nodeName(sandboxes),
		Hostname:     n.found.Name,
		Kubeconfig:   n.identity,
		StartTestPod: n.StartTestPod,
		PodTokens:    e.podTokens,
	}
}

// exerciseTarget describes the node with the content of a direction, of which v is a view.
func (e *Edit) exerciseTarget(ctx context.Context, d txn.Direction, v view) exercise.Target {
	n := e.node
	t := e.api(ctx)
	config := e.kind.kubeletSetup()
	t.IsLocal = n.root == ""
	t.RestartsNothing = len(e.kind.restarts(v)) == 0
	t.ClusterDomain = config.value(d, "clusterDomain")
	t.ClusterDNS = strings.FieldsFunc(config.value(d, "clusterDNS"), func(r rune) bool { return r == ',' })
	member := e.kind.exerciseNeeds(v, d).etcdMember
	t.EtcdAlarms = func(ctx context.Context) error { return n.etcdAlarms(ctx, member) }
	t.EtcdPeers = func(ctx context.Context) error { return n.etcdPeers(ctx, member) }
	for _, reader := range e.kind.readers(v) {
		switch role := v.role(reader); role {
		case host.APIServer, host.Etcd:
			t.APIServer, t.Advertised = addressesOf(v.apiServer())
		case host.Scheduler, host.Controllers:
			t.Lease = cmp.Or(v[reader].pod.Flag("leader-elect-resource-name"), string(role))
		case host.Kubelet, host.Runtime:
			t.RestartsKubelet = true
		}
	}
	return t
}

// addressesOf returns where an API server listens, and what it advertises. The latter can be a virtual IP of another
// node.
func addressesOf(apiServer *content.Pod) (local, advertised string) {
	if apiServer == nil {
		return "", ""
	}
	bound := net.ParseIP(apiServer.Flag("bind-address"))
	port := cmp.Or(apiServer.Flag("secure-port"), "6443")
	if bound == nil || bound.IsUnspecified() {
		bound = net.IPv4(127, 0, 0, 1)
	}
	if ip := net.ParseIP(apiServer.Flag("advertise-address")); ip != nil && !ip.IsUnspecified() {
		advertised = net.JoinHostPort(ip.String(), port)
	}
	return net.JoinHostPort(bound.String(), port), advertised
}

func (n *Node) kubeconfigOf(identity exercise.Identity) string {
	if identity == exercise.Kubelet {
		return n.kubelet
	}
	return path.Join(unfinished.ConfigDir, string(identity)+".conf")
}

func (n *Node) identity(identity exercise.Identity) (*rest.Config, error) {
	file := n.kubeconfigOf(identity)
	if !n.root.Exists(file) {
		return nil, exercise.Unavailable("this node has no %s", file)
	}
	return n.restConfig(file)
}

// maxTokens bounds the TokenReviews of one attempt.
const maxTokens = 10

// podTokens reads the tokens of the oldest running pods, except those that the kubelet has renewed since the edit
// began.
func (e *Edit) podTokens(ctx context.Context) (map[string]string, error) {
	sandboxes, err := e.node.sandboxes(ctx)
	tokens := map[string]string{}
	for _, pod := range slices.Backward(sandboxes) {
		podDir := path.Join(e.node.kubeletRoot(), "pods", path.Base(pod.UID))
		volumes := e.node.root.Path(path.Join(podDir, "volumes/kubernetes.io~projected"))
		files, _ := filepath.Glob(filepath.Join(volumes, "kube-api-access-*", "token"))
		if len(files) == 0 || len(tokens) == maxTokens {
			continue
		}
		token, errRead := os.ReadFile(files[0])
		if info, errStat := os.Stat(files[0]); errors.Join(errRead, errStat) == nil && info.ModTime().Before(e.began) {
			tokens[pod.Namespace+"/"+pod.Name] = string(token)
		}
	}
	return tokens, err
}

// etcdAlarms makes the health check that kubeadm's probes leave out: the one that fails on an alarm.
func (n *Node) etcdAlarms(ctx context.Context, pod *content.Pod) error {
	if pod == nil {
		return exercise.Unavailable("the manifest cannot be parsed")
	}
	own, _, _ := strings.Cut(cmp.Or(setting(pod, "listen-metrics-urls"), setting(pod, "advertise-client-urls")), ",")
	if own == "" {
		return exercise.Unavailable("the manifest has no URL of the member")
	}
	_, err := get(ctx, n.asPeer(pod), own+"/health")
	return err
}

// etcdPeers makes a linearizable read on the member, which it cannot serve without its peers.
func (n *Node) etcdPeers(ctx context.Context, pod *content.Pod) error {
	if pod == nil {
		return exercise.Unavailable("the manifest cannot be parsed")
	}
	members, err := n.members(ctx, pod)
	switch {
	case err != nil:
		return fmt.Errorf("ask the peer port: %w", err)
	case len(members) == 1:
		return exercise.Unavailable("the member has no peer")
	}
	return n.memberHealth(ctx, pod, members[slices.IndexFunc(members, func(m member) bool { return m.self })])
}
