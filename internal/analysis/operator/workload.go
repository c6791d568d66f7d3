package operator

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// The kinds of workloads. A pod that belongs to none of them stands for itself, as a [condition.RefPod].
const (
	Deployment  condition.RefKind = "Deployment"
	StatefulSet condition.RefKind = "StatefulSet"
	DaemonSet   condition.RefKind = "DaemonSet"
)

// A Workload is what runs a controller's pods.
type Workload struct {
	condition.Ref
	Want int // replicas, or the nodes that a DaemonSet selects
	// CreateError is why its pods cannot be created. Only a Deployment's status has that.
	CreateError string
	// HasEarlierRevision is set if kubectl rollout undo has a revision to go back to.
	HasEarlierRevision bool
	Owner              ownership.Owner
	// Guessed is set if only its name or its namespace ties it to the lead.
	Guessed bool

	selector   string
	template   labels.Set
	containers []string // the names in its template
	images     []string // of those containers
}

// IsInjected reports whether a container of its pods is known to be missing from its template, as a service mesh's proxy is.
func (w Workload) IsInjected(container string) bool {
	return len(w.containers) > 0 && !slices.Contains(w.containers, container)
}

// workloadFact finds the workload of a lead. Its value is zero if there is none.
func workloadFact(lead Lead) *collectors.Fact[Workload] {
	return &collectors.Fact[Workload]{
		ID:      "operator.workload " + lead.ID(),
		Targets: collectors.Single(everything),
		Ask: func(*collectors.Snapshot, collectors.Target) (requests []collectors.Request) {
			if lead.Role != "" {
				return lead.Role.requests()
			}
			for _, resource := range []string{"deployments", "statefulsets", "daemonsets"} {
				requests = append(requests, collectors.ListOf("/apis/apps/v1/namespaces/"+url.PathEscape(lead.Namespace)+"/"+resource))
			}
			if name := lead.nameElsewhere(); name != "" {
				requests = append(requests, collectors.ListOf("/apis/apps/v1/deployments?fieldSelector="+url.QueryEscape("metadata.name="+name)))
			}
			return requests
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[Workload] {
			found := map[condition.Ref]Workload{}
			return collectors.Folder[Workload]{
				Add: func(_ int, o objects.Object) {
					if w, ok := workloadOf(o); ok && (lead.Role == "" || lead.plays(w) > 0) {
						found[w.Ref] = w
					}
				},
				Done: func([]collectors.Answered) (Workload, error) { return lead.choose(found), nil },
			}
		},
	}
}

func workloadOf(object objects.Object) (w Workload, ok bool) {
	var selector *metav1.LabelSelector
	var template *corev1.PodTemplateSpec
	one := new(int32(1))
	switch o := object.(type) {
	case *appsv1.Deployment:
		w.Kind, w.Want, selector, template = Deployment, int(*cmp.Or(o.Spec.Replicas, one)), o.Spec.Selector, &o.Spec.Template
		revision := o.Annotations["deployment.kubernetes.io/revision"]
		w.HasEarlierRevision = revision != "" && revision != "1"
		for _, c := range o.Status.Conditions {
			if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
				w.CreateError = quotation(c.Message)
			}
		}
	case *appsv1.StatefulSet:
		w.Kind, w.Want, selector, template = StatefulSet, int(*cmp.Or(o.Spec.Replicas, one)), o.Spec.Selector, &o.Spec.Template
	case *appsv1.DaemonSet:
		w.Kind, w.Want, selector, template = DaemonSet, int(o.Status.DesiredNumberScheduled), o.Spec.Selector, &o.Spec.Template
	default:
		return w, false
	}
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	if err != nil || parsed.String() == "" || object.GetDeletionTimestamp() != nil {
		return w, false
	}
	w.Namespace, w.Name = strings.Clone(object.GetNamespace()), strings.Clone(object.GetName())
	w.selector, w.template, w.Owner = parsed.String(), labels.Set{}, ownership.Of(object)
	for k, v := range template.Labels {
		w.template[strings.Clone(k)] = strings.Clone(v)
	}
	for _, c := range template.Spec.Containers {
		w.containers, w.images = append(w.containers, strings.Clone(c.Name)), append(w.images, strings.Clone(c.Image))
	}
	return w, true
}

func quotation(message string) string { return strings.Clone(collectors.Quotation(message)) }

// choose returns the workload that a lead points to, or the zero value if none or several fit equally well.
func (l Lead) choose(found map[condition.Ref]Workload) Workload {
	best := func(score func(Workload) int) (chosen Workload, ok bool) {
		highest := 0
		for _, w := range found {
			switch n := score(w); {
			case n > highest:
				chosen, highest, ok = w, n, true
			case n == highest:
				ok = false
			}
		}
		if !ok {
			return Workload{}, false
		}
		return chosen, true
	}
	w, ok := best(l.identifies)
	w.Guessed = l.Role != "" && l.plays(w) == byNamespaceOrImage
	if ok || l.Lease == "" || l.HolderIsPod || generatedName().MatchString(l.Holder) {
		return w // the workload of a holder that was a pod has that pod's name
	}
	if w, ok = best(l.resembles); !ok && len(found) == 1 && !slices.Contains(sharedNamespaces, l.Namespace) {
		w, ok = best(func(w Workload) int { return len(controllerWord().FindString(w.Name)) })
	}
	w.Guessed = ok
	return w
}

// identifies is positive for a workload whose pods the Service selects, or whose pod held the Lease. The best match has the highest score.
func (l Lead) identifies(w Workload) int {
	if l.Role != "" {
		return l.plays(w)
	}
	if w.Kind == Deployment && w.Name == l.Deployment {
		return 1
	}
	if l.Selector != "" {
		selector, err := labels.Parse(l.Selector)
		if err != nil || !selector.Matches(w.template) {
			return 0
		}
		return 1 + min(w.Want, 1) // an old version may be kept with 0 replicas
	}
	if isPodOf(l.Holder, w) {
		return len(w.Name)
	}
	return 0
}

// resembles is positive if one of the names of the workload and the Lease has the other in it, as whole words.
// For example, Deployment source-controller has the Lease source-controller-leader-election.
func (l Lead) resembles(w Workload) int {
	has := func(name, part string) bool { return strings.Contains("-"+name+"-", "-"+part+"-") }
	switch stem := leaseSuffix().ReplaceAllString(l.Lease, ""); {
	case has(l.Lease, "operator") && !controllerWord().MatchString(w.Name): // StatefulSet postgres does not hold postgres-operator-lock
	case has(l.Lease, w.Name):
		return 1 + len(w.Name)
	case has(w.Name, stem):
		return 1
	}
	return 0
}

// sharedNamespaces can have the Lease of a controller that runs elsewhere. cert-manager keeps its Leases in kube-system.
var sharedNamespaces = []string{metav1.NamespaceSystem, metav1.NamespaceDefault}

var (
	// generatedName matches the name of a Deployment's pod. The alphabet is that of k8s.io/apimachinery/pkg/util/rand.
	generatedName = lazyregexp.New(`^(.+?)-[bcdfghjklmnpqrstvwxz2456789]{6,10}-[bcdfghjklmnpqrstvwxz2456789]{5}(-|$)`)
	// The next three match what each kind of workload appends to its name. A holder's identity may go on after that.
	deploymentSuffix  = lazyregexp.New(`^-[bcdfghjklmnpqrstvwxz2456789]{6,10}-[bcdfghjklmnpqrstvwxz2456789]{5}(-|$)`)
	statefulSetSuffix = lazyregexp.New(`^-\d+$`)
	daemonSetSuffix   = lazyregexp.New(`^-[bcdfghjklmnpqrstvwxz2456789]{5}$`)
	leaseSuffix       = lazyregexp.New(`-(leader-election|leader|lock|lease|controller)$`)
	// controllerWord tells a controller from what an uninstalled one has left in its namespace.
	controllerWord = lazyregexp.New(`controller|operator|manager`)
	randomSuffix   = lazyregexp.New(`-[bcdfghjklmnpqrstvwxz2456789]{5}$`)
)

// HasRandomName reports whether the API server generated a pod's name, so that no other namespace has it by chance.
func HasRandomName(pod string) bool {
	return len(pod) == longestName || randomSuffix().MatchString(pod)
}

// nameElsewhere returns the name of the Deployment to look for in other namespaces, or "".
func (l Lead) nameElsewhere() string {
	if l.Lease == "" || l.HolderIsPod || !slices.Contains(sharedNamespaces, l.Namespace) {
		return ""
	}
	if m := generatedName().FindStringSubmatch(l.Holder); m != nil {
		return m[1]
	}
	return leaseSuffix().ReplaceAllString(l.Lease, "")
}

// The API server cuts the prefix of a generated name to 58 characters, and appends 5.
// Source: k8s.io/apiserver, pkg/storage/names/generate.go.
const (
	longestName   = 63
	longestPrefix = 58
)

func isPodOf(pod string, w Workload) bool {
	if len(pod) == longestName && w.Kind != StatefulSet && len(w.Name) > longestPrefix-len("-0123456789-") {
		return strings.HasPrefix(pod, (w.Name + "-")[:min(len(w.Name)+1, longestPrefix)])
	}
	suffix, ok := strings.CutPrefix(pod, w.Name)
	switch {
	case !ok:
		return false
	case w.Kind == Deployment:
		return deploymentSuffix().MatchString(suffix)
	case w.Kind == StatefulSet:
		return statefulSetSuffix().MatchString(suffix)
	}
	return daemonSetSuffix().MatchString(suffix)
}
