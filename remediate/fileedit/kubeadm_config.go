package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
	"github.com/ktriage/ktriage/internal/analysis/kubeadmconfig"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/remediate/exercise"
	writer "github.com/ktriage/ktriage/remediate/live"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A kubeadmSource is the ConfigMap from which kubeadm upgrade writes the edited file again.
type kubeadmSource struct {
	name, key string
	// plan says what keeps a write, given the ConfigMap's document.
	plan func(document []byte, d txn.Direction) (kubeadmconfig.Plan, error)
	// node is the edited one. nodeLabel selects those that share the ConfigMap, and is empty if all do.
	node, nodeLabel string
	// hasSettings reports whether another node is seen to have the settings of a plan, and whether its program is ready.
	hasSettings func(_ context.Context, _ *writer.Kube, node string, _ kubeadmconfig.Plan) (has, isReady bool)
}

func (s *kubeadmSource) String() string { return "ConfigMap kube-system/" + s.name }

func (s *kubeadmSource) path() string { return "/api/v1/namespaces/kube-system/configmaps/" + s.name }

// A configStorage follows an edit into kubeadm's ConfigMap.
type configStorage struct {
	isPreviewed bool
	notes       []string
	isAnnounced bool // by the preview; without that, nothing is stored
	isStored    bool
	isBehind    bool   // an undo has not reached the ConfigMap yet
	outcome     string // what was stored, and what the operator must still do
}

// The limits for the requests of a preview, during which the API server may be down, and for those after a write.
const (
	previewTimeout = 3 * time.Second
	storingTimeout = 30 * time.Second
)

func (m *manifestEdit) kubeadmSource(ctx context.Context) *kubeadmSource {
	edited := m.pod(txn.Forward)
	if old := m.untabbedPod(txn.Back); !kubeadmconfig.Writes(m.podName) || old == nil || edited == nil || same(old, edited) {
		return nil
	}
	node := kubeadmconfig.NodeOf(m.api(ctx).Node, m.before.apiServer())
	s := &kubeadmSource{name: "kubeadm-config", key: stored.ClusterKey, node: node.Name, nodeLabel: "node-role.kubernetes.io/control-plane"}
	s.plan = func(document []byte, d txn.Direction) (kubeadmconfig.Plan, error) {
		return kubeadmconfig.ForPod(document, node, m.untabbedPod(!d), m.untabbedPod(d))
	}
	s.hasSettings = func(ctx context.Context, api *writer.Kube, other string, plan kubeadmconfig.Plan) (bool, bool) {
		var text []byte
		if getObject(ctx, api, "/api/v1/namespaces/kube-system/pods/"+m.podName+"-"+other, &text) != nil {
			return false, false
		}
		mirror, err := content.ParsePod(text)
		if err != nil {
			return false, false
		}
		isReady := func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue }
		return plan.HasSettings(mirror, edited), slices.ContainsFunc(mirror.Status.Conditions, isReady)
	}
	return s
}

func (k *kubeletConfigEdit) kubeadmSource(ctx context.Context) *kubeadmSource {
	s := &kubeadmSource{name: string(edit.KubeletConfig), key: stored.KubeletKey, node: k.api(ctx).Node}
	s.plan = func(document []byte, d txn.Direction) (kubeadmconfig.Plan, error) {
		return kubeadmconfig.ForKubelet(document, k.effective(!d), k.effective(d))
	}
	s.hasSettings = func(ctx context.Context, api *writer.Kube, other string, plan kubeadmconfig.Plan) (bool, bool) {
		var running struct{ KubeletConfig map[string]any }
		answers := getObject(ctx, api, "/api/v1/nodes/"+other+"/proxy/configz", &running) == nil
		return answers && plan.HasKubeletSettings(running.KubeletConfig), answers
	}
	return s
}

func getObject(ctx context.Context, api *writer.Kube, path string, into any) error {
	return api.Request(ctx, http.MethodGet, path, "", "application/json", nil, into)
}

func (n *Node) client(identity exercise.Identity) (*writer.Kube, error) {
	config, err := n.identity(identity)
	if err != nil {
		return nil, err
	}
	return writer.NewKube(config, "ktriage")
}

// A storedConfig is a ConfigMap as it was read, with what it needs for a write of the file.
type storedConfig struct {
	kubeadmconfig.Plan
	*kubeadmSource
	api       *writer.Kube
	isAdmin   bool
	configMap corev1.ConfigMap
}

// readConfig returns an empty plan if the cluster has no such ConfigMap. A worker reads with its kubelet's kubeconfig.
func (e *Edit) readConfig(ctx context.Context, s *kubeadmSource, d txn.Direction) (c storedConfig, err error) {
	c.kubeadmSource = s
	c.api, err = e.node.client(exercise.Admin)
	if c.isAdmin = err == nil; !c.isAdmin {
		c.api, err = e.node.client(exercise.Kubelet)
	}
	if err == nil {
		err = getObject(ctx, c.api, s.path(), &c.configMap)
	}
	if document := c.configMap.Data[s.key]; document != "" {
		c.Plan, err = s.plan([]byte(document), d)
	} else if writer.StatusCode(err) == http.StatusNotFound {
		err = nil
	}
	return c, err
}

// writeConfig fails if the ConfigMap has changed since it was read, or if the kubelet sees another one.
// That is so if admin.conf was copied from another cluster.
func (e *Edit) writeConfig(ctx context.Context, c storedConfig) error {
	var own corev1.ConfigMap
	api, err := e.node.client(exercise.Kubelet)
	if err == nil {
		err = getObject(ctx, api, c.path(), &own)
	}
	switch {
	case err != nil:
		return fmt.Errorf("check that it is of the kubelet's cluster: %w", err)
	case own.UID != c.configMap.UID:
		return errors.New("admin.conf and the kubelet's kubeconfig lead to different clusters")
	}
	changed := c.configMap.DeepCopy()
	changed.Data[c.key] = string(c.Document)
	return c.api.Request(ctx, http.MethodPut, c.path(), "application/json", "application/json", changed, nil)
}

// A laggingNode shares the ConfigMap, and may still have the previous values.
type laggingNode struct {
	name string
	// isStarting says that it has the new values, and is not ready yet.
	isStarting bool
}

func (n laggingNode) Error() string {
	return "node " + n.name + " shares it, and was not seen to have the edit"
}

// checkOtherNodes returns an error unless every other node that shares the ConfigMap is seen to have the settings.
func (c storedConfig) checkOtherNodes(ctx context.Context) error {
	const asMetadata = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
	var nodes metav1.PartialObjectMetadataList
	if err := c.api.Request(ctx, http.MethodGet, "/api/v1/nodes?labelSelector="+c.nodeLabel, "", asMetadata, nil, &nodes); err != nil {
		return fmt.Errorf("list the nodes that share it: %w", err)
	}
	if !slices.ContainsFunc(nodes.Items, func(n metav1.PartialObjectMetadata) bool { return n.Name == c.node }) {
		return fmt.Errorf("cannot tell which nodes share it, because their list lacks this one, %s", c.node)
	}
	for _, other := range nodes.Items {
		if other.Name == c.node {
			continue
		}
		if has, isReady := c.hasSettings(ctx, c.api, other.Name, c.Plan); !has || !isReady {
			return laggingNode{name: other.Name, isStarting: has}
		}
	}
	return nil
}

// mirrorPodWait covers two periods of the startup probes that kubeadm writes.
const mirrorPodWait = 22 * time.Second

// awaitOtherNodes is checkOtherNodes for an edit that may be faster than the mirror pods of the plan's other nodes.
func (e *Edit) awaitOtherNodes(ctx context.Context, c storedConfig) (problem error) {
	n := e.node
	isLastOfPlan := (n.PrecedesProof && !n.HasSuccessor) || n.isTogether()
	deadline := time.Now().Add(cmp.Or(n.maxWait, mirrorPodWait))
	problem = errNotObserved
	_ = n.pollUntil(ctx, func(ctx context.Context) (bool, error) { // problem says more than the context's error
		problem = c.checkOtherNodes(ctx)
		other, isLagging := errors.AsType[laggingNode](problem)
		mayCatchUp := isLastOfPlan && isLagging && (other.isStarting || n.isTogether())
		return !mayCatchUp || !time.Now().Before(deadline), nil
	})
	return problem
}

// diff is empty if the ConfigMap needs no change, or was not read.
func (c storedConfig) diff() string {
	if c.Document == nil {
		return ""
	}
	return indented(txn.Diff(c.key, []byte(c.configMap.Data[c.key]), c.key, c.Document))
}

func indented(diff string) string {
	return "  " + strings.ReplaceAll(strings.TrimSuffix(diff, "\n"), "\n", "\n  ")
}

// announceStorage returns the preview's note about the ConfigMap. A later preview keeps what the operator was shown.
func (e *Edit) announceStorage(ctx context.Context, d txn.Direction) []string {
	if !e.storage.isPreviewed {
		e.storage.isPreviewed, e.storage.notes = true, e.previewStorage(ctx, d)
	}
	return e.storage.notes
}

func (e *Edit) previewStorage(ctx context.Context, d txn.Direction) []string {
	s := e.kind.kubeadmSource(ctx)
	if s == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, previewTimeout)
	defer cancel()
	c, err := e.readConfig(ctx, s, d)
	var diff string
	if !e.node.Brief {
		diff = prefixed(":\n", c.diff())
	}
	switch {
	case err == nil && len(c.Settings) == 0:
	case d == txn.Back && e.storage.isStored && !c.NeedsReview:
		return []string{"also takes the edit out of " + s.String() + diff}
	case d == txn.Back && err == nil:
		return []string{"leaves " + s.String() + " as it is, so kubeadm upgrade may bring the edit back"}
	case d == txn.Back, c.NeedsReview:
	case err != nil:
		e.storage.isAnnounced = true
		return []string{"if " + s.String() + " has the previous values, also changes them there, for kubeadm upgrade and for nodes that join"}
	default:
		e.storage.isAnnounced = true
		return []string{"once all nodes have the edit, also changes " + s.String() + ", for kubeadm upgrade and for nodes that join" + diff}
	}
	return nil
}

// store puts an edit that was kept into the ConfigMap, or says how to do that.
func (e *Edit) store(ctx context.Context, runner txn.Runner) {
	s := e.kind.kubeadmSource(ctx)
	if s == nil {
		return
	}
	// Another node may still roll its edit back, and two writes would conflict.
	leavesItToOthers := e.node.isTogether() && !e.node.IsLastToSucceed(ctx)
	ctx, cancel := context.WithTimeout(ctx, mirrorPodWait+storingTimeout)
	defer cancel()
	c, err := e.readConfig(ctx, s, txn.Forward)
	if err != nil && e.node.isTogether() && writer.StatusCode(err) == 0 { // the load balancer may not have seen an API server yet
		_ = e.node.pollUntil(ctx, func(ctx context.Context) (bool, error) { // err says more than the context's error
			c, err = e.readConfig(ctx, s, txn.Forward)
			return err == nil || leavesItToOthers || writer.StatusCode(err) != 0, nil
		})
	}
	if err != nil {
		e.storage.outcome = term.Clean(fmt.Sprintf("kubeadm upgrade may overwrite this edit, because %s could not be read: %v", s, err)) +
			"\nbefore an upgrade, run ktriage doctor --upgrade-to with its version, which compares the two"
		return
	}
	var lines []string
	if len(c.Settings) > 0 && !leavesItToOthers {
		err := e.storeIfSafe(ctx, runner, c)
		_, isEarly := errors.AsType[laggingNode](err)
		switch {
		case isEarly && e.node.HasSuccessor: // the last node stores the edit, or says why it cannot
		case err != nil:
			lines = append(lines, term.Clean(fmt.Sprintf("%s was not changed: %v", s, err)),
				"for kubeadm upgrade to keep the edit, make this change once every node that shares it has the edit (kubectl -n kube-system edit configmap "+s.name+"):", c.diff())
		default:
			lines = append(lines, s.String()+" has the edit too, so kubeadm upgrade keeps it")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Patches)) {
		lines = append(lines, "for kubeadm upgrade to keep the edit, give it --patches=DIRECTORY on this node, with this file:", indented(txn.Diff(name, nil, name, c.Patches[name])))
	}
	if len(c.Returning) > 0 {
		lines = append(lines, term.Clean("kubeadm writes "+checks.List(c.Returning, 4)+" in its own way, so repeat this edit after each upgrade"))
	}
	e.storage.outcome = strings.Join(lines, "\n")
}

// storeIfSafe writes only what changes no other node at its next upgrade.
func (e *Edit) storeIfSafe(ctx context.Context, runner txn.Runner, c storedConfig) error {
	switch {
	case c.NeedsReview || !e.storage.isAnnounced:
		return errors.New("it did not match the file before the edit, cannot hold all of the edit, or may not suit a node that joins")
	case !e.hasServed:
		return errors.New("the edit was not seen to run")
	case !c.isAdmin:
		return errors.New("this node has no admin.conf")
	}
	if err := e.awaitOtherNodes(ctx, c); err != nil {
		return err
	}
	// The edit may have begun while the API server was down, when neither the halt switch nor the lock could be read.
	if runner.Gate != nil {
		if err := runner.Gate.CheckHalt(ctx); err != nil {
			return err
		}
		if err := runner.Gate.Lock(ctx); err != nil {
			return err
		}
	}
	unlock, err := runner.Journal.Lock(e.Entry.ID)
	if err != nil {
		return err
	}
	defer unlock()
	e.storage.isStored = true // before the request, which may have its effect even if it fails
	if err = e.saveRecord(); err == nil {
		err = runner.Journal.Save(e.Entry)
	}
	if err != nil {
		return fmt.Errorf("write the journal: %w", err)
	}
	return e.writeConfig(ctx, c)
}

// followUndo takes a stored edit out of the ConfigMap, or puts it back after an undo that has failed.
func (e *Edit) followUndo(ctx context.Context, d txn.Direction) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storingTimeout)
	defer cancel()
	s := e.kind.kubeadmSource(ctx)
	if s == nil {
		return nil
	}
	c, err := e.readConfig(ctx, s, d)
	if err == nil && c.NeedsReview {
		err = txn.ErrChanged
	} else if err == nil && len(c.Settings) > 0 {
		err = e.writeConfig(ctx, c)
	}
	if err != nil {
		return fmt.Errorf("%s was not restored, so kubeadm upgrade may change the file: %w; correct it with kubectl -n kube-system edit configmap %s", s, err, s.name)
	}
	return nil
}
