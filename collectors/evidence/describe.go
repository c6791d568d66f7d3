package evidence

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const describedTime = `(?:\s+(\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d [-+]\d{4}))?`

var (
	// Type, reason, age, source (empty in some releases, "kubelet, node" in old ones), message.
	describedEvent = lazyregexp.New(`^(Normal|Warning)\s+(\S+)\s+` + eventAgeCell + `\s+(?:([a-z][^\s,]*)(?:, \S+)?\s+)?(.+)`)
	// Before Kubernetes 1.8: first seen, last seen, count, source, subobject, type, reason, message.
	describedOldEvent = lazyregexp.New(`^` + ageCell + `\s+` + ageCell + `\s+(\d+)\s+\{?([\w-]+).*?\s(Normal|Warning)\s+(\S+)\s+(.+)`)
	// Type, reason, source and message of a row that has lost its age, or whose message begins on the next line.
	describedBareEvent = lazyregexp.New(`^(Normal|Warning)\s+([A-Z]\w+)\s+([a-z][^\s,]*)(?:\s{2,}(.+))?$`)
	// Type, status, up to two times, reason, message.
	describedCondition = lazyregexp.New(`^([A-Z]\w+)\s+(True|False|Unknown)` + describedTime + describedTime + `(?:\s+(\S+)\s*(.*))?$`)
	describedField     = lazyregexp.New(`^([A-Z][\w .-]{0,40}):(?:\s+(.*))?$|^([a-z][a-z\d-]*):$`)
	assignedNode       = lazyregexp.New(`^Successfully assigned (?:(\S+)/)?(\S+) to (\S+)`)
)

// configSections hold what users configured, which may quote errors that never happened.
var configSections = []string{"Command", "Args", "Environment", "Spec", "Liveness", "Readiness", "Startup"}

// listFields have an item on each line.
var listFields = []string{"Labels", "Annotations", "Taints", "Tolerations", "Node-Selectors", "Allocatable", "Requests"}

// maxItems bounds one such list.
const maxItems = 200

// A description is the parsed output of kubectl describe for one object.
type description struct {
	shown      // the first value of each key
	events     []message
	containers []describedContainer
	quotas     []shown           // a namespace's description has several
	list       func(item string) // takes the next item of the open list; nil if there is none
	listIndent int
	lastName   string
	states     []describedState
	claims     []string
	eventEnd   int // the last line of the last event
	container  string
	open       *string // the message that the next line may continue
	inState    bool    // Reason and Message belong to the last state
	inList     bool    // they belong to a condition that is printed field by field
	next       describedStatus
}

type describedStatus struct {
	condition
	number           int
	heartbeat, since time.Time
}

type describedContainer struct {
	init bool
	shown
}

type describedState struct {
	containerState
	number    int
	container string
}

// readDescribe reads kubectl describe of any kind, whole or in part. It does not
// rely on indentation, which pastes often lose.
func (e *Evidence) readDescribe(in *input, text string) error {
	d := &description{shown: shown{fields: map[string]string{}, lists: map[string][]string{}}}
	skipBelow := -1
	for n, line := range lines(text) {
		body := strings.TrimSpace(line)
		if body == "" {
			continue
		}
		indent := strings.Index(line, body)
		if body == "====" { // a ConfigMap's data follows
			break
		}
		if d.continueList(indent, body) || skipBelow >= 0 && indent > skipBelow {
			continue
		}
		skipBelow = -1
		if d.startList(indent, body) {
			d.open = nil
		} else if key, _, _ := strings.Cut(body, ":"); slices.Contains(configSections, key) {
			skipBelow, d.open = indent, nil
		} else if !d.readLine(in.doc.Line+n, body) {
			in.search(n, body)
		}
	}
	d.endCondition()
	ref := d.subject(in)
	for _, m := range d.events {
		m.ref = ref
		e.addMessage(in, m)
	}
	for _, c := range d.conditions {
		e.addCondition(in, ref, c.number, c.condition)
	}
	for _, s := range d.states {
		e.addContainerState(in, ref, s.number, s.container, s.containerState)
	}
	switch ref.kind {
	case podKind:
		return e.addDescribedPod(in, ref, d)
	case nodeKind:
		return e.addDescribedNode(in, ref, d)
	case claimKind:
		if user := cmp.Or(d.fields["USED BY"], d.fields["MOUNTED BY"], "<none>"); user != "<none>" {
			e.claimUsers[ref] = []string{user}
		}
		if d.fields["STATUS"] == "Bound" {
			e.health[ref] = healthy
		}
	}
	for _, q := range d.quotas {
		of := objectRef{quotaKind, cmp.Or(d.fields["NAMESPACE"], d.fields["NAME"]), q.get("NAME")}
		if err := e.addShown(in, of, q, object{age: -1}); err != nil {
			return err
		}
	}
	if d.fields["API VERSION"] != "" { // a custom resource, whatever its kind is called
		return nil
	}
	return e.addShown(in, ref, d.shown, object{age: -1})
}

// startList reports whether a line opens a list. Only the first of each name is the
// object's own: a workload's template has labels too.
func (d *description) startList(indent int, line string) bool {
	key, first, _ := strings.Cut(line, ":")
	lists, name := d.lists, strings.ToUpper(key)
	switch _, again := lists[name]; {
	case strings.HasPrefix(line, "Resource") && slices.Equal(strings.Fields(line), []string{"Resource", "Used", "Hard"}) && len(d.quotas) < maxItems:
		lists, name = map[string][]string{}, "RESOURCE"
		d.quotas = append(d.quotas, shown{fields: map[string]string{"NAME": d.lastName}, lists: lists})
	case !slices.Contains(listFields, key):
		return false
	case key == "Requests" && len(d.containers) < maxItems:
		_, regular := d.fields["CONTAINERS"]
		_, init := d.fields["INIT CONTAINERS"]
		lists = map[string][]string{}
		d.containers = append(d.containers, describedContainer{init && !regular, shown{lists: lists}})
	case again:
		lists = map[string][]string{}
	}
	lists[name], d.listIndent = nil, indent
	d.list = func(item string) {
		if item != "" && item != "<none>" && len(lists[name]) < maxItems {
			lists[name] = append(lists[name], clip(item))
		}
	}
	d.list(strings.TrimSpace(first))
	return true
}

// continueList reports whether a line is an item of the open list. Without
// indentation, an item is short and does not look like a field.
func (d *description) continueList(indent int, line string) bool {
	if d.list != nil && indent <= d.listIndent && (len(strings.Fields(line)) > 4 || strings.HasPrefix(line, "Resource ") ||
		describedField().MatchString(line) || describedCondition().MatchString(line)) {
		d.list = nil
	}
	if d.list != nil {
		d.list(line)
	}
	return d.list != nil
}

// matchEvent returns the groups of describedEvent, also for a row of the old layout.
func matchEvent(line string) []string {
	if m := describedOldEvent().FindStringSubmatch(line); m != nil {
		return []string{line, m[5], m[6], m[2], m[3], m[1], m[4], m[7]}
	}
	if m := describedBareEvent().FindStringSubmatch(line); m != nil {
		return []string{line, m[1], m[2], "", "", "", m[3], m[4]}
	}
	return describedEvent().FindStringSubmatch(line)
}

// continueWith appends the next line to a warning that was wrapped or has several
// lines, and reports whether it did.
func (m *message) continueWith(line string) bool {
	open := !strings.HasSuffix(m.Text, ".") && (!m.fromScheduler() || line[0] < 'A' || line[0] > 'Z' || strings.HasPrefix(line, "Insufficient"))
	if open = open && m.Level == logline.Warning; open {
		m.Text = clipMessage(strings.TrimSpace(m.Text + " " + line))
	}
	return open
}

// readLine reports whether it used the line.
func (d *description) readLine(number int, line string) bool {
	if m := matchEvent(line); m != nil {
		d.eventEnd = number
		ev := textEvent(number, m[1], m[2], m[3:6], m[7])
		ev.Emitter, ev.span = clip(m[6]), max(ev.age, ev.span) // without a count, it occurred once
		d.events, d.open, d.inState, d.inList = append(d.events, ev), nil, false, false
		return true
	}
	if m := describedCondition().FindStringSubmatch(line); m != nil {
		c := describedStatus{number: number, condition: condition{Type: m[1], Status: m[2], Reason: m[5], Message: m[6]}}
		c.heartbeat, _ = time.Parse(time.RFC1123Z, m[3])
		c.since, _ = time.Parse(time.RFC1123Z, m[4])
		d.conditions, d.open, d.inList = append(d.conditions, c), nil, false
		return true
	}
	if n := len(d.events); n > 0 && number == d.eventEnd+1 && d.events[n-1].continueWith(line) {
		d.eventEnd = number
		return true
	}
	m := describedField().FindStringSubmatch(line)
	switch {
	case d.open != nil && len(*d.open) < 8<<10 && (m == nil || m[1] == "Error"):
		*d.open += "\n" + line
		return true
	case m == nil:
		return false
	case m[3] != "":
		d.container, d.open = m[3], nil
		return true
	}
	d.open = nil
	return d.readField(number, m[1], m[2]) || strings.Count(m[2], " ") < 2 && m[1] != "Error"
}

func (d *description) readField(number int, key, value string) bool {
	if _, ok := d.fields[strings.ToUpper(key)]; !ok && !d.inList {
		d.fields[strings.ToUpper(key)] = clip(value)
	}
	if key == "Name" {
		d.lastName = value
	}
	switch {
	case key == "Conditions":
		d.inList, d.inState = true, false
	case key == "ClaimName":
		d.claims = append(d.claims, clip(value))
	case d.inList:
		return d.readConditionField(number, key, value)
	case key == "State" || key == "Last State" || key == "Status" && value == "Failed":
		d.states, d.inState = append(d.states, describedState{number: number, container: d.container}), true
	case !d.inState:
		return false
	case key == "Reason":
		s := &d.states[len(d.states)-1]
		s.Reason, s.number = value, number
	case key == "Exit Code":
		d.states[len(d.states)-1].ExitCode, _ = strconv.Atoi(value)
	case key == "Message":
		s := &d.states[len(d.states)-1]
		s.Message, s.number, d.open = value, number, &s.Message
	case key == "Ready" && value == "True": // it has recovered from its last state, unless that will recur
		d.inState = false
		d.states = slices.DeleteFunc(d.states, func(s describedState) bool { return s.container == d.container && s.Reason != "OOMKilled" })
	default:
		return false
	}
	return true
}

// readConditionField reads conditions as describe prints those of a custom
// resource: one field per line in alphabetical order, so Type comes last.
func (d *description) readConditionField(number int, key, value string) bool {
	switch key {
	case "Message":
		d.next.Message, d.next.number, d.open = value, number, &d.next.Message
	case "Reason":
		d.next.Reason = value
	case "Status":
		d.next.Status = value
	case "Type":
		d.next.Type, d.next.number = value, cmp.Or(d.next.number, number)
		d.endCondition()
	default:
		if d.next.Message == "" || d.next.Reason != "" || d.next.Status != "" || key == "Observed Generation" {
			return false
		}
		// OpenShift joins several "Controller: error" lines into one message.
		d.next.Message, d.open = clipMessage(d.next.Message+" "+key+": "+value), &d.next.Message
	}
	return true
}

func (d *description) endCondition() {
	if d.next.Type != "" {
		d.conditions = append(d.conditions, d.next)
	}
	d.next = describedStatus{}
}

// kindsByField identifies a description by a field that only its kind has.
var kindsByField = []struct{ field, kind string }{
	{"Kubelet Version", nodeKind}, {"Unschedulable", nodeKind}, {"Reclaim Policy", volumeKind}, {"IsDefaultClass", classKind},
	{"StrategyType", "deployment"}, {"NewReplicaSet", "deployment"}, {"Desired Number of Nodes Scheduled", "daemonset"},
	{"Update Strategy", "statefulset"}, {"Schedule", "cronjob"}, {"Parallelism", "job"}, {"Pods Status", "replicaset"},
	{"Node", podKind}, {"QoS Class", podKind}, {"Restart Count", podKind}, {"Last State", podKind},
	{"Used By", claimKind}, {"Mounted By", claimKind}, {"Min replicas", "horizontalpodautoscaler"},
}

func (d *description) kind() string {
	for _, k := range kindsByField {
		if _, ok := d.fields[strings.ToUpper(k.field)]; ok && d.fields["API VERSION"] == "" {
			return k.kind
		}
	}
	if kind := d.fields["KIND"]; kind != "" {
		return strings.ToLower(kind)
	}
	for _, c := range d.conditions {
		if !c.since.IsZero() && (c.Type == "Ready" || strings.HasSuffix(c.Type, "Pressure")) {
			return nodeKind
		} else if c.Type == "PodScheduled" {
			return podKind
		}
	}
	for _, m := range d.events {
		if claimEvents[m.Reason] != unknownHealth {
			return claimKind
		} else if podEvents[m.Reason] != unknownHealth && (m.Reason != "Failed" || m.Emitter == "kubelet") {
			return podKind
		}
	}
	return ""
}

func (d *description) subject(in *input) objectRef {
	ref := in.subject(d.kind())
	ref.name, ref.namespace = cmp.Or(d.fields["NAME"], ref.name), cmp.Or(d.fields["NAMESPACE"], ref.namespace)
	for _, ev := range d.events {
		if m := assignedNode().FindStringSubmatch(clip(ev.Text)); m != nil {
			ref.namespace, ref.name, d.fields["NODE"] = cmp.Or(m[1], ref.namespace), m[2], m[3]
		}
	}
	return ref.scoped()
}

func (e *Evidence) addDescribedPod(in *input, ref objectRef, d *description) error {
	p := pendingPod(ref)
	d.meta(p, ref)
	p.Spec.NodeSelector, p.Spec.Tolerations, p.Status.NominatedNodeName = d.labels("NODE-SELECTORS"), d.tolerations(), d.get("NOMINATEDNODENAME")
	for _, c := range d.containers {
		to := &p.Spec.Containers
		if c.init {
			to = &p.Spec.InitContainers
		}
		*to = append(*to, corev1.Container{Resources: corev1.ResourceRequirements{Requests: quantities(c.lists["REQUESTS"])}})
	}
	if node, _, _ := strings.Cut(d.fields["NODE"], "/"); node != "<none>" {
		p.Spec.NodeName = node
	}
	ready := slices.ContainsFunc(d.conditions, func(c describedStatus) bool { return c.Type == "Ready" && c.Status == "True" })
	e.restarts[ref], _ = strconv.Atoi(d.fields["RESTART COUNT"])
	h := podHealth(d.fields["STATUS"], p.Spec.NodeName != "", ready)
	if h == unknownHealth {
		return nil
	}
	e.sawStatus(in, interpret.Statuses)
	if e.health[ref] = h; h >= started {
		return nil
	}
	for _, claim := range d.claims {
		mountClaim(p, claim)
	}
	for _, s := range slices.Backward(d.states) {
		if slices.Contains(waitingStatuses, s.Reason) || len(p.Status.ContainerStatuses) == 0 {
			setWaiting(p, s.Reason)
		}
	}
	tried := slices.ContainsFunc(d.conditions, func(c describedStatus) bool { return c.Type == "PodScheduled" })
	switch {
	case h != pending:
	case tried:
		p.Status.Conditions = []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "its FailedScheduling events, which say why, are not in the input",
		}}
	case d.fields["EVENTS"] == "<none>":
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionUnknown}}
	}
	_, constraints := d.lists["NODE-SELECTORS"] // a part of a description may say no more than a row
	return e.addPartialPod(&object{Object: p, file: in.name, age: -1, row: !constraints, rank: in.rank})
}

func (e *Evidence) addDescribedNode(in *input, ref objectRef, d *description) error {
	hasReadiness := slices.ContainsFunc(d.conditions, func(c describedStatus) bool { return c.Type == "Ready" })
	if !hasReadiness && (!ref.named() || len(d.taints()) == 0) {
		return nil
	}
	if !ref.named() {
		if len(e.held("v1", "Node")) > 0 { // it is probably one of those
			return nil
		}
		ref.name = unknownNode
	}
	n := newNode(ref.name, d.fields["ROLES"], d.shown)
	n.Spec.Taints, n.Status.Allocatable = d.taints(), quantities(d.lists["ALLOCATABLE"])
	if address := d.get("INTERNALIP"); address != "" {
		n.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: address}}
	}
	n.Spec.Unschedulable, n.Status.NodeInfo.KubeletVersion = d.fields["UNSCHEDULABLE"] == "true", d.fields["KUBELET VERSION"]
	for _, c := range d.conditions {
		e.saw(c.heartbeat)
		e.saw(c.since)
		n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{
			Type: corev1.NodeConditionType(c.Type), Status: corev1.ConditionStatus(c.Status), Reason: c.Reason, Message: clip(c.Message),
			LastHeartbeatTime: metav1.NewTime(c.heartbeat), LastTransitionTime: metav1.NewTime(c.since),
		})
	}
	e.allDescribed = e.allDescribed || in.describesAllNodes()
	k, _ := objects.Of("v1", "Node")
	return e.add(k, &object{Object: n, file: in.name, age: -1, bare: true, rank: in.rank})
}
