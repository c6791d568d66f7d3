package evidence

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// An objectRef names an object as far as the evidence does.
type objectRef struct {
	kind      string // lower-case and singular
	namespace string
	name      string // "file:line" if the evidence does not name it
}

const (
	podKind    = "pod"
	nodeKind   = "node"
	claimKind  = "persistentvolumeclaim"
	volumeKind = "persistentvolume"
	classKind  = "storageclass"
	quotaKind  = "resourcequota"
)

// clusterScoped are the kinds for which kubectl ignores -n.
var clusterScoped = []string{
	nodeKind, volumeKind, classKind, "namespace", "apiservice", "certificatesigningrequest", "clusteroperator", "machineconfigpool",
}

// scoped drops a namespace that the object cannot have.
func (r objectRef) scoped() objectRef {
	if slices.Contains(clusterScoped, r.kind) {
		r.namespace = ""
	}
	return r
}

func (r objectRef) named() bool { return r.name != "" && !strings.Contains(r.name, ":") }

// String returns "kind/namespace/name" without the parts that are unknown.
func (r objectRef) String() string {
	if !r.named() {
		return r.kind
	}
	return strings.Join(slices.DeleteFunc([]string{r.kind, r.namespace, r.name}, func(s string) bool { return s == "" }), "/")
}

var shortNames = map[string]string{
	"po": podKind, "no": nodeKind, "pvc": claimKind, "pv": volumeKind, "sc": classKind, "quota": quotaKind, "ns": "namespace", "svc": "service",
	"deploy": "deployment", "rs": "replicaset", "sts": "statefulset", "ds": "daemonset", "co": "clusteroperator",
	"csr": "certificatesigningrequest", "hpa": "horizontalpodautoscaler", "cs": "componentstatus",
	"all": "", "ev": "", "event": "", "events": "",
}

// kindName normalises a resource as kubectl accepts or prints it: "po", "Pod", "deployments.apps".
func kindName(resource string) string {
	resource, _, _ = strings.Cut(strings.ToLower(resource), ".")
	if kind, ok := shortNames[resource]; ok {
		return kind
	}
	if strings.HasSuffix(resource, "sses") || strings.HasSuffix(resource, "uses") {
		return strings.TrimSuffix(resource, "es")
	}
	if strings.HasSuffix(resource, "ss") || strings.HasSuffix(resource, "us") {
		return resource
	}
	return strings.TrimSuffix(resource, "s")
}

// A message is an event or a status, from an object, a table or describe output.
// Messages are held until all files are read, because another file may show that
// the object has recovered.
type message struct {
	logline.Line // Text is without the reason
	file         string
	ref          objectRef
	age, span    time.Duration // since an event's last and first occurrence; negative if unknown
	first        time.Time     // of an Event object
	held         bool          // the Event object is in the index
}

// health is how far an object has come, by its status or its events.
type health int

const (
	unknownHealth health = iota
	pending              // a pod without a node, a claim without a volume
	scheduled
	sandboxed // its volumes are mounted and its network is set up
	started
	failed  // for good: its owner has replaced it
	gone    // a later run of the command that listed it does not
	healthy // ready, bound or completed
)

// podEvents says how far a pod has come when it gets an event of each reason.
var podEvents = map[string]health{
	"FailedScheduling": pending, "NotTriggerScaleUp": pending, "TriggeredScaleUp": pending, "FailedScaleUp": pending,
	"Nominated": pending, "Scheduled": scheduled, "FailedMount": scheduled, "FailedAttachVolume": scheduled,
	"FailedCreatePodSandBox": scheduled, "NetworkNotReady": scheduled, "Pulling": sandboxed, "Pulled": sandboxed,
	"Failed": sandboxed, "InspectFailed": sandboxed, "ErrImageNeverPull": sandboxed, "Started": started, "Unhealthy": started,
}

var claimEvents = map[string]health{
	"FailedBinding": pending, "ProvisioningFailed": pending, "ExternalProvisioning": pending, "Provisioning": pending,
	"WaitForFirstConsumer": pending, "WaitForPodScheduled": pending, "VolumeMismatch": pending, "ProvisioningSucceeded": healthy,
}

// stage is how far its object had come at the time of an event.
func (m *message) stage() health {
	switch {
	case m.Format == logline.Event && m.ref.kind == podKind:
		return podEvents[m.Reason]
	case m.Format == logline.Event && m.ref.kind == claimKind:
		return claimEvents[m.Reason]
	}
	return unknownHealth
}

func clipMessage(s string) string { return logline.ClipMessage(redact.Quote(s)) }

func (e *Evidence) addMessage(in *input, m message) {
	if len(e.messages) == maxObjects {
		in.file.note(fmt.Errorf("the evidence holds more than %d events and conditions", maxObjects))
		return
	}
	if m.Format == logline.Event || m.Format == logline.Status {
		m.Text = clipMessage(m.Text)
	}
	m.file, m.ref = in.file.name, m.ref.scoped()
	if m.ref.kind == "cronjob" && m.Reason == "SuccessfulCreate" {
		e.noteJobCreated(&m)
	}
	e.messages = append(e.messages, m)
}

// addState records something abnormal in an object's status. Reports quote it as text.
func (e *Evidence) addState(in *input, ref objectRef, number int, s logline.State, text string) {
	s.Reason, s.Message = clipMessage(s.Reason), clipMessage(s.Message)
	l := logline.Line{Format: logline.Status, Level: logline.Warning, Number: number, Reason: s.Reason, Text: text}
	l.State = &s
	e.addMessage(in, message{Line: l, ref: ref, age: -1, span: -1})
}

// resolveMessages drops the messages that no longer apply, derives pods from those
// that stand alone, and passes them to the error interpreter.
func (e *Evidence) resolveMessages() {
	if e.quoted != nil && !e.bundled && e.since.IsZero() && e.until.IsZero() &&
		!slices.ContainsFunc(e.messages, func(m message) bool { return m.fromScheduler() }) &&
		!slices.ContainsFunc(e.held("v1", "Pod"), func(o *object) bool { return !o.bare }) {
		e.messages = append(e.messages, *e.quoted)
	}
	e.completeRefs()
	for i := range e.messages {
		if m := &e.messages[i]; m.age >= 0 {
			m.At, m.first = e.At.Add(-m.age), e.At.Add(-max(m.age, m.span))
		}
	}
	slices.SortStableFunc(e.messages, func(a, b message) int { return a.At.Compare(b.At) })
	e.settle()
	e.deriveRefusals()
	nodes := e.nodesOfPods()
	judged := e.derivePods()
	awaited := e.awaitedClaims()
	explained := maps.Clone(judged)         // objects whose events say more than their phase
	lasted := map[objectRef]time.Duration{} // any view of an object may tell it
	for _, m := range e.messages {
		if m.Format == logline.Event && m.ref.kind == claimKind || awaited[m.ref] {
			explained[m.ref] = true
		}
		if m.State != nil {
			lasted[m.ref] = max(lasted[m.ref], m.State.Lasted)
		}
	}
	readers, hasEvents := map[string]*logs.Reader{}, map[string]bool{}
	for i, m := range slices.Concat(e.messages, e.repaired) {
		if m.Format == logline.Event && !m.held && m.Repair == "" {
			e.holdEvent(m, i)
		}
		if m.Format == logline.Status && explained[m.ref] && (m.Reason == "Pending" || m.Reason == "ContainerCreating") {
			continue
		}
		if readers[m.file] == nil {
			readers[m.file] = e.newLog(m.file)
		}
		l := m.Line
		switch {
		case m.fromScheduler() && judged[m.ref], m.Reason == "FailedBinding" && awaited[m.ref]:
			continue // scheduler-unschedulable-pods reports it, with what the objects show
		case m.Format == logline.Event && m.Level == logline.Info && m.stage() == unknownHealth && operatorEvent(m.Reason):
			continue // operators announce a recovery by quoting the old error
		case m.Format == logline.Event:
			l.Text, l.Since, l.Aged = strings.TrimPrefix(m.Reason+": "+m.Text, ": "), m.first, m.age >= 0
		case m.Format == logline.Status:
			l.Text = strings.TrimSpace(m.ref.String() + " " + m.Text)
			l.State.Lasted = lasted[m.ref]
			if l.State.Kind = m.ref.kind; m.ref.named() {
				l.State.Namespace, l.State.Name = m.ref.namespace, m.ref.name
			}
		}
		if m.ref.named() && m.ref.kind != "" {
			l.Object, l.Node = m.ref.String(), nodes[m.ref]
		}
		readers[m.file].AddLine(l)
		hasEvents[m.file] = hasEvents[m.file] || m.Format == logline.Event
	}
	for _, file := range slices.Sorted(maps.Keys(readers)) {
		if l := readers[file].Log(); l.Lines > 0 {
			if !hasEvents[file] { // a status alone lets no check of events or logs pass
				l.Emitters, l.Role = nil, ""
			}
			if l.Excerpt = !e.bundled; !l.Period {
				l.Until = e.observed
			}
			e.logs = append(e.logs, l)
		}
	}
	for _, sort := range slices.Sorted(maps.Keys(e.statusFiles)) {
		e.logs = append(e.logs, logs.Log{Name: e.statusFiles[sort], Lines: e.statusCount[sort], Emitters: []string{string(sort)}})
	}
	e.messages, e.repaired = nil, nil
}

// nodesOfPods returns the node of each pod that has not started, by its row or object, or else by the scheduler's latest Event.
func (e *Evidence) nodesOfPods() map[objectRef]string {
	nodes := map[objectRef]string{}
	for _, m := range e.messages {
		if m.Reason != "Scheduled" || m.ref.kind != podKind {
			continue
		}
		if assigned := assignedNode().FindStringSubmatch(m.Text); assigned != nil {
			nodes[m.ref] = clip(assigned[3])
		}
	}
	for _, o := range e.held("v1", "Pod") {
		if o.packed != nil { // it has started
			continue
		}
		if node := o.Object.(*corev1.Pod).Spec.NodeName; node != "" && node != unknownNode {
			nodes[podRef(o)] = node
		}
	}
	return nodes
}

// operatorEvent reports whether an Event has the reason with which OpenShift's operators announce a change of their status.
func operatorEvent(reason string) bool { return strings.HasSuffix(reason, "StatusChanged") }

// sawStatus notes that a status was read, normal or not.
func (e *Evidence) sawStatus(in *input, sort interpret.Emitter) {
	e.statusFiles[sort] = in.file.name
	e.statusCount[sort]++
}

// fromScheduler excludes Karpenter, which uses the same reason.
func (m *message) fromScheduler() bool {
	return m.Reason == "FailedScheduling" && m.Emitter != "karpenter" && !strings.HasPrefix(m.Text, "Failed to schedule pod")
}

func (h *held) ref(o *object) objectRef {
	return objectRef{strings.ToLower(h.kind.Name), o.GetNamespace(), o.GetName()}
}

// completeRefs fills in the namespaces that tables of one namespace leave out, and
// gives nameless events to the only pending pod that has none.
func (e *Evidence) completeRefs() {
	namespaces := map[objectRef]string{} // empty if the name is in several
	learn := func(r objectRef) {
		key := objectRef{kind: r.kind, name: r.name}
		if ns, ok := namespaces[key]; r.namespace != "" && !ok {
			namespaces[key] = r.namespace
		} else if r.namespace != "" && ns != r.namespace {
			namespaces[key] = ""
		}
	}
	complete := func(r objectRef) objectRef {
		r.namespace = cmp.Or(r.namespace, namespaces[r])
		return r
	}
	for r := range e.health {
		learn(r)
	}
	for _, m := range e.messages {
		learn(m.ref)
	}
	var partial []*held
	for _, h := range e.objects {
		if slices.ContainsFunc(h.items, func(o *object) bool { return o.bare }) {
			partial = append(partial, h)
			for _, o := range h.items {
				learn(h.ref(o))
				for _, claim := range claimsOf(o) {
					learn(claim)
				}
			}
		}
	}
	for r, h := range maps.Clone(e.health) {
		if full := complete(r); full != r {
			delete(e.health, r)
			e.health[full] = cmp.Or(e.health[full], h)
		}
	}
	hasEvents := map[objectRef]bool{}
	for i := range e.messages {
		m := &e.messages[i]
		m.ref = complete(m.ref)
		hasEvents[m.ref] = hasEvents[m.ref] || m.Format == logline.Event
	}
	for _, h := range partial {
		all := h.items
		h.items, h.index = nil, map[string]int{}
		for _, o := range all {
			if o.bare {
				o.SetNamespace(complete(h.ref(o)).namespace)
			}
			e.add(h.kind, o) // there are no more than before
		}
	}
	var unexplained []objectRef
	for _, o := range e.held("v1", "Pod") {
		if o.bare && !hasEvents[podRef(o)] && !hasSandbox(o.Object.(*corev1.Pod)) {
			unexplained = append(unexplained, podRef(o))
		}
	}
	if len(unexplained) != 1 {
		return
	}
	nameless := slices.IndexFunc(e.messages, func(m message) bool {
		return m.ref.kind == podKind && !m.ref.named() && m.Level == logline.Warning && m.stage() == e.health[unexplained[0]]
	})
	if nameless >= 0 {
		from := e.messages[nameless].ref
		for i := range e.messages {
			if e.messages[i].ref == from {
				e.messages[i].ref = unexplained[0]
			}
		}
	}
}

// listedNamespaces are those of which the evidence has a list of pods.
func (e *Evidence) listedNamespaces() map[string]bool {
	listed := map[string]bool{}
	for _, o := range e.held("v1", "Pod") {
		listed[o.GetNamespace()] = listed[o.GetNamespace()] || o.listed
	}
	return listed
}

// holdEvent puts an event that was read from text into the index.
func (e *Evidence) holdEvent(m message, serial int) {
	kind := m.ref.kind
	for _, group := range [...]string{"/api/v1/", "/apis/apps/v1/", "/apis/batch/v1/"} {
		if k, ok := objects.ForPath(group + m.ref.kind + "s"); ok {
			kind = k.Name
		}
	}
	ev := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: m.ref.namespace, Name: fmt.Sprintf("%s.%d", m.ref.name, serial)},
		InvolvedObject: corev1.ObjectReference{Kind: kind, Namespace: m.ref.namespace, Name: m.ref.name},
		Type:           corev1.EventTypeNormal, Reason: m.Reason, Message: m.Text, Count: int32(m.Count),
		Source:         corev1.EventSource{Component: m.Emitter},
		FirstTimestamp: metav1.NewTime(m.first), LastTimestamp: metav1.NewTime(cmp.Or(m.At, e.At)),
	}
	if m.Level >= logline.Warning {
		ev.Type = corev1.EventTypeWarning
	}
	k, _ := objects.Of("v1", "Event")
	if err := e.add(k, &object{Object: ev, file: m.file, age: m.age, bare: true}); err != nil {
		e.partly(m.file, err.Error())
	}
}
