package pending

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// An applicant is a workload whose pods are rejected, as far as it could be read.
type applicant struct {
	refusal
	template *corev1.PodSpec
	// replicas is how many pods it wants, and existing how many it has.
	replicas, existing int64
	// older are its ReplicaSets that have pods, other than the rejected one.
	older []*appsv1.ReplicaSet
	// isRecreated says that a Deployment or a StatefulSet stops all pods before it starts new ones.
	isRecreated bool
	// wasRolledBack says that a later template of the Deployment has been tried, and taken back.
	wasRolledBack bool
}

// Comply returns the changes of a group of rejected pods. The first makes their workload meet the rule that rejects them,
// if that is possible. replicaSets returns those of the workload's namespace.
func (g Group) Comply(read Reader, replicaSets func(namespace string) []*appsv1.ReplicaSet) []Change {
	if g.refused == nil || len(g.Changes) == 0 {
		return g.Changes
	}
	if !slices.Contains([]controllers.Refuser{controllers.ByQuota, controllers.ByLimitRange, controllers.ByInvalid, controllers.ByPodSecurity}, g.By) {
		return g.Changes
	}
	if first := g.Changes[0]; first.hasOnlyActions() && !first.editsPolicy { // the quota has room now
		return g.Changes
	}
	a, found := readApplicant(*g.refused, read, replicaSets)
	if g.refused.CronJob != "" {
		a, found = readCronJob(*g.refused, g.alike, read)
	}
	if !found {
		return g.Changes
	}
	change, found := a.comply()
	if !found {
		return g.Changes
	}
	change.complies = true
	others := slices.Clone(g.Changes)
	if others[0].editsPolicy {
		others[0].isChoice = true
	} else {
		others = others[1:] // it leaves the same edit to the operator
	}
	return append([]Change{change}, others...)
}

func readApplicant(r refusal, read Reader, replicaSets func(string) []*appsv1.ReplicaSet) (a applicant, found bool) {
	a.refusal = r
	var object objects.Object
	if r.Deployment != "" {
		object = read(r.subject().workload())
	}
	if a.template = TemplateIn(object); a.template == nil || len(a.template.Containers) == 0 { // older captures lack a Deployment's
		own := read(Workload{Kind: r.Kind, Namespace: r.Namespace, Name: r.Name})
		a.template, object = TemplateIn(own), cmp.Or(object, own)
	}
	switch o := object.(type) {
	case *appsv1.Deployment:
		a.replicas = int64(kube.Desired(o.Spec.Replicas))
		a.isRecreated = o.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType
		sets := slices.DeleteFunc(slices.Clone(replicaSets(r.Namespace)), func(set *appsv1.ReplicaSet) bool {
			return len(set.OwnerReferences) == 0 || set.OwnerReferences[0].Name != o.Name
		})
		a.wasRolledBack = hasWithdrawnSuccessor(sets, r.Name)
		for _, set := range sets {
			if set.Status.Replicas == 0 {
				continue
			}
			a.existing += int64(set.Status.Replicas)
			if set.Name != r.Name {
				a.older = append(a.older, set)
			}
		}
	case *appsv1.ReplicaSet:
		a.replicas, a.existing = int64(kube.Desired(o.Spec.Replicas)), int64(o.Status.Replicas)
	case *appsv1.StatefulSet:
		a.replicas = int64(kube.Desired(o.Spec.Replicas))
		a.existing = a.replicas - int64(r.Missing)
		a.isRecreated = o.Spec.UpdateStrategy.Type == appsv1.RecreateStatefulSetStrategyType
	case *appsv1.DaemonSet:
		a.replicas, a.existing = int64(o.Status.DesiredNumberScheduled), int64(o.Status.CurrentNumberScheduled)
	}
	a.replicas = max(a.replicas, int64(r.Missing), 1)
	return a, a.template != nil && len(a.template.Containers) > 0
}

// hasWithdrawnSuccessor reports whether a Deployment has a ReplicaSet without pods that is newer than the named one,
// and that has tried runAsNonRoot.
func hasWithdrawnSuccessor(sets []*appsv1.ReplicaSet, name string) bool {
	i := slices.IndexFunc(sets, func(set *appsv1.ReplicaSet) bool { return set.Name == name })
	return i >= 0 && slices.ContainsFunc(sets, func(set *appsv1.ReplicaSet) bool {
		isNonRoot := func(c podedit.Container) bool {
			return c.SecurityContext != nil && c.SecurityContext.RunAsNonRoot != nil
		}
		return kube.Desired(set.Spec.Replicas) == 0 && set.CreationTimestamp.After(sets[i].CreationTimestamp.Time) &&
			slices.ContainsFunc(podedit.Containers(&set.Spec.Template.Spec), isNonRoot)
	})
}

func (a applicant) comply() (Change, bool) {
	switch {
	case a.by == controllers.ByPodSecurity:
		return a.meetPodSecurity()
	case a.by == controllers.ByLimitRange:
		c := a.withinLimits(a.template)
		return c, c.hasOnlyActions()
	case a.by == controllers.ByInvalid:
		return a.raiseDefaultLimits()
	case strings.Contains(a.Message, mustSpecify):
		return a.specifyResources()
	}
	if a.CronJob != "" { // a Job can wait until the quota has room
		return Change{}, false
	}
	if c, found := a.rollInPlace(); found {
		return c, true
	}
	return a.fitQuota()
}

// aboveDefaultLimit matches the error for a request that exceeds the limit which a LimitRange has given its container.
var aboveDefaultLimit = lazyregexp.New(`must be less than or equal to (cpu|memory|ephemeral-storage) limit(?: of ([\w.]+))?`)

func (a applicant) raiseDefaultLimits() (Change, bool) {
	var changes []edit.Change
	var names []string
	for _, m := range aboveDefaultLimit().FindAllStringSubmatch(a.Message, -1) {
		name := corev1.ResourceName(m[1])
		if m[2] != "" && amount(amounts(m[1]+"="+m[2]), name) < leastAmounts[name] { // the LimitRange is wrong, as with 512m for 512Mi
			return Change{}, false
		}
		if slices.Contains(names, m[1]) {
			continue
		}
		names = append(names, m[1])
		for i, c := range a.template.Containers {
			request, isRequested := c.Resources.Requests[name]
			_, isLimited := c.Resources.Limits[name]
			if isRequested && !isLimited && strings.Contains(a.Message, fmt.Sprintf("spec.containers[%d].resources", i)) {
				changes = append(changes, podedit.Set("containers[name="+c.Name+"].resources.limits."+m[1], request.String()))
			}
		}
	}
	s := a.subject()
	summary := "set the " + phrase.And(names) + " limit in " + s.holder() + " to the request, which the LimitRange's default limit is below"
	return s.patch(summary, changes...).unless("the containers use more than they request"), len(changes) > 0
}

// A quotaKey is a key of a ResourceQuota that sums up a request or a limit, such as limits.cpu.
type quotaKey corev1.ResourceName

// field returns "requests" or "limits", and the resource. It returns false for any other key, such as pods.
func (k quotaKey) field() (list string, name corev1.ResourceName, ok bool) {
	list, resource, hasList := strings.Cut(string(k), ".")
	if !hasList {
		list, resource = "requests", list
	}
	name = corev1.ResourceName(resource)
	return list, name, (list == "requests" || list == "limits") && (name == corev1.ResourceCPU || name == corev1.ResourceMemory)
}

// of returns what a container counts for the key. A request defaults to the limit.
func (k quotaKey) of(c corev1.Container) int64 {
	list, name, _ := k.field()
	if _, isRequested := c.Resources.Requests[name]; list == "requests" && isRequested {
		return amount(c.Resources.Requests, name)
	}
	return amount(c.Resources.Limits, name)
}

// ofPod returns what a pod counts for the key. That is 1 for a key that counts pods.
func (k quotaKey) ofPod(spec *corev1.PodSpec) (sum int64) {
	if k == quotaKey(corev1.ResourcePods) || k == "count/pods" {
		return 1
	}
	for _, c := range spec.Containers {
		sum += k.of(c)
	}
	return sum
}

// in returns the amount of the key in a list of a quota.
func (k quotaKey) in(list corev1.ResourceList) int64 {
	quantity := list[corev1.ResourceName(k)]
	if _, name, _ := k.field(); name == corev1.ResourceCPU {
		return quantity.MilliValue()
	}
	return quantity.Value()
}

func (a applicant) left(k quotaKey) int64 { return k.in(a.limits.Hard) - k.in(a.limits.Used) }

func (a applicant) heldByOlder(k quotaKey) (sum int64) {
	for _, set := range a.older {
		sum += int64(set.Status.Replicas) * k.ofPod(&set.Spec.Template.Spec)
	}
	return sum
}

// ofPresentTemplate returns how many of the existing pods were created from the template that is now rejected.
func (a applicant) ofPresentTemplate() int64 {
	own := a.existing
	for _, set := range a.older {
		own -= int64(set.Status.Replicas)
	}
	return own
}

// share returns the most that one pod may count for a key, so that a rolling update to it can begin and finish.
func (a applicant) share(k quotaKey) int64 {
	const surge = 1
	missing := max(0, a.replicas-a.existing)
	held := a.heldByOlder(k) + a.ofPresentTemplate()*k.ofPod(a.template)
	return min(a.left(k)/(missing+surge), (a.left(k)+held)/(a.replicas+surge))
}

const mustSpecify = "must specify "

// unspecified matches each key of "must specify limits.cpu for: app,log; limits.memory for: app".
var unspecified = lazyregexp.New(`([a-z.]+) for: ([a-z0-9,-]+)`)

// The usual amounts for a container that states none. Only its owner knows what it needs, so they are generous where a quota allows.
var (
	usualRequests = map[corev1.ResourceName]int64{corev1.ResourceCPU: 100, corev1.ResourceMemory: 128 << 20}
	usualLimits   = map[corev1.ResourceName]int64{corev1.ResourceCPU: 1000, corev1.ResourceMemory: 1 << 30}
	// leastAmounts are those below which a container is unlikely to work.
	leastAmounts = map[corev1.ResourceName]int64{corev1.ResourceCPU: 10, corev1.ResourceMemory: 16 << 20}
)

// specifyResources gives the containers the requests and limits that a quota requires.
func (a applicant) specifyResources() (Change, bool) {
	template := a.template.DeepCopy()
	containers := podedit.Containers(template)
	var changes []edit.Change
	var values []string
	set := func(c *podedit.Container, list string, name corev1.ResourceName, n int64) {
		text := podedit.Quantity(string(name), n)
		changes = append(changes, podedit.Set(c.Path+".resources."+list+"."+string(name), text))
		if value := fmt.Sprintf("%s.%s=%s", list, name, text); !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		for i := range containers {
			c := &containers[i]
			needsRequest, needsLimit := a.lacks(c.Name, "requests", name), a.lacks(c.Name, "limits", name)
			request, limit := amount(c.Resources.Requests, name), int64(0)
			if needsLimit {
				limit = min(max(usualLimits[name], 2*request), a.room("limits", name)/int64(len(containers)))
				mayKillRunningPods := name == corev1.ResourceMemory && a.existing > 0 && limit < usualLimits[name]
				if mayKillRunningPods || limit < max(request, leastAmounts[name]) {
					return Change{}, false
				}
				set(c, "limits", name, limit)
			}
			if needsRequest || (needsLimit && request == 0) { // it would default to the limit
				request = min(usualRequests[name], cmp.Or(limit, usualRequests[name]), a.room("requests", name)/int64(len(containers)))
				if request < leastAmounts[name] {
					return Change{}, false
				}
				set(c, "requests", name, request)
			}
		}
	}
	s := a.subject()
	c := s.patch("set "+phrase.And(values)+" for the containers of "+s.holder()+", within the quota", changes...)
	return c.unless("the containers need more than these usual amounts"), len(changes) > 0 && a.limits.Hard != nil
}

// lacks reports whether the quota's error names a request or a limit of a container.
func (a applicant) lacks(container, list string, name corev1.ResourceName) bool {
	return slices.ContainsFunc(unspecified().FindAllStringSubmatch(a.Message, -1), func(m []string) bool {
		ofList, ofName, _ := quotaKey(m[1]).field()
		return ofList == list && ofName == name && slices.Contains(strings.Split(m[2], ","), container)
	})
}

// room is the share of one pod in all keys of the quota that limit a request or a limit.
func (a applicant) room(list string, name corev1.ResourceName) int64 {
	room := int64(1) << 62
	for key := range a.limits.Hard {
		if ofList, ofName, _ := quotaKey(key).field(); ofList == list && ofName == name {
			room = min(room, a.share(quotaKey(key)))
		}
	}
	return room
}

// exceeded returns what one pod asks for each key that the quota's error names. It returns none if the quota was not read.
func (a applicant) exceeded() corev1.ResourceList {
	m := asked().FindStringSubmatch(a.Message)
	if m == nil || a.limits.Hard == nil {
		return nil
	}
	return amounts(m[1])
}

// rollInPlace is for a rollout whose replicas fit the quota, but not beside the old ones.
func (a applicant) rollInPlace() (Change, bool) {
	asks := a.exceeded()
	if len(asks) == 0 || len(a.older) == 0 || a.existing < a.replicas || a.isRecreated {
		return Change{}, false
	}
	var old int64
	for _, set := range a.older {
		old += int64(set.Status.Replicas)
	}
	for key := range asks {
		k := quotaKey(key)
		isFreed := key != "count/pods" // that also counts pods which have ended
		if !isFreed || old*k.in(asks) > a.left(k)+a.heldByOlder(k) || k.in(asks) > a.left(k)+a.heldByOlder(k)/old {
			return Change{}, false
		}
	}
	s := a.subject()
	s.siblings.running = int(a.existing)
	return s.replaceInPlace("the quota has no room for an additional pod"), true
}

// fitQuota lowers the requests or limits of which the quota has too little, so that all replicas fit. It leaves a cut of
// more than three quarters, and any cut of a memory limit, to the operator, unless the value exceeds the whole quota.
// It leaves a template alone of which some pods run, because the cut would replace them.
func (a applicant) fitQuota() (Change, bool) {
	if a.ofPresentTemplate() > 0 {
		return Change{}, false
	}
	asks := a.exceeded()
	template := a.template.DeepCopy()
	var values []string
	for _, key := range slices.Sorted(maps.Keys(asks)) {
		k := quotaKey(key)
		list, name, isResource := k.field()
		ask := k.in(asks)
		if !isResource || ask != k.ofPod(a.template) || len(template.InitContainers) > 0 { // admission has added to it
			return Change{}, false
		}
		share, isImpossible := a.share(k), ask > k.in(a.limits.Hard)
		if _, intended, isTypo := intendedAmount(name, ask); isTypo && ask >= farBeyond*k.in(a.limits.Hard) {
			share = min(share, intended)
		}
		isRisky := share < ask/4 || (list == "limits" && name == corev1.ResourceMemory)
		if share >= ask || share < leastAmounts[name] || (isRisky && !isImpossible) {
			return Change{}, false
		}
		for i := range template.Containers {
			scaled := float64(k.of(a.template.Containers[i])) * float64(share) / float64(ask)
			lowerTo(&template.Containers[i].Resources, list, name, int64(scaled))
		}
		values = append(values, fmt.Sprintf("%s from %s to %s", key, podedit.Quantity(string(name), ask), podedit.Quantity(string(name), share)))
	}
	changes := podedit.ResourceChanges(a.template, template)
	s := a.subject()
	c := s.patch(fmt.Sprintf("lower %s for each pod of %s, so that all its pods fit the quota", phrase.And(values), s.holder()), changes...)
	return c.unless("the pods need what they ask for"), len(changes) > 0
}

// lowerTo lowers a request or a limit. A request stays within its limit.
func lowerTo(r *corev1.ResourceRequirements, list string, name corev1.ResourceName, n int64) {
	if n == 0 {
		return
	}
	if name == corev1.ResourceMemory && n > 1<<20 {
		n -= n % (1 << 20)
	}
	if list == "limits" {
		r.Limits[name] = quantityOf(name, n)
	}
	request, isRequested := r.Requests[name]
	if (isRequested && request.Cmp(quantityOf(name, n)) > 0) || (!isRequested && list == "requests") {
		if r.Requests == nil {
			r.Requests = corev1.ResourceList{}
		}
		r.Requests[name] = quantityOf(name, n)
	}
}
