package controllers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A Refuser is who keeps a controller from creating pods.
type Refuser string

// The refusers, by what the API server answered.
const (
	ByWebhookCall    Refuser = "webhook call"    // a webhook could not be called
	ByWebhook        Refuser = "webhook"         // a webhook said no
	ByQuota          Refuser = "quota"           // a ResourceQuota is full, or wants requests and limits said
	ByLimitRange     Refuser = "limit range"     // a LimitRange does not allow it
	ByPodSecurity    Refuser = "pod security"    // the namespace's Pod Security level
	ByServiceAccount Refuser = "service account" // it does not exist
	ByPermission     Refuser = "permission"      // the controller itself may not
	ByPolicy         Refuser = "policy"          // a ValidatingAdmissionPolicy
	ByPriorityClass  Refuser = "priority class"  // it does not exist
	ByRuntimeClass   Refuser = "runtime class"   // it does not exist
	ByInvalid        Refuser = "invalid"         // the pod's own description
	ByOther          Refuser = "other"
)

// A Refusal is all ReplicaSets that lack pods because of the same refuser.
type Refusal struct {
	By      Refuser
	Name    string // of the webhook, the quota, the service account; empty if it is not told
	Objects int
	Missing int           // pods
	Oldest  time.Duration // of the example
	Undated bool          // Oldest is only a lower bound
	Example string        // namespace/name of the one that waits longest, or of the newest if HasChronic
	Message string        // its own
	// Owners are the Deployments of the ReplicaSets, "Deployment ns/name"; the
	// first few.
	Owners []string
	// HasChronic is set if [IsChronicBeside] holds for one of the ReplicaSets and the example.
	HasChronic bool
}

// A Stuck is the Deployments that have given up on their rollout.
type Stuck struct {
	All     int // Deployments there are
	Objects int
	Oldest  time.Duration
	Example string
	Message string
	Names   []string // "ns/name", the first few
}

// Refusals are the ReplicaSets whose pods are refused, by who refuses them, and
// the Deployments that do not progress.
type Refusals struct {
	By          []Refusal // the one that keeps back most pods first
	ReplicaSets int       // there are
	Deployments Stuck

	// NoReplicaSets and NoDeployments are set if files hold only the other kind.
	NoReplicaSets, NoDeployments *collectors.Gap
}

// The bounds of what is kept: a cluster where every ReplicaSet is refused must
// not grow ktriage's memory.
const (
	maxRefusals = 50
	maxOwners   = 100
)

// Refused looks for ReplicaSets whose pods are refused. It shares its lists
// with Work.
var Refused = &collectors.Fact[Refusals]{
	ID:      "controllers.refused",
	Doc:     "ReplicaSets whose pod creation is rejected, by cause, and stalled Deployments",
	Needs:   []collectors.Any{cluster.Clock},
	Targets: collectors.Single(collectors.Target{Component: collectors.Controllers, Addr: "kube:"}),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{
			{Verb: collectors.List, URL: "kube:/apis/apps/v1/replicasets"},
			{Verb: collectors.List, URL: "kube:/apis/apps/v1/deployments"},
		}
	},
	Partial: true,
	Abridged: func(o objects.Object) bool { // a row has no conditions
		r, ok := o.(*appsv1.ReplicaSet)
		return !ok || objects.ViewOf(o) != objects.Row || len(r.Status.Conditions) > 0 || r.Status.Replicas >= kube.Desired(r.Spec.Replicas)
	},
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Refusals] {
		now, gap := cluster.Now(s)
		r := &refusals{now: now}
		return collectors.Folder[Refusals]{
			Add: r.add,
			Done: func(rs []collectors.Answered) (Refusals, error) {
				if gap := cmp.Or(unusable(rs), gap); gap != nil {
					return Refusals{}, gap
				}
				r.out.NoReplicaSets, r.out.NoDeployments = rs[0].Gap, rs[1].Gap
				r.preferNewIncidents()
				slices.SortStableFunc(r.out.By, func(a, b Refusal) int {
					return cmp.Or(-cmp.Compare(a.Missing, b.Missing), cmp.Compare(a.By, b.By), cmp.Compare(a.Name, b.Name))
				})
				return r.out, nil
			},
		}
	},
}

type refusals struct {
	now time.Time
	out Refusals
	// newest has the latest example for each of out.By.
	newest []Refusal
}

// preferNewIncidents replaces each example that is chronic.
func (r *refusals) preferNewIncidents() {
	for i, newest := range r.newest {
		if x := &r.out.By[i]; newest.Example != "" && IsChronicBeside(x.Oldest, newest.Oldest) {
			x.Oldest, x.Example, x.Message, x.HasChronic = newest.Oldest, newest.Example, newest.Message, true
		}
	}
}

func (r *refusals) add(_ int, o objects.Object) {
	switch o := o.(type) {
	case *appsv1.ReplicaSet:
		r.replicaSet(o)
	case *appsv1.Deployment:
		r.deployment(o)
	}
}

func (r *refusals) replicaSet(o *appsv1.ReplicaSet) {
	r.out.ReplicaSets++
	want := int32(1)
	if o.Spec.Replicas != nil {
		want = *o.Spec.Replicas
	}
	missing := want - o.Status.Replicas
	if missing <= 0 || o.DeletionTimestamp != nil {
		return // a condition that is left over says nothing about now
	}
	for _, c := range o.Status.Conditions {
		if c.Type == appsv1.ReplicaSetReplicaFailure && c.Status == corev1.ConditionTrue && c.Reason == "FailedCreate" {
			r.refused(o, int(missing), c)
		}
	}
}

func (r *refusals) refused(o *appsv1.ReplicaSet, missing int, c appsv1.ReplicaSetCondition) {
	by, name := Classify(c.Message)
	namespaced := by == ByQuota || by == ByLimitRange || by == ByServiceAccount // one name is another object elsewhere
	i := slices.IndexFunc(r.out.By, func(x Refusal) bool {
		return x.By == by && x.Name == name && (!namespaced || strings.HasPrefix(x.Example, o.Namespace+"/"))
	})
	if i < 0 && len(r.out.By) >= maxRefusals {
		name = ""
		i = slices.IndexFunc(r.out.By, func(x Refusal) bool { return x.By == by && x.Name == "" })
	}
	if i < 0 {
		i = len(r.out.By)
		r.out.By, r.newest = append(r.out.By, Refusal{By: by, Name: strings.Clone(name)}), append(r.newest, Refusal{})
	}
	x := &r.out.By[i]
	x.Objects++
	x.Missing += missing
	x.Undated = x.Undated || objects.Undated(o) || c.LastTransitionTime.IsZero()
	age := knownAge(r.now, c.LastTransitionTime.Time)
	if x.Example == "" || age > x.Oldest {
		x.Oldest, x.Example, x.Message = age, strings.Clone(o.Namespace+"/"+o.Name), collectors.Quotation(c.Message)
	}
	if newest := &r.newest[i]; !c.LastTransitionTime.IsZero() && (newest.Example == "" || age < newest.Oldest) {
		newest.Oldest, newest.Example, newest.Message = age, strings.Clone(o.Namespace+"/"+o.Name), collectors.Quotation(c.Message)
	}
	for _, owner := range o.OwnerReferences {
		if owner.Kind == "Deployment" && len(x.Owners) < maxOwners {
			x.Owners = append(x.Owners, o.Namespace+"/"+owner.Name)
		}
	}
}

// IsChronicBeside reports whether a workload has been rejected for too long to be part of a newer one's incident: for over
// a day longer (heuristic). It takes the age of each rejection.
func IsChronicBeside(age, newer time.Duration) bool { return age-newer > 24*time.Hour }

func (r *refusals) deployment(o *appsv1.Deployment) {
	d := &r.out.Deployments
	d.All++
	if o.DeletionTimestamp != nil || o.Spec.Paused {
		return
	}
	for _, c := range o.Status.Conditions {
		if c.Type != appsv1.DeploymentProgressing || c.Status != corev1.ConditionFalse || c.Reason != "ProgressDeadlineExceeded" {
			continue
		}
		d.Objects++
		name := o.Namespace + "/" + o.Name
		if len(d.Names) < maxOwners {
			d.Names = append(d.Names, name)
		}
		if age := knownAge(r.now, c.LastTransitionTime.Time); d.Example == "" || age > d.Oldest {
			d.Oldest, d.Example, d.Message = age, name, collectors.Quotation(c.Message)
		}
	}
}

// Classify tells from a message who refused, and under which name it goes. Each
// Refuser is a class of the error catalogue. A webhook's own text may quote any
// other, so webhooks come first.
func Classify(message string) (Refuser, string) {
	by, e := interpret.Classify(message, ByWebhookCall, ByWebhook, ByPolicy, ByQuota, ByPodSecurity, ByServiceAccount,
		ByLimitRange, ByPriorityClass, ByRuntimeClass, ByInvalid, ByPermission)
	what := e["what"] // "service account shop/web"
	name := cmp.Or(e["webhook"], e["policy"], e["quota"], e["level"], what[strings.LastIndex(what, " ")+1:])
	return cmp.Or(by, ByOther), strings.Trim(name, `"`)
}

// Refusal says in words what r, of that name, does to pods; nothing, where only
// the message tells.
func (r Refuser) Refusal(name string) string {
	switch r {
	case ByWebhookCall:
		return fmt.Sprintf("webhook %q cannot be called", name)
	case ByWebhook:
		return fmt.Sprintf("webhook %q refuses them", name)
	case ByQuota:
		return fmt.Sprintf("quota %q does not allow them", name)
	case ByLimitRange:
		return "a LimitRange does not allow them"
	case ByPodSecurity:
		if name != "" {
			return fmt.Sprintf("Pod Security %q does not allow them", name)
		}
		return "no pod security policy allows them"
	case ByServiceAccount:
		return fmt.Sprintf("service account %q does not exist", name)
	case ByPermission:
		return "the controller itself may not create pods"
	case ByPolicy:
		return fmt.Sprintf("ValidatingAdmissionPolicy %q does not allow them", name)
	case ByPriorityClass:
		return fmt.Sprintf("priority class %q does not exist", name)
	case ByRuntimeClass:
		return fmt.Sprintf("runtime class %q does not exist", name)
	}
	return ""
}
