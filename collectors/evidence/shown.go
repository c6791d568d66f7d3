package evidence

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// shown is what a row or a description shows of an object. kubectl names columns and
// fields alike, so both are kept under the name in capitals. The formats are those
// of k8s.io/kubectl/pkg/describe and k8s.io/kubernetes/pkg/printers/internalversion.
type shown struct {
	fields     map[string]string
	lists      map[string][]string // of a description, the fields that have a line per item
	conditions []describedStatus
}

// get returns a field, or "" if it is not shown or has no value.
func (s shown) get(name string) string {
	if v := s.fields[name]; !strings.HasPrefix(v, "<") {
		return clip(v)
	}
	return ""
}

// build makes an object of a kind other than Pod and Node. It returns nil if too little is shown.
func (s shown) build(kind string) (objects.Kind, objects.Object) {
	var o objects.Object
	path := "/apis/apps/v1/" + kind + "s"
	switch kind {
	case claimKind:
		path, o = "/api/v1/persistentvolumeclaims", s.claim()
	case volumeKind:
		path, o = "/api/v1/persistentvolumes", s.volume()
	case classKind:
		path, o = "/apis/storage.k8s.io/v1/storageclasses", s.class()
	case quotaKind:
		path, o = "/api/v1/resourcequotas", s.quota()
	case "job":
		path, o = "/apis/batch/v1/jobs", s.job()
	case "replicaset", "deployment", "statefulset", "daemonset":
		o = s.workload(kind)
	}
	k, _ := objects.ForPath(path)
	return k, o
}

// addShown keeps the object of a row or a description, if it is of a kind that checks judge.
func (e *Evidence) addShown(in *input, ref objectRef, s shown, o object) error {
	if ref.kind == "cronjob" && ref.named() {
		e.noteSchedule(ref, s)
	}
	var k objects.Kind
	if k, o.Object = s.build(ref.kind); o.Object == nil || !ref.named() {
		return nil
	}
	s.meta(o.Object, ref)
	o.file, o.rank, o.bare = in.name, in.rank, true
	return e.add(k, &o)
}

// meta sets the metadata. Of the annotations, which may be confidential, it keeps those by which volumes are bound.
func (s shown) meta(o objects.Object, ref objectRef) {
	o.SetNamespace(ref.namespace)
	o.SetName(ref.name)
	o.SetLabels(s.labels("LABELS"))
	for _, line := range s.lists["ANNOTATIONS"] {
		if m := volumeAnnotation().FindStringSubmatch(line); m != nil {
			if o.GetAnnotations() == nil {
				o.SetAnnotations(map[string]string{})
			}
			o.GetAnnotations()[m[1]] = m[2]
		}
	}
	if t, err := time.Parse(time.RFC1123Z, s.get("CREATIONTIMESTAMP")); err == nil {
		o.SetCreationTimestamp(metav1.NewTime(t))
	}
	if strings.HasPrefix(s.get("STATUS"), "Terminating") {
		o.SetDeletionTimestamp(&metav1.Time{Time: time.Unix(1, 0)}) // when is not shown
	}
	if kind, name, ok := strings.Cut(s.get("CONTROLLED BY"), "/"); ok {
		o.SetOwnerReferences([]metav1.OwnerReference{{Kind: kind, Name: name, Controller: new(true)}})
	}
}

var volumeAnnotation = lazyregexp.New(`^((?:pv|volume|volume\.beta)\.kubernetes\.io/[\w-]+)(?:: |=)(\S+)$`)

// labels reads key=value pairs. It returns nil if the field is not shown.
func (s shown) labels(name string) map[string]string {
	items, ok := s.lists[name]
	if cell, isCell := s.fields[name]; !ok && !isCell {
		return nil
	} else if !ok {
		items = strings.Split(cell, ",")
	}
	out := map[string]string{}
	for _, item := range items {
		if key, value, ok := strings.Cut(item, "="); ok {
			out[key] = value
		}
	}
	return out
}

// quantities reads lines of "name: quantity".
func quantities(lines []string) (out corev1.ResourceList) {
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ":")
		out = withQuantity(out, name, value)
	}
	return out
}

// plainQuantity excludes exponents: parsing 1e999999999 takes minutes.
var plainQuantity = lazyregexp.New(`^[\d.]{1,20}[a-zA-Z]{0,2}$`)

func withQuantity(to corev1.ResourceList, name, value string) corev1.ResourceList {
	if value = strings.TrimSpace(value); !plainQuantity().MatchString(value) {
		return to
	}
	q, err := resource.ParseQuantity(value)
	if err != nil {
		return to
	}
	if to == nil {
		to = corev1.ResourceList{}
	}
	to[corev1.ResourceName(clip(name))] = q
	return to
}

// taint reads "key=value:Effect", which is also how a toleration begins.
func taint(text string) corev1.Taint {
	text, effect, _ := strings.Cut(text, ":")
	key, value, _ := strings.Cut(text, "=")
	return corev1.Taint{Key: key, Value: value, Effect: corev1.TaintEffect(effect)}
}

func (s shown) taints() []corev1.Taint {
	lines, ok := s.lists["TAINTS"]
	if !ok {
		return nil
	}
	out := []corev1.Taint{}
	for _, line := range lines {
		out = append(out, taint(line))
	}
	return out
}

// tolerations reads lines such as "key=value:NoExecute for 300s" and ":NoSchedule op=Exists".
func (s shown) tolerations() (out []corev1.Toleration) {
	for _, line := range s.lists["TOLERATIONS"] {
		first, _, _ := strings.Cut(line, " ")
		t := taint(strings.TrimPrefix(first, "op=Exists"))
		x := corev1.Toleration{Key: t.Key, Value: t.Value, Effect: t.Effect}
		if t.Key == "" || strings.Contains(line, "op=Exists") {
			x.Operator = corev1.TolerationOpExists
		}
		out = append(out, x)
	}
	return out
}

var accessModes = map[string]corev1.PersistentVolumeAccessMode{
	"RWO": corev1.ReadWriteOnce, "ROX": corev1.ReadOnlyMany, "RWX": corev1.ReadWriteMany, "RWOP": corev1.ReadWriteOncePod,
}

func (s shown) volumeMode() *corev1.PersistentVolumeMode {
	if mode := s.get("VOLUMEMODE"); mode != "" {
		return new(corev1.PersistentVolumeMode(mode))
	}
	return nil
}

// claim leaves out capacity and access modes: kubectl shows those of the bound volume, never what the claim requests.
func (s shown) claim() objects.Object {
	if _, ok := s.fields["STORAGECLASS"]; !ok || s.get("STATUS") == "" {
		return nil
	}
	c := &corev1.PersistentVolumeClaim{}
	c.Spec.VolumeName, c.Spec.VolumeMode, c.Status.Phase = s.get("VOLUME"), s.volumeMode(), corev1.PersistentVolumeClaimPhase(s.get("STATUS"))
	if class := s.get("STORAGECLASS"); class != "" {
		c.Spec.StorageClassName = &class
	}
	return c
}

func (s shown) volume() objects.Object {
	v := &corev1.PersistentVolume{}
	v.Spec.Capacity = withQuantity(nil, string(corev1.ResourceStorage), s.get("CAPACITY"))
	if _, ok := s.fields["STORAGECLASS"]; !ok || v.Spec.Capacity == nil {
		return nil
	}
	v.Spec.StorageClassName, v.Spec.VolumeMode, v.Status.Phase = s.get("STORAGECLASS"), s.volumeMode(), corev1.PersistentVolumePhase(s.get("STATUS"))
	for short := range strings.SplitSeq(cmp.Or(s.get("ACCESS MODES"), s.get("ACCESSMODES")), ",") {
		if mode, ok := accessModes[short]; ok {
			v.Spec.AccessModes = append(v.Spec.AccessModes, mode)
		}
	}
	if namespace, name, ok := strings.Cut(s.get("CLAIM"), "/"); ok {
		v.Spec.ClaimRef = &corev1.ObjectReference{Namespace: namespace, Name: name}
	}
	return v
}

func (s shown) class() objects.Object {
	c := &storagev1.StorageClass{Provisioner: s.get("PROVISIONER")}
	if mode := s.get("VOLUMEBINDINGMODE"); mode != "" {
		c.VolumeBindingMode = new(storagev1.VolumeBindingMode(mode))
	}
	return c
}

// quotaUsage matches "pods: 3/10" of a row, and "pods  3  10" of a description.
var quotaUsage = lazyregexp.New(`([a-z][\w./-]*):?\s+(\d[\w.]*)(?:/|\s+)(\d[\w.]*)`)

func (s shown) quota() objects.Object {
	q := &corev1.ResourceQuota{}
	for _, text := range append([]string{s.fields["REQUEST"], s.fields["LIMIT"]}, s.lists["RESOURCE"]...) {
		for _, m := range quotaUsage().FindAllStringSubmatch(text, maxItems) {
			q.Status.Used, q.Status.Hard = withQuantity(q.Status.Used, m[1], m[2]), withQuantity(q.Status.Hard, m[1], m[3])
		}
	}
	if q.Spec.Hard = q.Status.Hard; q.Spec.Hard == nil {
		return nil
	}
	return q
}

// count reads a field that is a number or, given a label, the number before it, as in "1 current / 3 desired".
func (s shown) count(name, label string) (int32, bool) {
	words := append(strings.Fields(s.get(name)), "")
	for i, word := range words[:len(words)-1] {
		if n, err := strconv.ParseInt(word, 10, 32); err == nil && words[i+1] == label {
			return int32(n), true
		}
	}
	return 0, false
}

func (s shown) workload(kind string) objects.Object {
	wanted, have := [2]string{"REPLICAS", "desired"}, [2]string{"REPLICAS", "total"}
	switch {
	case kind == "replicaset" && s.get("DESIRED") != "":
		wanted, have = [2]string{"DESIRED"}, [2]string{"CURRENT"}
	case kind == "replicaset":
		have[1] = "current"
	case kind == "daemonset":
		wanted, have = [2]string{"DESIRED NUMBER OF NODES SCHEDULED"}, [2]string{"CURRENT NUMBER OF NODES SCHEDULED"}
	}
	desired, ok := s.count(wanted[0], wanted[1])
	current, known := s.count(have[0], have[1])
	switch {
	case !ok || !known:
		return nil
	case kind == "daemonset":
		return &appsv1.DaemonSet{Status: appsv1.DaemonSetStatus{DesiredNumberScheduled: desired, CurrentNumberScheduled: current}}
	case kind == "statefulset":
		return &appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Replicas: &desired}, Status: appsv1.StatefulSetStatus{Replicas: current}}
	case kind == "deployment" && len(s.conditions) == 0:
		return nil
	case kind == "deployment":
		d := &appsv1.Deployment{Spec: appsv1.DeploymentSpec{Replicas: &desired}, Status: appsv1.DeploymentStatus{Replicas: current}}
		for _, c := range s.conditions {
			d.Status.Conditions = append(d.Status.Conditions, appsv1.DeploymentCondition{
				Type: appsv1.DeploymentConditionType(c.Type), Status: corev1.ConditionStatus(c.Status), Reason: c.Reason,
				Message: fmt.Sprintf("%s=%s %s", c.Type, c.Status, c.Reason),
			})
		}
		return d
	}
	r := &appsv1.ReplicaSet{Spec: appsv1.ReplicaSetSpec{Replicas: &desired}, Status: appsv1.ReplicaSetStatus{Replicas: current}}
	for _, c := range s.conditions {
		r.Status.Conditions = append(r.Status.Conditions, appsv1.ReplicaSetCondition{
			Type: appsv1.ReplicaSetConditionType(c.Type), Status: corev1.ConditionStatus(c.Status), Reason: c.Reason,
			Message: "its FailedCreate events, which say why, are not in the input",
		})
	}
	return r
}

func (s shown) job() objects.Object {
	j := &batchv1.Job{}
	parallelism, ok := s.count("PARALLELISM", "")
	if !ok || s.get("PODS STATUSES") == "" {
		return nil
	}
	j.Spec.Parallelism, j.Spec.Suspend = &parallelism, new(s.get("SUSPEND") == "true")
	if n, ok := s.count("COMPLETIONS", ""); ok {
		j.Spec.Completions = &n
	}
	if j.Status.Active, ok = s.count("PODS STATUSES", "Active"); !ok {
		j.Status.Active, _ = s.count("PODS STATUSES", "Running") // before 1.23
	}
	j.Status.Succeeded, _ = s.count("PODS STATUSES", "Succeeded")
	return j
}

// deriveRefusals gives each ReplicaSet that is known only from text the ReplicaFailure
// condition that its FailedCreate events imply. A description omits its message and time.
func (e *Evidence) deriveRefusals() {
	refused := map[objectRef]appsv1.ReplicaSetCondition{}
	for _, m := range e.messages {
		if m.ref.kind != "replicaset" || m.Reason != "FailedCreate" || m.State != nil {
			continue
		}
		since := cmp.Or(m.first, e.At)
		if c, ok := refused[m.ref]; ok && c.LastTransitionTime.Time.Before(since) {
			since = c.LastTransitionTime.Time
		}
		refused[m.ref] = appsv1.ReplicaSetCondition{
			Type: appsv1.ReplicaSetReplicaFailure, Status: corev1.ConditionTrue, Reason: m.Reason, Message: m.Text, LastTransitionTime: metav1.NewTime(since),
		}
	}
	for _, o := range e.held("apps/v1", "ReplicaSet") {
		if c, ok := refused[objectRef{"replicaset", o.GetNamespace(), o.GetName()}]; ok && o.bare {
			o.Object.(*appsv1.ReplicaSet).Status.Conditions = []appsv1.ReplicaSetCondition{c}
		}
	}
}
