package examine

import (
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/events"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// A resource is one that [summarize] describes. Those that are not small are only read by name.
type resource struct {
	apiVersion, kind string
	names            []string // that kubectl accepts
	small            bool
}

var resources = []resource{
	{"v1", "Pod", []string{"pod", "pods"}, false},
	{"v1", "Node", []string{"node", "nodes"}, false},
	{"v1", "Namespace", []string{"namespace", "namespaces"}, false},
	{"v1", "PersistentVolumeClaim", []string{"pvc", "persistentvolumeclaim", "persistentvolumeclaims"}, false},
	{"v1", "ResourceQuota", []string{"quota", "resourcequota", "resourcequotas"}, true},
	{"apps/v1", "Deployment", []string{"deployment", "deployments"}, false},
	{"apps/v1", "StatefulSet", []string{"statefulset", "statefulsets"}, false},
	{"apps/v1", "DaemonSet", []string{"daemonset", "daemonsets"}, true},
	{"policy/v1", "PodDisruptionBudget", []string{"pdb", "poddisruptionbudgets"}, true},
	{"storage.k8s.io/v1", "StorageClass", []string{"storageclass", "storageclasses"}, true},
	{"scheduling.k8s.io/v1", "PriorityClass", []string{"priorityclass", "priorityclasses"}, true},
	{"node.k8s.io/v1", "RuntimeClass", []string{"runtimeclass", "runtimeclasses"}, true},
}

// mostEvents is how many Warning Events describe an object.
const mostEvents = 2

// Fact returns the fact that answers a kubectl get or describe, or nil if ktriage does not read that much.
// It lists even a single object, which needs no RBAC verb beyond those of the checks.
func Fact(k command.Kubectl) *collectors.Fact[[]ObjectState] {
	i := slices.IndexFunc(resources, func(r resource) bool { return slices.Contains(r.names, k.Resource) })
	if i < 0 || !k.Shows() || k.Fields || k.Searches || k.Selector != "" {
		return nil
	}
	r := resources[i]
	if k.Name == "" && (k.Verb == command.Describe || !r.small) {
		return nil
	}
	kind, _ := objects.Of(r.apiVersion, r.kind)
	urls := []string{listURL(kind, k.Namespace, "metadata.name", k.Name)}
	if k.Verb == command.Describe {
		event, _ := objects.Of("v1", "Event")
		urls = append(urls, listURL(event, k.Namespace, "type=Warning,involvedObject.kind="+r.kind+",involvedObject.name", k.Name))
	}
	return &collectors.Fact[[]ObjectState]{
		ID:      "step " + strings.Join(urls, " "),
		Targets: collectors.Single(collectors.Target{Component: collectors.Cluster}),
		Ask: func(*collectors.Snapshot, collectors.Target) (requests []collectors.Request) {
			for _, u := range urls {
				requests = append(requests, collectors.Request{Verb: collectors.List, URL: u})
			}
			return requests
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]ObjectState] { return fold(r.kind, k) },
	}
}

func listURL(kind objects.Kind, namespace, field, value string) string {
	path := kind.Path()
	if namespace != "" {
		path = strings.TrimSuffix(path, kind.Resource) + "namespaces/" + url.PathEscape(namespace) + "/" + kind.Resource
	}
	if value != "" {
		path += "?fieldSelector=" + url.QueryEscape(field+"="+value)
	}
	return "kube:" + path
}

func fold(kind string, k command.Kubectl) collectors.Folder[[]ObjectState] {
	var states []ObjectState
	var warnings []*corev1.Event
	return collectors.Folder[[]ObjectState]{
		Add: func(_ int, o objects.Object) {
			if e, ok := o.(*corev1.Event); ok {
				warnings = append(warnings, e.DeepCopy())
				return
			}
			name := strings.TrimPrefix(o.GetNamespace()+"/"+o.GetName(), "/")
			states = append(states, ObjectState{kind, name, summarize(o)})
		},
		Done: func([]collectors.Answered) ([]ObjectState, error) {
			if len(states) == 0 {
				return []ObjectState{{kind, k.Name, []string{"none found"}}}, nil
			}
			if k.Verb == command.Describe {
				states[0].Details = append(states[0].Details, latestWarnings(warnings)...)
			}
			return states, nil
		},
	}
}

// cgroupNotice is the reason of a Warning Event that a healthy kubelet writes when it starts on cgroup v1.
const cgroupNotice = "CgroupV1"

// latestWarnings quotes the last Event of each reason.
func latestWarnings(all []*corev1.Event) (details []string) {
	slices.SortStableFunc(all, func(a, b *corev1.Event) int { return events.Last(b).Compare(events.Last(a)) })
	seen := map[string]bool{}
	for _, e := range all {
		if !seen[e.Reason] && e.Reason != cgroupNotice && len(details) < mostEvents {
			details = append(details, "Event "+e.Reason+" at "+events.Last(e).UTC().Format("15:04:05 UTC")+` "`+collectors.Quotation(e.Message)+`"`)
		}
		seen[e.Reason] = true
	}
	if len(details) == 0 {
		return []string{"no Warning events"}
	}
	return details
}
