package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// unknownNode stands for the node of a pod that has one, where the evidence does not name it.
const unknownNode = "NODE"

func podRef(o objects.Object) objectRef { return objectRef{podKind, o.GetNamespace(), o.GetName()} }

func pendingPod(ref objectRef) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: ref.namespace, Name: ref.name},
		Status:     corev1.PodStatus{Phase: corev1.PodPending},
	}
}

// addPartialPod keeps a pending pod that is known only from text.
func (e *Evidence) addPartialPod(o *object) error {
	k, _ := objects.Of("v1", "Pod")
	o.bare = true
	return e.add(k, o)
}

func setWaiting(p *corev1.Pod, reason string) {
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}},
	}}
}

// hasSandbox reports whether a pod waits for something that comes after its volumes and its network.
func hasSandbox(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.State.Waiting != nil && c.State.Waiting.Reason != "ContainerCreating" && slices.Contains(waitingStatuses, c.State.Waiting.Reason)
	})
}

func mountClaim(p *corev1.Pod, claim string) {
	p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: claim, VolumeSource: corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
	}})
}

var schedulerMessage = lazyregexp.New(`\b0/\d+ nodes are available: (?: "[^"]*"|[^"])*`)

// quotedSchedulerMessage makes an event of a line that quotes why a pod is
// unschedulable. It returns nil if the line does not.
func quotedSchedulerMessage(file string, l logline.Line) *message {
	if l.Text = clipMessage(strings.TrimRight(schedulerMessage().FindString(l.Plain()), "\"'`,")); l.Text == "" {
		return nil
	}
	l = logline.Line{Text: l.Text, Number: l.Number}
	l.Format, l.Level, l.Reason = logline.Event, logline.Warning, "FailedScheduling"
	return &message{Line: l, file: file, ref: objectRef{kind: podKind, name: placeName(file, l.Number)}, age: -1, span: -1}
}

// derivePods completes the pods that are known only from text with their events,
// and adds those that are known only from events. It returns the pods without a node
// of which it is known whether the scheduler has tried them.
func (e *Evidence) derivePods() map[objectRef]bool {
	blocked := map[objectRef]*message{} // the latest event that keeps each pod from starting
	first := map[objectRef]*message{}   // the one of those that began first
	claims := map[objectRef]bool{}      // that are pending
	listed := e.listedNamespaces()
	until := map[string]time.Time{} // the last event of each file
	for _, m := range e.messages {
		until[m.file] = m.At
	}
	for i := range e.messages {
		m := &e.messages[i]
		switch stage := m.stage(); {
		case m.ref.kind == claimKind && stage == pending:
			claims[m.ref] = true
		case m.ref.kind != podKind || m.Level < logline.Warning:
		case stage == scheduled || stage == sandboxed || stage == pending && m.fromScheduler():
			current := !e.bundled && (m.At.IsZero() || until[m.file].Sub(m.At) <= maxApart)
			if current && e.health[m.ref] == unknownHealth && !listed[m.ref.namespace] {
				if err := e.addPartialPod(&object{Object: pendingPod(m.ref), file: m.file, age: -1, row: true}); err != nil {
					e.partly(m.file, err.Error())
				}
			}
			blocked[m.ref] = m
			if f := first[m.ref]; f == nil || m.first.Before(f.first) {
				first[m.ref] = m
			}
		}
	}
	h := e.objects["v1/Pod"]
	if h == nil {
		return map[objectRef]bool{}
	}
	judged := map[objectRef]bool{}
	h.items = slices.DeleteFunc(h.items, func(o *object) bool {
		if o.packed != nil { // it has started
			return false
		}
		p, m := o.Object.(*corev1.Pod), blocked[podRef(o)]
		if o.bare && e.health[podRef(o)] >= started {
			return true
		}
		if o.bare {
			e.completePod(o, m, first[podRef(o)])
		}
		if o.bare && m != nil && len(p.Spec.Volumes) == 0 && strings.Contains(m.Text, "PersistentVolumeClaim") {
			e.linkClaims(p, claims)
		}
		judged[podRef(o)] = slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodScheduled && c.Status != corev1.ConditionTrue
		})
		return false
	})
	if len(h.items) == 0 {
		delete(e.objects, "v1/Pod")
	}
	return judged
}

// completePod gives a partial pod the status that its latest event implies.
func (e *Evidence) completePod(o *object, m, first *message) {
	p := o.Object.(*corev1.Pod)
	if m != nil && !first.first.IsZero() {
		// LAST SEEN alone does not tell when an event began.
		if o.age < 0 && first.span < 0 && !(first.held && e.clocked()) {
			objects.SetUndated(p)
		}
		o.age = max(o.age, e.At.Sub(first.first))
	}
	switch {
	case m != nil && m.stage() == pending:
		p.Status.Conditions = []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: m.Text,
		}}
		if m.held {
			p.Status.Conditions[0].LastTransitionTime = metav1.NewTime(m.first)
		}
	case m != nil || len(p.Status.ContainerStatuses) > 0:
		p.Spec.NodeName = cmp.Or(p.Spec.NodeName, unknownNode)
		p.Status.StartTime, p.Status.Conditions = &metav1.Time{Time: e.At.Add(-max(0, o.age))}, nil
	}
}

// claimsOf returns the claims that an object mounts, if it is a pod.
func claimsOf(o *object) (out []objectRef) {
	if p, ok := o.Object.(*corev1.Pod); ok {
		for _, v := range p.Spec.Volumes {
			if c := v.PersistentVolumeClaim; c != nil {
				out = append(out, objectRef{claimKind, p.Namespace, c.ClaimName})
			}
		}
	}
	return out
}

// awaitedClaims are the claims for which an unschedulable pod waits, if the evidence has them and volumes to compare them with.
func (e *Evidence) awaitedClaims() map[objectRef]bool {
	out, claims := map[objectRef]bool{}, e.objects["v1/PersistentVolumeClaim"]
	if claims == nil || len(e.held("v1", "PersistentVolume")) == 0 {
		return nil
	}
	for _, o := range e.held("v1", "Pod") {
		p, ok := o.Object.(*corev1.Pod)
		if !ok || !slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return strings.Contains(c.Message, "PersistentVolumeClaim") }) {
			continue
		}
		for _, claim := range claimsOf(o) {
			_, out[claim] = claims.index[claim.namespace+"/"+claim.name]
		}
	}
	return out
}

// linkClaims mounts the pending claims that name the pod as their user or, failing
// that, the only pending claim that can be the pod's.
func (e *Evidence) linkClaims(p *corev1.Pod, claims map[objectRef]bool) {
	const most = 500 // it takes time for each pod
	if len(claims) > most {
		return
	}
	var possible []objectRef
	for _, c := range slices.SortedFunc(maps.Keys(claims), func(a, b objectRef) int { return cmp.Compare(a.name, b.name) }) {
		switch users := e.claimUsers[c]; {
		case p.Namespace != "" && c.namespace != p.Namespace:
		case slices.Contains(users, p.Name) || strings.HasSuffix(c.name, "-"+p.Name): // as a StatefulSet names them
			mountClaim(p, c.name)
		case len(users) == 0 || !podRef(p).named():
			possible = append(possible, c)
		}
	}
	if len(p.Spec.Volumes) == 0 && len(possible) == 1 {
		mountClaim(p, possible[0].name)
	}
}
