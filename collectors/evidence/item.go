package evidence

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/parse/jsontree"
)

// decode fills a Go value with the fields of an object that facts read, and returns the memory that it takes.
func (e *Evidence) decode(v jsontree.Value, to any) (int, error) {
	size, err := e.decoder.Decode(v, to)
	if errors.Is(err, jsontree.ErrTooLarge) {
		return 0, errOversized
	}
	return size, err
}

// readObject keeps an object if it is of a kind that ktriage reads. The kind is
// the object's own or, where it does not say, its list's.
func (e *Evidence) readObject(in *input, raw []byte, apiVersion, kind string) (bool, error) {
	v, err := e.parser.Parse(raw)
	if err != nil {
		return false, err
	}
	return e.readParsed(in, v, apiVersion, kind)
}

// readParsed is readObject for an object that has been parsed.
func (e *Evidence) readParsed(in *input, v jsontree.Value, apiVersion, kind string) (bool, error) {
	if v.Oversized() {
		return false, errOversized
	}
	var of metav1.TypeMeta
	if _, err := e.decode(v, &of); err != nil {
		return false, fmt.Errorf("an item is not an object: %w", err)
	}
	if of.Kind != "" {
		apiVersion, kind = of.APIVersion, of.Kind
	}
	if kind == "" {
		apiVersion, kind = e.kindByShape(v)
	}
	if kind == "Endpoints" && apiVersion == "v1" {
		return e.readEndpoints(in, v)
	}
	if strings.HasPrefix(apiVersion, "audit.k8s.io/") {
		return in.file.auditEvent(string(v.Raw()), in.doc.Line), nil
	}
	k, ok := objects.Of(apiVersion, kind)
	ok = ok && kind != "ClusterOperator" // readStatus reports its conditions, with their place in the file
	var status anyObject
	if _, err := e.decode(v, &status); errors.Is(err, errOversized) { // fields of another type stay empty
		return false, err
	}
	if hasStatus := e.readStatus(in, &status, kind, ok); !ok {
		return hasStatus, nil
	}
	o := k.New()
	size, err := e.decode(v, o)
	if _, isTime := errors.AsType[*time.ParseError](err); isTime {
		in.file.note(fmt.Errorf("a time of the %s %s is invalid: %s", kind, clip(o.GetName()), clip(err.Error())))
	} else if err != nil {
		return false, fmt.Errorf("invalid %s: %w", kind, err)
	}
	if o.GetName() == "" {
		return false, fmt.Errorf("a %s has no name", kind)
	}
	if isManifest(kind, o, v.Raw()) {
		if j, ok := o.(*batchv1.CronJob); ok {
			e.addActivity(activity.OfCronJob(j))
		}
		in.file.note(fmt.Errorf("the %s %s is a manifest without a status; use kubectl get -o yaml", kind, clip(o.GetName())))
		return true, nil
	}
	if kind == "ConfigMap" {
		if url := "kube:/api/v1/namespaces/" + o.GetNamespace() + "/configmaps/" + o.GetName(); url == stored.ClusterURL || url == stored.KubeletURL {
			e.configMaps[url] = stored.Reduce(url, v.Raw())
		}
	}
	e.sawTimes(v)
	objects.Strip(o)
	kept := &object{Object: o, file: in.name, age: -1, rank: in.rank}
	if packedSize, ok := e.packs.pack(kept); ok {
		size = packedSize
	}
	if e.objectBytes += size; e.objectBytes > maxObjectBytes {
		return false, limitError{fmt.Errorf("the objects take more than %d MiB of memory", maxObjectBytes>>20)}
	}
	return true, e.stage(k, kept)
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
func (e *Evidence) kindByShape(item jsontree.Value) (apiVersion, kind string) {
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
	if _, err := e.decode(item, &v); err != nil || v.Metadata == nil {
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
func (e *Evidence) sawTimes(v jsontree.Value) {
	for key, value := range v.Strings() {
		if len(value) > len(time.DateTime) && value[len(time.DateOnly)] == 'T' && times[string(key)] {
			if at, err := time.Parse(time.RFC3339, string(value)); err == nil {
				e.saw(at)
			}
		}
	}
}

// readEndpoints keeps the Endpoints of the Service kubernetes as the slice that
// mirrors it.
func (e *Evidence) readEndpoints(in *input, v jsontree.Value) (bool, error) {
	var ep corev1.Endpoints
	whole := jsontree.Decoder{Limit: maxObjectSize} // no fact reads this kind
	if _, err := whole.Decode(v, &ep); err != nil {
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
