package pending

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A refusal is a workload whose pods are refused.
type refusal struct {
	controllers.Short
	by   controllers.Refuser
	name string // of who refuses
	last time.Time
	// limits is the quota that refuses. It is zero if that was not read.
	limits controllers.Quota
	// idleJobs are the rejected Jobs of its CronJob that have done no work, if those were read.
	idleJobs []string
}

// stale is how old a refusal is at which its workload has tried again by all
// means: controllers back off up to about 16 minutes. Source: k8s.io/client-go,
// util/workqueue, DefaultControllerRateLimiter.
const stale = 17 * time.Minute

// NotCreatedGroups puts the pods together that do not exist because the API server
// refuses them for the same reason.
func NotCreatedGroups(in Input) []Group { return notCreated(in, "") }

// Rejected returns the group of a workload whose pods are refused, with that workload as its example.
func (t Table) Rejected(id string) (Group, bool) {
	if t.grouper != nil {
		for _, g := range notCreated(t.grouper.in, id) {
			if g.Example == id {
				return g, true
			}
		}
	}
	return Group{}, false
}

func notCreated(in Input, example string) []Group {
	by := map[string]*Group{}
	of := map[string][]refusal{}
	all, newest := refusals(in), map[string]time.Time{}
	for _, r := range all {
		if key := r.key(); r.SaidAt.After(newest[key]) {
			newest[key] = r.SaidAt
		}
	}
	for _, r := range all {
		owner := pods.Owner{Kind: r.Kind, Name: r.Name}
		if r.Deployment != "" {
			owner = pods.Owner{Kind: "Deployment", Name: r.Deployment}
		}
		if in.Keep != nil && !in.Keep(r.Namespace, r.Name, owner, r.Labels) && !in.Keep(r.Namespace, r.Deployment, owner, r.Labels) {
			continue
		}
		key := r.key()
		if !r.SaidAt.IsZero() && controllers.IsChronicBeside(in.Shortage.At.Sub(r.SaidAt), in.Shortage.At.Sub(newest[key])) {
			key += "\x00chronic" // the repair of a new incident must not edit it, or make room for it
		}
		x := by[key]
		if x == nil {
			x = &Group{Turn: NotCreated, From: Message, By: r.by, Refuser: r.name, key: key, owners: map[Workload]int{}}
			by[key] = x
		}
		x.Pods += r.Missing
		o := Workload{Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}
		if r.Deployment != "" {
			o.Kind, o.Name = "Deployment", r.Deployment
		}
		x.owners[o] += r.Missing
		of[key] = append(of[key], r)
		if age := spanOf(in.Shortage.At.Sub(cmp.Or(r.SaidAt, r.last))); age > x.Oldest {
			x.Oldest = age
		}
		if !r.SaidAt.IsZero() && (x.Since.IsZero() || r.SaidAt.Before(x.Since)) {
			x.Since = r.SaidAt
		}
	}
	var out []Group
	for _, key := range slices.Sorted(maps.Keys(by)) {
		// What was said last is nearest to the present.
		x, r := by[key], slices.MaxFunc(withoutMisfits(of[key]), func(a, b refusal) int { return a.last.Compare(b.last) })
		if i := slices.IndexFunc(of[key], func(r refusal) bool { return r.ID() == example }); i >= 0 {
			r = of[key][i]
		}
		x.Workloads, x.More = workloads(x.owners)
		x.Example, x.Cause = r.ID(), cmp.Or(r.by.Refusal(r.name), "refused")
		if r.by == controllers.ByOther || r.by == controllers.ByInvalid {
			x.Cause = "the API server refuses them: " + detail(r.Message)
		}
		x.Said = r.Message
		if !r.last.IsZero() {
			x.SaidAgo = spanOf(in.Shortage.At.Sub(r.last))
		}
		x.refused, x.alike = &r, withoutMisfits(of[key])
		x.Changes = r.advise(x, in, x.alike)
		x.Changes = x.Weigh(unread)
		out = append(out, *x)
	}
	slices.SortStableFunc(out, func(a, b Group) int { return cmp.Compare(b.Pods, a.Pods) })
	return out
}

// withoutMisfits leaves out the workloads of which not one pod would fit into the empty quota, if there are others.
// They wait for a reason of their own.
func withoutMisfits(all []refusal) []refusal {
	if others := slices.DeleteFunc(slices.Clone(all), refusal.exceedsQuota); len(others) > 0 {
		return others
	}
	return all
}

func (r refusal) exceedsQuota() bool {
	m := asked().FindStringSubmatch(r.Message)
	if m == nil {
		return false
	}
	hard := amounts(m[3])
	for name, requested := range amounts(m[1]) {
		if limit, isLimited := hard[name]; isLimited && requested.Cmp(limit) > 0 {
			return true
		}
	}
	return false
}

// key is the same for the workloads that have one cause.
func (r refusal) key() string {
	ns := r.Namespace
	switch r.by {
	case controllers.ByWebhook, controllers.ByWebhookCall, controllers.ByPolicy, controllers.ByPermission, controllers.ByPriorityClass, controllers.ByRuntimeClass:
		ns = "" // the same whatever the namespace
	}
	key := strings.Join([]string{string(r.by), r.name, ns}, "\x00")
	if r.by == controllers.ByOther || r.by == controllers.ByInvalid || r.by == controllers.ByLimitRange {
		key += "\x00" + alike(r.Message)
	}
	return key
}

// refusals joins workloads that lack pods with what was said of it.
func refusals(in Input) []refusal {
	events := map[string]controllers.RefusedPod{}
	for _, e := range in.Refused {
		events[e.Kind+" "+e.Namespace+"/"+e.Name] = e
	}
	var out []refusal
	for _, s := range in.Shortage.Of {
		r := refusal{Short: s, last: s.SaidAt}
		e, ok := events[s.Kind+" "+s.ID()]
		switch {
		case ok && (r.Message == "" || e.Last.After(r.last)):
			r.Message, r.last = e.Message, e.Last
		case r.Message == "":
			continue // it lacks pods, and nobody was refused any: its controller is about to act, or another check's matter
		}
		if s.Kind != "ReplicaSet" && in.Shortage.At.Sub(r.last) > stale {
			continue // an event of then; that it lacks some now need not come of it
		}
		r.by, r.name = controllers.Classify(r.Message)
		for _, q := range in.Quotas {
			if r.by == controllers.ByQuota && q.Namespace == r.Namespace && q.Name == r.name {
				r.limits = q
			}
		}
		out = append(out, r)
	}
	return out
}

// forbidden is what stands before the API server's reason.
var forbidden = lazyregexp.New(`^.*?(?:[Pp]ods? "[^"]*" is (?:forbidden|invalid)|Error creating|failed error): `)

// detail is the API server's reason without what stands before it.
func detail(message string) string {
	for {
		rest := forbidden().ReplaceAllString(message, "")
		if rest == message || rest == "" {
			return message
		}
		message = rest
	}
}

func (r refusal) subject() subject {
	o := pods.Owner{Kind: r.Kind, Name: r.Name}
	if r.Deployment != "" {
		o = pods.Owner{Kind: "Deployment", Name: r.Deployment}
	}
	return subject{ns: r.Namespace, owner: o, labels: r.Labels, rejected: true, cronJob: r.CronJob, idleJobs: r.idleJobs}
}

// advise adds numbers to the group, and returns its changes.
func (r refusal) advise(x *Group, in Input, alike []refusal) []Change {
	s := r.subject()
	see := func(summary string, l line) []Change { return []Change{decide(summary).after(summary, l)} }
	x.Unproved = true
	switch r.by {
	case controllers.ByQuota:
		return r.quota(x, in, alike)
	case controllers.ByLimitRange:
		x.Cause += ": " + detail(r.Message)
		return append([]Change{r.withinLimits(nil)}, see("or change the limit", s.kubectl("get limitranges -o yaml"))...)
	case controllers.ByServiceAccount:
		create := decide("create the service account", s.kubectl("create serviceaccount %s", r.name[strings.Index(r.name, "/")+1:]))
		create.Cost = effect.Cost{Confined: true, Undo: "delete the service account"}
		use := s.patch("or use the default service account", podedit.Set("serviceAccountName", "default")).givingUp("the pods' own identity")
		return []Change{create.when("the pods need no special permissions"), use}
	case controllers.ByPriorityClass:
		return see("create the PriorityClass, or use an existing one", sh("kubectl get priorityclasses"))
	case controllers.ByRuntimeClass:
		return see("create the RuntimeClass, or use an existing one", sh("kubectl get runtimeclasses"))
	case controllers.ByPodSecurity:
		what := detail(r.Message)
		if _, rest, ok := strings.Cut(what, `": `); ok {
			what = rest
		}
		x.Evidence = append(x.Evidence, what)
		out := []Change{s.editor("change the pod template to meet the Pod Security level").unless("the pods need those privileges, as node agents do")}
		level, _, _ := strings.Cut(r.name, ":")
		if level == "" {
			return out
		}
		relax := relaxPodSecurity(s.ns, level, alike)
		if !slices.ContainsFunc(alike, func(o refusal) bool { return !o.isNodeAgent() }) { // none of them can comply
			out[0] = decide("move " + s.holder() + " to a namespace that admits node agents, such as kube-system").unless("its privileges are not intended")
			if s.ns == metav1.NamespaceSystem {
				out[0] = decide("move " + s.holder() + " to a namespace of its own that admits node agents").
					unless("it belongs in kube-system, as kube-proxy and network plugins do")
			}
		}
		return append(out, relax)
	case controllers.ByWebhookCall:
		x.Evidence = append(x.Evidence, detail(r.Message))
		return see("restore the webhook's backend", sh("ktriage doctor --only 'webhook-*'"))
	case controllers.ByWebhook, controllers.ByPolicy:
		x.Evidence = append(x.Evidence, detail(r.Message))
		return []Change{s.editor("change the pod template to pass admission")}
	case controllers.ByInvalid:
		if r.Kind == "StatefulSet" && len(r.Name) > longestStatefulSetName {
			return []Change{decide(fmt.Sprintf("create the StatefulSet again with a name of at most %d characters", longestStatefulSetName))}
		}
	case controllers.ByPermission:
		if principal.IsEverybody(principal.DeniedIn(r.Message)) {
			return see("give the controller valid credentials of its own", sh("ktriage doctor"))
		}
		return see("restore the controller's RBAC permissions", sh("kubectl get clusterrolebindings | grep system:controller"))
	}
	return []Change{s.editor("correct the pod template, or the default that it was given")}
}

// longestStatefulSetName leaves room for the hash in the 63 characters of the label controller-revision-hash.
const longestStatefulSetName = 52

// asked reads the numbers of a pod that a quota refused: its own demand of what
// there is too little of.
//
//	exceeded quota: small, requested: pods=1,requests.cpu=500m, used: …, limited: …
var asked = lazyregexp.New(`exceeded quota: [^,]+, requested: (.*?), used: (.*?), limited: ([^;]*)`)

// quota adds the numbers of a quota, as they are now, and what it would have to be
// raised to.
func (r refusal) quota(x *Group, in Input, alike []refusal) []Change {
	s := r.subject()
	if _, rest, ok := strings.Cut(r.Message, mustSpecify); ok {
		x.Cause = fmt.Sprintf("quota %q requires the pods to specify %s", r.name, strings.ReplaceAll(rest, " for: ", " for container "))
		x.lacksResources = true
		return []Change{s.editor("add the missing requests or limits to the pod template, or give the namespace a LimitRange with defaults")}
	}
	i := slices.IndexFunc(in.Quotas, func(q controllers.Quota) bool { return q.Namespace == r.Namespace && q.Name == r.name })
	// Of each resource: what one pod asks, what all missing ones do, and the rest
	// as it is now, or as it was said where that cannot be read.
	each, sum, hard, used := corev1.ResourceList{}, corev1.ResourceList{}, corev1.ResourceList{}, corev1.ResourceList{}
	missing := 0
	requests := map[corev1.ResourceName][]resource.Quantity{}
	for _, o := range alike {
		m := asked().FindStringSubmatch(o.Message)
		if m == nil {
			continue
		}
		missing += o.Missing
		saidUsed, saidHard := amounts(m[2]), amounts(m[3])
		for k, q := range amounts(m[1]) {
			each[k], requests[k] = q, append(requests[k], q)
			total := sum[k]
			for range min(max(o.Missing, 1), 100_000) {
				total.Add(q)
			}
			sum[k] = total
			used[k], hard[k] = saidUsed[k], saidHard[k]
			if i >= 0 {
				used[k], hard[k] = in.Quotas[i].Used[k], in.Quotas[i].Hard[k]
			}
		}
	}
	if len(each) == 0 {
		return []Change{decide("free some of the quota, or raise it").after("show the quota", s.kubectl("describe quota %s", r.name))}
	}
	var quotedUsed corev1.ResourceList // the figures should agree with the message that is quoted beside them
	if m := asked().FindStringSubmatch(r.Message); m != nil && i < 0 {
		quotedUsed = amounts(m[2])
	}
	var short, from, to []string
	var raise []edit.Change
	state := "has too little left"
	for _, k := range slices.Sorted(maps.Keys(each)) {
		h, u, e := hard[k], used[k], each[k]
		one, all := u, u
		one.Add(e)
		all.Add(sum[k])
		if i >= 0 {
			if _, limited := in.Quotas[i].Hard[k]; !limited {
				continue // the limit has been removed since, and a patch would put one back
			}
		}
		if one.Cmp(h) <= 0 {
			continue
		}
		if q, ok := quotedUsed[k]; ok {
			u = q
		}
		if u.Cmp(h) >= 0 {
			state = "is used up"
		}
		short = append(short, quotaUsage(k, h, u, requests[k]))
		raise = append(raise, podedit.Set("spec.hard"+podedit.Key(string(k)), all.String()))
		from, to = append(from, string(k)+"="+h.String()), append(to, fmt.Sprintf("the %s limit from %s to %s", k, h.String(), all.String()))
	}
	if len(short) == 0 {
		x.Cause = fmt.Sprintf("quota %q did not allow them %s, but has room for one more now; the controller tries again within 16m", r.name, ago(in.Shortage.At, r.last))
		x.Unproved = i < 0
		return []Change{{Summary: "make the controller retry now", Cost: effect.Harmless, repair: []line{{action: new(edit.Retry)}}}}
	}
	x.Cause = fmt.Sprintf("quota %q %s (%s)", r.name, state, strings.Join(short, "; "))
	x.Unproved = i < 0
	raising := Workload{Kind: "ResourceQuota", Namespace: r.Namespace, Name: r.name}.edits(
		fmt.Sprintf("raise %s in quota %s, to make room for %s", phrase.And(to), r.name, howMany(missing)),
		effect.Cost{Undo: effect.Journal, GivesUp: "the namespace's limit of " + strings.Join(from, " and ")}, raise...)
	raising.editsPolicy = true
	for _, o := range alike {
		if w := o.subject().workload(); len(x.owners) > 1 && !slices.Contains(raising.frees, w) {
			raising.frees = append(raising.frees, w)
		}
	}
	return []Change{
		raising,
		decide("or delete pods that are no longer needed").after("list the pods that use the quota", s.kubectl("get pods").limited()),
	}
}

// quotaUsage states a quota's figures for one resource: "450m cpu left, 800m needed per pod".
func quotaUsage(name corev1.ResourceName, hard, used resource.Quantity, requests []resource.Quantity) string {
	if name == corev1.ResourcePods || name == "count/pods" {
		return fmt.Sprintf("%s allowed, %s in use", checks.Count(hard.Value(), "pod"), used.String())
	}
	most := slices.MaxFunc(requests, func(a, b resource.Quantity) int { return a.Cmp(b) })
	needed := most.String()
	if slices.ContainsFunc(requests, func(q resource.Quantity) bool { return !q.Equal(most) }) {
		needed = "up to " + needed
	}
	if used.Cmp(hard) >= 0 {
		return fmt.Sprintf("none of its %s %s left, %s needed per pod", hard.String(), name, needed)
	}
	left := hard
	left.Sub(used)
	return fmt.Sprintf("%s %s left, %s needed per pod", left.String(), name, needed)
}

// howMany says for how many pods a change is.
func howMany(n int) string {
	switch n {
	case 1:
		return "the missing pod"
	case 2:
		return "both missing pods"
	}
	return fmt.Sprintf("all %d missing pods", n)
}

func ago(now, t time.Time) string {
	if t.IsZero() {
		return "some time ago"
	}
	return checks.Span(now.Sub(t)) + " ago"
}

// amounts reads "pods=1,requests.cpu=500m".
func amounts(s string) corev1.ResourceList {
	out := corev1.ResourceList{}
	for _, part := range strings.Split(s, ",") {
		k, v, ok := strings.Cut(strings.TrimSpace(part), "=")
		if !ok {
			continue
		}
		if q, err := resource.ParseQuantity(v); err == nil {
			out[corev1.ResourceName(k)] = q
		}
	}
	return out
}

// limit reads what a LimitRange refused.
//
//	maximum cpu usage per Container is 1, but limit is 2
var limit = lazyregexp.New(`(maximum|minimum) (\S+) usage per (\S+) is (\S+?)(?:,|\.  No) (?:but )?(limit|request)(?: is (\S+))?`)

// withinLimits returns the change that meets a LimitRange. Its message names no container, so the edit takes those
// of the template that are out of range. If there are none, a default or an injected container is.
func (r refusal) withinLimits(template *corev1.PodSpec) Change {
	var todo []string
	var changes []edit.Change
	for _, m := range limit().FindAllStringSubmatch(r.Message, -1) {
		name, per, text, of, side, words := corev1.ResourceName(m[2]), m[3], m[4], m[5], 1, "at most"
		if m[1] == "minimum" {
			side, words = -1, "at least"
		}
		what := fmt.Sprintf("the %s for %s of each %s to %s %s", of, name, strings.ToLower(per), words, text)
		bound, err := resource.ParseQuantity(text)
		if slices.Contains(todo, what) {
			continue
		}
		if todo = append(todo, what); template == nil || per != "Container" || err != nil {
			continue
		}
		for _, c := range podedit.Containers(template) {
			for i, list := range []corev1.ResourceList{c.Resources.Requests, c.Resources.Limits} {
				if q, ok := list[name]; ok && q.Cmp(bound) == side {
					changes = append(changes, podedit.Set(c.Path+".resources."+[]string{"requests", "limits"}[i]+podedit.Key(string(name)), text))
				}
			}
		}
	}
	return r.subject().patch("set "+cmp.Or(strings.Join(todo, ", and "), "requests and limits that the LimitRange allows"), changes...).
		unless("the pods need what they ask for")
}

// TemplateIn returns the pod spec of a workload, or nil.
func TemplateIn(o objects.Object) *corev1.PodSpec {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return &o.Spec.Template.Spec
	case *appsv1.ReplicaSet:
		return &o.Spec.Template.Spec
	case *appsv1.StatefulSet:
		return &o.Spec.Template.Spec
	case *appsv1.DaemonSet:
		return &o.Spec.Template.Spec
	}
	return nil
}
