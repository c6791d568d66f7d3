package upgrade

import (
	"fmt"
	"slices"
	"strings"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/workloads"
	"github.com/ktriage/ktriage/collectors/objects"
)

// A budget is a PodDisruptionBudget that selects pods, or whose status is not to be trusted.
type budget struct {
	namespace, name string
	requirements    []string // of its selector
	refuses         string   // why it allows no eviction, or ""
	// operator is the custom resource that controls a budget which refuses although its pods are healthy. Operators such as
	// CloudNativePG use such a budget to delay an eviction until they have switched over.
	operator string
}

// disruptionBudgets follows the Eviction API (k8s.io/kubernetes, pkg/registry/core/pod/storage/eviction.go).
var disruptionBudgets = listOf("/apis/policy/v1/", "poddisruptionbudgets", "whether each PodDisruptionBudget allows an eviction", false,
	func(o objects.Object) (budget, bool) {
		pdb := o.(*policyv1.PodDisruptionBudget)
		b, s, policy := budget{namespace: pdb.Namespace, name: pdb.Name}, pdb.Status, pdb.Spec.UnhealthyPodEvictionPolicy
		if selector, err := metav1.LabelSelectorAsSelector(pdb.Spec.Selector); err == nil {
			requirements, _ := selector.Requirements()
			for _, r := range requirements {
				b.requirements = append(b.requirements, r.String())
			}
		}
		switch c := meta.FindStatusCondition(s.Conditions, policyv1.DisruptionAllowedCondition); {
		case s.ObservedGeneration < pdb.Generation:
			b.refuses = "its status is out of date"
		case c != nil && c.Reason == policyv1.SyncFailedReason:
			b.refuses = "its controller cannot count its pods"
		case s.ExpectedPods == 0 && s.CurrentHealthy == 0:
			return b, false
		case s.DisruptionsAllowed > 0, s.CurrentHealthy == 0 && policy != nil && *policy == policyv1.AlwaysAllow:
		case s.CurrentHealthy < s.ExpectedPods:
			b.refuses = fmt.Sprintf("%d of %d pods are healthy, and it requires %d", s.CurrentHealthy, s.ExpectedPods, s.DesiredHealthy)
		default:
			b.refuses = "no eviction allowed though all pods are healthy"
			if owner := metav1.GetControllerOf(pdb); owner != nil && isCustomResource(owner.APIVersion) {
				b.operator = fmt.Sprintf("%s %s (%s)", owner.Kind, owner.Name, owner.APIVersion)
			}
		}
		return b, true
	})

func isCustomResource(apiVersion string) bool {
	group, _, _ := strings.Cut(apiVersion, "/")
	return strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io")
}

// includes reports whether b certainly selects the pods of another budget. Selectors that only intersect are not seen.
func (b budget) includes(other budget) bool {
	return b.namespace == other.namespace && b.name != other.name &&
		!slices.ContainsFunc(b.requirements, func(r string) bool { return !slices.Contains(other.requirements, r) })
}

func (p *pass) budgets() {
	l := list(p, disruptionBudgets)
	if l.gap != nil {
		p.unseen(now, "budgets", "the PodDisruptionBudgets", l.gap)
	}
	for _, b := range l.all {
		change := "make it allow a disruption: repair or add replicas, or relax the budget"
		if i := slices.IndexFunc(l.all, func(other budget) bool { return other.includes(b) }); i >= 0 && (b.refuses == "" || b.operator != "") {
			b.operator = "" // the Eviction API refuses a pod with two budgets, whatever they allow
			b.refuses, change = l.all[i].name+" selects its pods too", "change the selectors, so that no pod has two budgets"
		}
		if name := b.namespace + "/" + b.name; b.operator != "" {
			p.add(checks.Warning, now, "pdb/"+name, "PodDisruptionBudget %s allows no eviction, so a drain waits until the operator of %s moves or releases its pods", name, b.operator).
				first(checks.Remedy{Title: "follow that operator's procedure for node maintenance; a switchover needs a replica on another node", Risk: checks.Safe})
		} else if b.refuses != "" {
			p.add(checks.Critical, now, "pdb/"+name, "a PodDisruptionBudget would block a drain: %s (%s)", b.refuses, name).
				first(workloads.PDBBlocking.Remedies[0], byHand("%s", change))
		}
	}
}
