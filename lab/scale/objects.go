package scale

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// A Size says how large a cluster is. Other objects come with it: some four a node.
type Size struct{ Nodes, Pods, Pending int }

// Of is the size of a cluster of that many nodes: 30 pods on each, and one that
// waits for every five of them.
func Of(nodes int) Size { return Size{nodes, 30 * nodes, nodes / 5} }

// perWorkload is how many pods a Deployment has, and namespaces how many there are.
const (
	perWorkload = 25
	namespaces  = 100
	waits       = 1_000_000 // the first workload whose pods fit nowhere
)

// A maker makes the objects of a cluster.
type maker struct {
	Size
	now    time.Time
	stores map[string]*store // by the path of the kind's list
	err    error
}

func (m *maker) store(path, apiVersion, kind string) *store {
	if m.stores[path] == nil {
		m.stores[path] = &store{apiVersion: apiVersion, kind: kind}
	}
	return m.stores[path]
}

func (m *maker) add(path, apiVersion, kind string, o object, by fields.Set) {
	if err := m.store(path, apiVersion, kind).add(o, by); err != nil && m.err == nil {
		m.err = err
	}
}

// make makes all but the leases, which are renewed.
func (m *maker) make() {
	for i := range namespaces {
		m.add("/api/v1/namespaces", "v1", "Namespace", &corev1.Namespace{ObjectMeta: m.meta("", namespace(i), "kubectl-create"),
			Spec: corev1.NamespaceSpec{Finalizers: []corev1.FinalizerName{corev1.FinalizerKubernetes}}, Status: corev1.NamespaceStatus{Phase: corev1.NamespaceActive}}, nil)
		m.add("/api/v1/configmaps", "v1", "ConfigMap", &corev1.ConfigMap{ObjectMeta: m.meta(namespace(i), "kube-root-ca.crt", "kube-controller-manager")}, nil)
		m.add("/api/v1/serviceaccounts", "v1", "ServiceAccount", &corev1.ServiceAccount{ObjectMeta: m.meta(namespace(i), "default", "kube-controller-manager")}, nil)
	}
	for i := range m.Nodes {
		m.add("/api/v1/nodes", "v1", "Node", m.node(i), nil)
	}
	for i := range m.Pods - m.Pending {
		m.addPod(m.running(i))
	}
	for i := range m.Pending {
		m.addPod(m.pending(i))
	}
	for w := range (m.Pods - m.Pending) / perWorkload {
		m.workload(w, perWorkload)
	}
	for w := range m.Pending / perWorkload {
		m.workload(waits+w, 0)
	}
}

func (m *maker) addPod(p *corev1.Pod) {
	m.add("/api/v1/pods", "v1", "Pod", p, fields.Set{"status.phase": string(p.Status.Phase), "spec.nodeName": p.Spec.NodeName})
}

func namespace(workload int) string { return fmt.Sprintf("team-%02d", workload%namespaces) }
func nodeName(i int) string         { return fmt.Sprintf("worker-%05d.eu-central.example.com", i) }

// meta is that of an object which some managers wrote, each with the fields that it owns.
func (m *maker) meta(ns, name string, managers ...string) metav1.ObjectMeta {
	at := metav1.NewTime(m.now.Add(-24 * time.Hour))
	out := metav1.ObjectMeta{Namespace: ns, Name: name, UID: types.UID(fmt.Sprintf("%08x-0000-4000-8000-%012x", len(name), hash(ns+"/"+name))), ResourceVersion: "900000", CreationTimestamp: at}
	for _, w := range managers {
		out.ManagedFields = append(out.ManagedFields, metav1.ManagedFieldsEntry{Manager: w, Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: "v1", Time: &at,
			FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(owned)})
	}
	return out
}

// owned is as long as what a manager owns of a pod.
const owned = `{"f:metadata":{"f:generateName":{},"f:labels":{".":{},"f:app.kubernetes.io/name":{},"f:pod-template-hash":{}},"f:ownerReferences":{".":{},"k:{\"uid\":\"7d0e2c0c-9d5a-4c3a-8f0b-1c1a6a0a2b5d\"}":{}}},"f:spec":{"f:containers":{"k:{\"name\":\"app\"}":{".":{},"f:image":{},"f:imagePullPolicy":{},"f:name":{},"f:resources":{".":{},"f:limits":{},"f:requests":{}}}},"f:dnsPolicy":{},"f:restartPolicy":{},"f:schedulerName":{},"f:securityContext":{}}}`

func hash(s string) (n uint64) {
	for _, c := range []byte(s) {
		n = n*31 + uint64(c)
	}
	return n & (1<<48 - 1)
}

func (m *maker) node(i int) *corev1.Node {
	n := &corev1.Node{ObjectMeta: m.meta("", nodeName(i), "kubelet", "kube-controller-manager")}
	n.Labels = map[string]string{corev1.LabelHostname: n.Name, corev1.LabelTopologyZone: fmt.Sprintf("zone-%d", i%3), corev1.LabelTopologyRegion: "eu-central",
		corev1.LabelInstanceTypeStable: "m-16", corev1.LabelArchStable: "amd64", corev1.LabelOSStable: "linux", "example.com/pool": fmt.Sprintf("pool-%d", i%10)}
	n.Spec.ProviderID = fmt.Sprintf("gce://example/zone-%d/%d", i%3, i)
	n.Spec.PodCIDR = fmt.Sprintf("10.%d.%d.0/24", 128+i/256, i%256)
	n.Status.Capacity = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("16"), corev1.ResourceMemory: resource.MustParse("64Gi"),
		corev1.ResourceEphemeralStorage: resource.MustParse("200Gi"), corev1.ResourcePods: resource.MustParse("110")}
	n.Status.Allocatable = n.Status.Capacity
	n.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: fmt.Sprintf("10.4.%d.%d", i/256, i%256)}, {Type: corev1.NodeHostName, Address: n.Name}}
	n.Status.NodeInfo = corev1.NodeSystemInfo{KubeletVersion: "v1.37.2", OSImage: "Container-Optimized OS", KernelVersion: "6.12.1", ContainerRuntimeVersion: "containerd://2.1.0", OperatingSystem: "linux", Architecture: "amd64"}
	for _, c := range []struct {
		kind   corev1.NodeConditionType
		status corev1.ConditionStatus
	}{{corev1.NodeMemoryPressure, corev1.ConditionFalse}, {corev1.NodeDiskPressure, corev1.ConditionFalse}, {corev1.NodePIDPressure, corev1.ConditionFalse}, {corev1.NodeReady, corev1.ConditionTrue}} {
		n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: c.kind, Status: c.status, Reason: "KubeletReport", Message: "kubelet has reported its status",
			LastHeartbeatTime: metav1.NewTime(m.now), LastTransitionTime: n.CreationTimestamp})
	}
	for k := range 40 { // a kubelet names the 50 largest
		image := fmt.Sprintf("registry.example.com/team-%02d/service-%d", (i+k)%namespaces, k)
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{image + "@sha256:9834876dcfb05cb167a5c24953eba58c4ac89b1adf57f28f2f9d09af107ee8f0", image + ":v1.2.3"}, SizeBytes: 123456789})
	}
	return n
}

// pod is one of a Deployment's.
func (m *maker) pod(workload, i int) *corev1.Pod {
	app, set := fmt.Sprintf("service-%d", workload), fmt.Sprintf("service-%d-7c9d8b6f5d", workload)
	yes := true
	p := &corev1.Pod{ObjectMeta: m.meta(namespace(workload), fmt.Sprintf("%s-%s", set, letters(i)), "kube-controller-manager", "kubelet")}
	p.GenerateName = set + "-"
	p.Labels = map[string]string{"app.kubernetes.io/name": app, "app.kubernetes.io/part-of": "shop", "pod-template-hash": "7c9d8b6f5d"}
	p.Annotations = map[string]string{"prometheus.io/scrape": "true", "prometheus.io/port": "9090"}
	p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: set, UID: types.UID(fmt.Sprintf("%036x", workload)), Controller: &yes, BlockOwnerDeletion: &yes}}
	amounts := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("250m"), corev1.ResourceMemory: resource.MustParse("512Mi")}
	mounts := []corev1.VolumeMount{{Name: "kube-api-access-x2v4q", ReadOnly: true, MountPath: "/var/run/secrets/kubernetes.io/serviceaccount"}, {Name: "config", MountPath: "/etc/service"}}
	for _, name := range []string{"app", "proxy"} {
		c := corev1.Container{Name: name, Image: "registry.example.com/" + p.Namespace + "/" + name + ":v1.2.3", Resources: corev1.ResourceRequirements{Requests: amounts, Limits: amounts}, VolumeMounts: mounts,
			ImagePullPolicy:          corev1.PullIfNotPresent,
			TerminationMessagePath:   corev1.TerminationMessagePathDefault,
			TerminationMessagePolicy: corev1.TerminationMessageReadFile,
			ReadinessProbe:           &corev1.Probe{ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/ready", Port: intstr.FromInt32(8080)}}, PeriodSeconds: 10, TimeoutSeconds: 1, SuccessThreshold: 1, FailureThreshold: 3}}
		if name == "app" {
			c.Ports = []corev1.ContainerPort{{Name: "http", ContainerPort: 8080, Protocol: corev1.ProtocolTCP}}
		}
		for k := range 8 {
			c.Env = append(c.Env, corev1.EnvVar{Name: fmt.Sprintf("SERVICE_SETTING_%d", k), Value: "https://other-service.team.svc.cluster.local:8443"})
		}
		p.Spec.Containers = append(p.Spec.Containers, c)
	}
	seconds, hour, priority, lower := int64(300), int64(3607), int32(0), corev1.PreemptLowerPriority
	p.Spec.Volumes = []corev1.Volume{{Name: "config", VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: app}}}},
		{Name: "kube-api-access-x2v4q", VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{ExpirationSeconds: &hour, Path: "token"}}}}}}}
	p.Spec.Tolerations = []corev1.Toleration{{Key: corev1.TaintNodeNotReady, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: &seconds},
		{Key: corev1.TaintNodeUnreachable, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: &seconds}}
	p.Spec.SchedulerName, p.Spec.ServiceAccountName, p.Spec.DNSPolicy, p.Spec.RestartPolicy = corev1.DefaultSchedulerName, "default", corev1.DNSClusterFirst, corev1.RestartPolicyAlways
	p.Spec.Priority, p.Spec.PreemptionPolicy = &priority, &lower
	p.Status.QOSClass = corev1.PodQOSGuaranteed
	return p
}

// letters end the name of a ReplicaSet's pod.
func letters(i int) string {
	const of = "bcdfghjklmnpqrstvwxz2456789"
	var b [5]byte
	for k := range b {
		b[k], i = of[i%len(of)], i/len(of)
	}
	return string(b[:])
}

func (m *maker) running(i int) *corev1.Pod {
	p := m.pod(i/perWorkload, i)
	p.Spec.NodeName = nodeName(i % m.Nodes)
	started := metav1.NewTime(m.now.Add(-23 * time.Hour))
	p.Status.Phase, p.Status.StartTime, p.Status.HostIP, p.Status.PodIP = corev1.PodRunning, &started, "10.4.0.1", fmt.Sprintf("10.%d.%d.%d", 128+i%m.Nodes/256, i%m.Nodes%256, 2+i/m.Nodes)
	for _, c := range []corev1.PodConditionType{corev1.PodReadyToStartContainers, corev1.PodInitialized, corev1.PodReady, corev1.ContainersReady, corev1.PodScheduled} {
		p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{Type: c, Status: corev1.ConditionTrue, LastTransitionTime: started})
	}
	for _, c := range p.Spec.Containers {
		p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{Name: c.Name, Ready: true, Image: c.Image, Started: &[]bool{true}[0],
			ImageID:     "registry.example.com/app@sha256:9834876dcfb05cb167a5c24953eba58c4ac89b1adf57f28f2f9d09af107ee8f0",
			ContainerID: "containerd://2a7f9c1d3b5e7f9a1c3d5e7f9b1a3c5d7e9f1b3a5c7d9e1f3b5a7c9d1e3f5b7a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}},
			Resources: &c.Resources, AllocatedResources: c.Resources.Requests})
	}
	return p
}

// pending is a pod that fits nowhere, for one of three reasons.
func (m *maker) pending(i int) *corev1.Pod {
	p := m.pod(waits+i/perWorkload, i)
	why := ""
	switch (i / perWorkload) % 3 {
	case 0:
		p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("14")}
		p.Spec.Containers[0].Resources.Limits = nil
		why = fmt.Sprintf("%d Insufficient cpu", m.Nodes)
	case 1:
		p.Spec.NodeSelector = map[string]string{"example.com/pool": "gpu"}
		why = fmt.Sprintf("%d node(s) didn't match Pod's node affinity/selector", m.Nodes)
	default:
		p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("60Gi")}
		p.Spec.Containers[0].Resources.Limits = nil
		why = fmt.Sprintf("%d Insufficient memory", m.Nodes)
	}
	p.CreationTimestamp = metav1.NewTime(m.now.Add(-20 * time.Minute))
	p.Status.Phase = corev1.PodPending
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, LastTransitionTime: p.CreationTimestamp,
		Message: fmt.Sprintf("0/%d nodes are available: %s. preemption: 0/%d nodes are available: %d No preemption victims found for incoming pod.", m.Nodes, why, m.Nodes, m.Nodes)}}
	return p
}

// workload is what belongs to the pods of a Deployment, of which some run. Every
// second one has a Service, every twentieth a budget and an event.
func (m *maker) workload(w int, run int32) {
	p := m.pod(w, 0)
	ns, app, n := p.Namespace, p.Labels["app.kubernetes.io/name"], int32(perWorkload)
	available := corev1.ConditionTrue
	if run < n {
		available = corev1.ConditionFalse
	}
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/name": app}}
	template := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: p.Labels}, Spec: p.Spec}
	d := &appsv1.Deployment{ObjectMeta: m.meta(ns, app, "kubectl-client-side-apply", "kube-controller-manager"), Spec: appsv1.DeploymentSpec{Replicas: &n, Selector: selector, Template: template},
		Status: appsv1.DeploymentStatus{Replicas: n, UpdatedReplicas: n, ReadyReplicas: run, AvailableReplicas: run, UnavailableReplicas: n - run,
			Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, Status: available, Reason: "MinimumReplicasAvailable"}}}}
	m.add("/apis/apps/v1/deployments", "apps/v1", "Deployment", d, nil)
	r := &appsv1.ReplicaSet{ObjectMeta: m.meta(ns, p.OwnerReferences[0].Name, "kube-controller-manager"), Spec: appsv1.ReplicaSetSpec{Replicas: &n, Selector: selector, Template: template},
		Status: appsv1.ReplicaSetStatus{Replicas: n, FullyLabeledReplicas: n, ReadyReplicas: run, AvailableReplicas: run}}
	yes := true
	r.Labels, r.OwnerReferences = p.Labels, []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: app, UID: d.UID, Controller: &yes}}
	m.add("/apis/apps/v1/replicasets", "apps/v1", "ReplicaSet", r, nil)
	if w%2 == 0 && run > 0 {
		s := &corev1.Service{ObjectMeta: m.meta(ns, app, "kubectl-client-side-apply"), Spec: corev1.ServiceSpec{Selector: selector.MatchLabels, ClusterIP: fmt.Sprintf("10.97.%d.%d", w/256%256, w%256), Type: corev1.ServiceTypeClusterIP,
			Ports: []corev1.ServicePort{{Name: "http", Port: 80, TargetPort: intstr.FromInt32(8080), Protocol: corev1.ProtocolTCP}}}}
		m.add("/api/v1/services", "v1", "Service", s, nil)
		m.add("/apis/discovery.k8s.io/v1/endpointslices", "discovery.k8s.io/v1", "EndpointSlice", m.slice(w, ns, app), nil)
	}
	if w%20 == 0 {
		some := intstr.FromInt32(1)
		m.add("/apis/policy/v1/poddisruptionbudgets", "policy/v1", "PodDisruptionBudget", &policyv1.PodDisruptionBudget{ObjectMeta: m.meta(ns, app, "kubectl-client-side-apply"),
			Spec: policyv1.PodDisruptionBudgetSpec{MaxUnavailable: &some, Selector: selector}, Status: policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: 1, CurrentHealthy: n, DesiredHealthy: n - 1, ExpectedPods: n}}, nil)
		m.add("/api/v1/events", "v1", "Event", &corev1.Event{ObjectMeta: m.meta(ns, app+".17f0", "kubelet"), Reason: "Pulled", Type: corev1.EventTypeNormal, Message: "Container image already present on machine",
			InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: ns, Name: p.Name}, Count: 1, FirstTimestamp: metav1.NewTime(m.now), LastTimestamp: metav1.NewTime(m.now)},
			fields.Set{"reason": "Pulled", "type": corev1.EventTypeNormal, "involvedObject.kind": "Pod"})
	}
}

func (m *maker) slice(w int, ns, app string) *discoveryv1.EndpointSlice {
	yes, name, port := true, "http", int32(8080)
	s := &discoveryv1.EndpointSlice{ObjectMeta: m.meta(ns, app+"-x7k2p", "kube-controller-manager"), AddressType: discoveryv1.AddressTypeIPv4, Ports: []discoveryv1.EndpointPort{{Name: &name, Port: &port}}}
	s.Labels = map[string]string{discoveryv1.LabelServiceName: app, discoveryv1.LabelManagedBy: "endpointslice-controller.k8s.io"}
	for k := range perWorkload {
		i := w*perWorkload + k
		node := nodeName(i % m.Nodes)
		s.Endpoints = append(s.Endpoints, discoveryv1.Endpoint{Addresses: []string{fmt.Sprintf("10.%d.%d.%d", 128+i%m.Nodes/256, i%m.Nodes%256, 2+i/m.Nodes)}, NodeName: &node,
			Conditions: discoveryv1.EndpointConditions{Ready: &yes, Serving: &yes}, TargetRef: &corev1.ObjectReference{Kind: "Pod", Namespace: ns, Name: fmt.Sprintf("service-%d-7c9d8b6f5d-%s", w, letters(i))}})
	}
	return s
}

// heartbeats are the leases of the nodes, all renewed a moment ago.
func heartbeats(nodes int, now time.Time) (*store, error) {
	s := &store{apiVersion: "coordination.k8s.io/v1", kind: "Lease"}
	m := &maker{now: now}
	for i := range nodes {
		name, seconds, at := nodeName(i), int32(40), metav1.NewMicroTime(now.Add(-time.Duration(i%10)*time.Second))
		l := &coordinationv1.Lease{ObjectMeta: m.meta(corev1.NamespaceNodeLease, name, "kubelet"), Spec: coordinationv1.LeaseSpec{HolderIdentity: &name, LeaseDurationSeconds: &seconds, RenewTime: &at}}
		if err := s.add(l, nil); err != nil {
			return nil, err
		}
	}
	return s, nil
}
