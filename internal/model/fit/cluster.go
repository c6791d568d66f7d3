package fit

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	resourcev1 "k8s.io/api/resource/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// Kind names a kind of objects by its resource, such as "persistentvolumeclaims".
type Kind string

// The kinds of objects that the scheduler looks at.
const (
	Nodes                  Kind = "nodes"
	Pods                   Kind = "pods"
	Namespaces             Kind = "namespaces"
	PersistentVolumeClaims Kind = "persistentvolumeclaims"
	PersistentVolumes      Kind = "persistentvolumes"
	StorageClasses         Kind = "storageclasses"
	CSINodes               Kind = "csinodes"
	CSIDrivers             Kind = "csidrivers"
	CSIStorageCapacities   Kind = "csistoragecapacities"
	VolumeAttachments      Kind = "volumeattachments"
	ResourceClaims         Kind = "resourceclaims"
	ResourceSlices         Kind = "resourceslices"
	DeviceClasses          Kind = "deviceclasses"
	DeviceTaintRules       Kind = "devicetaintrules"
	PriorityClasses        Kind = "priorityclasses"
	PodDisruptionBudgets   Kind = "poddisruptionbudgets"
	Services               Kind = "services"
	ReplicaSets            Kind = "replicasets"
	StatefulSets           Kind = "statefulsets"
	ReplicationControllers Kind = "replicationcontrollers"
)

// A Cluster is what the scheduler sees of a cluster at one moment. A [Model] keeps
// the objects and expects them never to change.
type Cluster struct {
	// Now is that moment, for what is given up after a while. Zero: nothing is.
	Now   time.Time
	Nodes []*v1.Node
	// Pods are all pods but the Alike; those that ended are ignored.
	Pods                   []*v1.Pod
	Alike                  []*Alike
	Namespaces             []*v1.Namespace
	PersistentVolumeClaims []*v1.PersistentVolumeClaim
	PersistentVolumes      []*v1.PersistentVolume
	StorageClasses         []*storagev1.StorageClass
	CSINodes               []*storagev1.CSINode
	CSIDrivers             []*storagev1.CSIDriver
	CSIStorageCapacities   []*storagev1.CSIStorageCapacity
	VolumeAttachments      []*storagev1.VolumeAttachment
	ResourceClaims         []*resourcev1.ResourceClaim
	ResourceSlices         []*resourcev1.ResourceSlice
	DeviceClasses          []*resourcev1.DeviceClass
	DeviceTaintRules       []*resourcev1.DeviceTaintRule
	PriorityClasses        []*schedulingv1.PriorityClass
	PodDisruptionBudgets   []*policyv1.PodDisruptionBudget
	// Services, ReplicaSets, StatefulSets and ReplicationControllers matter for
	// default spread constraints alone.
	Services               []*v1.Service
	ReplicaSets            []*appsv1.ReplicaSet
	StatefulSets           []*appsv1.StatefulSet
	ReplicationControllers []*v1.ReplicationController

	// Unread holds the kinds that could not be read, and why: "forbidden". A kind
	// that stands here must not have any objects above.
	Unread map[Kind]string
	// Profiles are what is known of the scheduler's configuration, by the name of
	// the profile, which is the schedulerName of pods. Without one for a pod's
	// scheduler the default profile is taken.
	Profiles map[string]Profile
}

// Alike are pods on nodes that differ in nothing but what Placed tells. Of a large
// cluster they take a fiftieth of the memory that whole pods would.
type Alike struct {
	Pod  *v1.Pod // stands for all; it has no claims
	Each []Placed
}

// A Placed pod is one on a node, as far as others are not like it.
type Placed struct {
	Name    string
	Node    string
	Labels  labels.Set
	Started int64 // in seconds since 1970; 0 if it has not
}

// A Profile is what a scheduler's configuration changes of its filters.
type Profile struct {
	// AddedAffinity is what NodeAffinityArgs require of every node.
	AddedAffinity *v1.NodeSelector
	// DefaultSpread are the spread constraints of pods that have none of their
	// own. Those of the scheduler's own defaults never filter.
	DefaultSpread []v1.TopologySpreadConstraint
	// Disabled holds the plugins whose filter is off.
	Disabled map[string]bool
	// IgnoredResources and IgnoredResourceGroups hold extended resources, and
	// prefixes of them, that NodeResourcesFit leaves alone.
	IgnoredResources, IgnoredResourceGroups map[string]bool
	// BindingTimeout is how long the devices of an allocated claim may take to get
	// ready; zero for the scheduler's default.
	BindingTimeout time.Duration
	// Unmodelled names filters and extenders that this package knows nothing of.
	Unmodelled []string
}

// The plugins of the default profile that filter, in the order they are asked.
const (
	NodeName             = "NodeName"
	NodeUnschedulable    = "NodeUnschedulable"
	TaintToleration      = "TaintToleration"
	NodeAffinity         = "NodeAffinity"
	NodePorts            = "NodePorts"
	NodeResourcesFit     = "NodeResourcesFit"
	VolumeRestrictions   = "VolumeRestrictions"
	NodeVolumeLimits     = "NodeVolumeLimits"
	VolumeBinding        = "VolumeBinding"
	VolumeZone           = "VolumeZone"
	PodTopologySpread    = "PodTopologySpread"
	InterPodAffinity     = "InterPodAffinity"
	DynamicResources     = "DynamicResources"
	NodeDeclaredFeatures = "NodeDeclaredFeatures"
)
