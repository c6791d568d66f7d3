package evidence

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

// maxObjects bounds the memory for objects.
const maxObjects = 500_000

// held is the objects of one kind.
type held struct {
	kind  objects.Kind
	items []*object
	index map[string]int // by namespace/name
}

// An object is one of Kubernetes', with what is known of it besides.
type object struct {
	objects.Object
	file string
	age  time.Duration // as a table gave it; negative if none did
	bare bool          // a table or a describe gave it: much of it is missing
	row  bool          // a table gave it, which says less than a describe

	listed bool // a list gave it: what is not in the list was not there
	rank   int  // of the part of the evidence
}

func (o *object) setCreated(t time.Time) { o.SetCreationTimestamp(metav1.NewTime(t)) }

// replaces reports whether a view of an object counts instead of one that was read before it. The one that
// says more does, unless it is from earlier in the evidence or in its file, and a row shows that the node has changed.
func (o *object) replaces(before *object) bool {
	switch {
	case o.bare != before.bare:
		return before.bare && (o.rank >= before.rank || !disagree(o, before))
	case o.row != before.row && (o.rank == before.rank && o.file != before.file || !disagree(o, before)):
		return before.row
	}
	return o.rank >= before.rank
}

// disagree reports whether two views of a node differ in what a row shows.
func disagree(a, b *object) bool {
	state := func(o *object) (ready, cordoned bool) {
		n, ok := o.Object.(*corev1.Node)
		return ok && slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
		}), ok && n.Spec.Unschedulable
	}
	readyA, cordonedA := state(a)
	readyB, cordonedB := state(b)
	return readyA != readyB || cordonedA != cordonedB
}

// complete takes from another view of the object what a table tells and the object leaves out.
func (o *object) complete(other *object) {
	o.age = max(o.age, other.age)
	n, _ := o.Object.(*corev1.Node)
	if from, ok := other.Object.(*corev1.Node); ok && o.bare && len(n.Status.Addresses) == 0 {
		n.Status.Addresses, n.Status.NodeInfo.OSImage = from.Status.Addresses, cmp.Or(n.Status.NodeInfo.OSImage, from.Status.NodeInfo.OSImage)
	}
	p, _ := o.Object.(*corev1.Pod)
	if from, ok := other.Object.(*corev1.Pod); ok && o.bare && other.row && len(p.Status.ContainerStatuses) == 0 {
		p.Status.ContainerStatuses = from.Status.ContainerStatuses
	}
}

// add keeps an object, or the better of two views of it.
func (e *Evidence) add(k objects.Kind, o *object) error {
	key := k.APIVersion + "/" + k.Name
	h := e.objects[key]
	if h == nil {
		h = &held{kind: k, index: map[string]int{}}
		e.objects[key] = h
	}
	name := o.GetNamespace() + "/" + o.GetName()
	if i, ok := h.index[name]; ok {
		if o.replaces(h.items[i]) {
			h.items[i], o = o, h.items[i]
		}
		h.items[i].complete(o)
		return nil
	}
	if len(h.items) == maxObjects {
		return fmt.Errorf("the evidence holds more than %d objects", maxObjects)
	}
	h.index[name] = len(h.items)
	h.items = append(h.items, o)
	return nil
}

func (e *Evidence) held(apiVersion, kind string) []*object {
	if h := e.objects[apiVersion+"/"+kind]; h != nil {
		return h.items
	}
	return nil
}

// readObject keeps an object if it is of a kind that ktriage reads. The kind is
// the object's own or, where it does not say, its list's.
func (e *Evidence) readObject(in *input, raw []byte, apiVersion, kind string) (bool, error) {
	var of metav1.TypeMeta
	if err := json.Unmarshal(raw, &of); err != nil {
		return false, fmt.Errorf("an item is not an object: %w", err)
	}
	if of.Kind != "" {
		apiVersion, kind = of.APIVersion, of.Kind
	}
	if kind == "" {
		apiVersion, kind = kindByShape(raw)
	}
	if kind == "Endpoints" && apiVersion == "v1" {
		return e.readEndpoints(in, raw)
	}
	if strings.HasPrefix(apiVersion, "audit.k8s.io/") {
		return in.file.auditEvent(string(raw), in.doc.Line), nil
	}
	k, ok := objects.Of(apiVersion, kind)
	if hasStatus := e.readStatus(in, raw, kind, ok); !ok {
		return hasStatus, nil
	}
	o := k.New()
	if err := json.Unmarshal(raw, o); err != nil {
		return false, fmt.Errorf("invalid %s: %w", kind, err)
	}
	if o.GetName() == "" {
		return false, fmt.Errorf("a %s has no name", kind)
	}
	if isManifest(kind, o, raw) {
		in.file.note(fmt.Errorf("the %s %s is a manifest without a status; use kubectl get -o yaml", kind, clip(o.GetName())))
		return true, nil
	}
	if e.stored += int64(len(raw)); e.stored > maxStored {
		return false, fmt.Errorf("the objects have over %d bytes", int64(maxStored))
	}
	e.sawTimes(raw)
	objects.Strip(o)
	return true, e.stage(k, &object{Object: o, file: in.name, age: -1, rank: in.rank})
}

// isManifest reports whether an object was never stored by an API server, and is of a
// kind whose missing status would read as a failure.
func isManifest(kind string, o objects.Object, raw []byte) bool {
	if p, ok := o.(*corev1.Pod); ok {
		if role, _ := roleOf(p); role != "" {
			return false // its flags are evidence, and cluster.Instance allows for the missing status
		}
	}
	judgedByStatus := []string{
		"Pod", "Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob", "Service", "APIService",
		"CustomResourceDefinition", "PodDisruptionBudget", "HorizontalPodAutoscaler", "PersistentVolumeClaim",
	}
	if !slices.Contains(judgedByStatus, kind) || o.GetUID() != "" || !o.GetCreationTimestamp().Time.IsZero() {
		return false
	}
	var v struct{ Status map[string]json.RawMessage }
	return json.Unmarshal(raw, &v) == nil && len(v.Status) == 0
}

// kindByShape tells the kind of an object that does not name it, as Go programs
// write the items of a list, by fields that only this kind has.
func kindByShape(raw []byte) (apiVersion, kind string) {
	var v struct {
		Metadata       *struct{}
		InvolvedObject *struct{}
		Reason         *string
		Spec           struct {
			Containers           []struct{}
			HolderIdentity       *string
			LeaseDurationSeconds *int
		}
		Status struct {
			NodeInfo       *struct{}
			RelatedObjects []struct{}
		}
	}
	if json.Unmarshal(raw, &v) != nil || v.Metadata == nil {
		return "", ""
	}
	switch {
	case v.InvolvedObject != nil && v.Reason != nil:
		return "v1", "Event"
	case v.Spec.Containers != nil:
		return "v1", "Pod"
	case v.Status.RelatedObjects != nil:
		return "config.openshift.io/v1", "ClusterOperator"
	case v.Status.NodeInfo != nil:
		return "v1", "Node"
	case v.Spec.HolderIdentity != nil || v.Spec.LeaseDurationSeconds != nil:
		return "coordination.k8s.io/v1", "Lease"
	}
	return "", ""
}

// times are the fields of objects by which it is known when they were read:
// none of them lies in the future.
var times = map[string]bool{
	"creationTimestamp": true, "lastTransitionTime": true, "lastTimestamp": true, "firstTimestamp": true, "eventTime": true, "renewTime": true,
	"acquireTime": true, "startedAt": true, "finishedAt": true, "startTime": true, "lastHeartbeatTime": true, "lastUpdateTime": true,
	"lastProbeTime": true, "time": true, "lastScheduleTime": true, "lastObservedTime": true,
}

// sawTimes takes note of the times in an object.
func (e *Evidence) sawTimes(raw []byte) {
	var v any
	if json.Unmarshal(raw, &v) == nil {
		e.walk("", v)
	}
}

func (e *Evidence) walk(key string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for k, x := range v {
			e.walk(k, x)
		}
	case []any:
		for _, x := range v {
			e.walk(key, x)
		}
	case string:
		if times[key] {
			if at, err := time.Parse(time.RFC3339, v); err == nil {
				e.saw(at)
			}
		}
	}
}

// readEndpoints keeps the Endpoints of the Service kubernetes as the slice that
// mirrors it.
func (e *Evidence) readEndpoints(in *input, raw []byte) (bool, error) {
	//lint:ignore SA1019 old clusters have nothing else
	var ep corev1.Endpoints
	if err := json.Unmarshal(raw, &ep); err != nil {
		return false, fmt.Errorf("an item is not an Endpoints object: %w", err)
	}
	if ep.Namespace != "default" || ep.Name != "kubernetes" {
		return true, nil
	}
	k, _ := objects.Of("discovery.k8s.io/v1", "EndpointSlice")
	for n, s := range ep.Subsets {
		slice := &discoveryv1.EndpointSlice{ObjectMeta: metav1.ObjectMeta{
			Namespace: ep.Namespace, Name: fmt.Sprintf("%s-%d", ep.Name, n), Labels: map[string]string{discoveryv1.LabelServiceName: ep.Name},
		}}
		for _, a := range s.Addresses {
			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{Addresses: []string{a.IP}})
		}
		for _, p := range s.Ports {
			slice.Ports = append(slice.Ports, discoveryv1.EndpointPort{Name: &p.Name, Port: &p.Port})
		}
		if err := e.stage(k, &object{Object: slice, file: in.name, age: -1, rank: in.rank}); err != nil {
			return false, err
		}
	}
	return true, nil
}
