package pending

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// violatesBaseline matches the violations that the level baseline rejects too. The checks of the level restricted word some of
// them in their own way. Source: k8s.io/pod-security-admission, policy/check_*.go.
var violatesBaseline = lazyregexp.New(`(?:": |, )(?:forbidden AppArmor|forbidden sysctls|host namespaces|hostPath volumes|hostPort|hostProcess|` +
	`non-default capabilities|privileged|probe or lifecycle host|procMount|seLinuxOptions)\b|` +
	`restricted volume types? [^)]*"hostPath"|seccompProfile\.type to "Unconfined"`)

// addedCapabilities matches those that a pod adds against the level restricted.
var addedCapabilities = lazyregexp.New(`must not include ((?:"\w+",? )+)in securityContext\.capabilities\.add`)

// baselineCapabilities matches a list of the capabilities that the level baseline lets a pod add.
var baselineCapabilities = lazyregexp.New(`^(?:"(?:AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)",? )+$`)

func (r refusal) meetsBaseline() bool {
	added := addedCapabilities().FindStringSubmatch(r.Message)
	return !violatesBaseline().MatchString(r.Message) && (added == nil || baselineCapabilities().MatchString(added[1]))
}

// isNodeAgent reports whether the workload is a DaemonSet that asks for access to its node.
func (r refusal) isNodeAgent() bool { return r.Kind == "DaemonSet" && !r.meetsBaseline() }

// relaxPodSecurity returns the change that gives a namespace the strictest level which admits any of the rejected pods.
// The others may have been rejected before the level was raised.
func relaxPodSecurity(namespace, present string, rejected []refusal) Change {
	level, givesUp := "baseline", "the restricted level for all pods in the namespace"
	if present != "restricted" || !slices.ContainsFunc(rejected, refusal.meetsBaseline) {
		level, givesUp = "privileged", "all Pod Security checks in the namespace"
	}
	c := Workload{Kind: "Namespace", Name: namespace}.edits("or relax the Pod Security level of namespace "+namespace+" to "+level,
		effect.Cost{Undo: effect.Journal, GivesUp: givesUp},
		podedit.Set("metadata.labels"+podedit.Key(kube.PodSecurityLabel), level))
	c.isChoice = true
	if level == "privileged" {
		return c.when("the pods need those privileges, and you trust everyone who can create pods there")
	}
	return c.when("the pods have to start before their template can be corrected")
}

// The parts of `violates PodSecurity "restricted:latest": NAME (DETAILS), NAME (DETAILS)`.
var (
	violations    = lazyregexp.New(`violates PodSecurity "[^"]*": ((?:[^()]+ \([^()]*\)(?:, )?)+)$`)
	violation     = lazyregexp.New(`(?:^|, )([^()]+?) \(([^()]*)\)`)
	demand        = lazyregexp.New(`containers? ((?:"[^"]+"(?:, )?)+) must (.*)`)
	hostNamespace = lazyregexp.New(`(host(?:Network|PID|IPC))=true`)
	quotedWord    = lazyregexp.New(`"([^"]+)"`)
)

// meetPodSecurity returns the change that ends every violation that the error lists. There is none if only the pod's
// owner can end one, as with a hostPath volume. A DaemonSet keeps its privileges, because node agents need them.
func (a applicant) meetPodSecurity() (Change, bool) {
	list := violations().FindStringSubmatch(a.Message)
	wouldStopAllPods := a.isRecreated && a.existing > 0 // and their template is no longer admitted
	if list == nil || wouldStopAllPods {
		return Change{}, false
	}
	var changes []edit.Change
	for _, m := range violation().FindAllStringSubmatch(list[1], -1) {
		for detail := range strings.SplitSeq(m[2], "; ") {
			own := a.endViolation(detail)
			if len(own) == 0 {
				return Change{}, false
			}
			changes = append(changes, own...)
		}
	}
	isRemoval := func(c edit.Change) bool { return c.Op == edit.Remove }
	takesPrivileges := slices.ContainsFunc(changes, isRemoval)
	if takesPrivileges && a.Kind == "DaemonSet" {
		return Change{}, false
	}
	s := a.subject()
	level, _, _ := strings.Cut(a.name, ":")
	summary := "set the securityContext of " + s.holder() + " to meet the Pod Security level " + level
	users := a.unprivilegedUsers(changes)
	if len(users) > 0 {
		summary += ", with user " + unprivilegedUser + " in case the image runs as root"
	}
	if a.existing > 0 {
		summary += "; the pods that this replaces cannot come back at that level"
	}
	c := s.patch(summary, slices.Concat(changes, users)...)
	if takesPrivileges {
		return c.unless("the pods need those privileges").givingUp("the privileges that the pods ask for"), true
	}
	if len(users) > 0 {
		return c.unless("the image works only as a particular user, or needs a capability"), true
	}
	return c.unless("the image runs as root, or needs a capability"), true
}

// unprivilegedUsers returns a user for each container that gets runAsNonRoot, if an attempt without one has probably failed.
// The API does not show an image's user. The files on a persistent or host volume would keep their owner.
func (a applicant) unprivilegedUsers(changes []edit.Change) (users []edit.Change) {
	keepsFiles := func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.HostPath != nil }
	if !a.wasRolledBack || slices.ContainsFunc(a.template.Volumes, keepsFiles) {
		return nil
	}
	for _, c := range podedit.Containers(a.template) {
		context := c.Path + ".securityContext"
		becomesNonRoot := slices.ContainsFunc(changes, func(x edit.Change) bool { return x.Name == context+".runAsNonRoot" })
		if becomesNonRoot && !hasOwnUser(a.template, c) {
			users = append(users, podedit.Set(context+".runAsUser", unprivilegedUser))
		}
	}
	return users
}

// hasOwnUser reports whether a container or its pod names a user other than root.
func hasOwnUser(pod *corev1.PodSpec, c podedit.Container) bool {
	var user *int64
	if pod.SecurityContext != nil {
		user = pod.SecurityContext.RunAsUser
	}
	if c.SecurityContext != nil && c.SecurityContext.RunAsUser != nil {
		user = c.SecurityContext.RunAsUser
	}
	return user != nil && *user != 0
}

// endViolation returns the changes for one detail of a violation, or none.
func (a applicant) endViolation(detail string) (changes []edit.Change) {
	for _, m := range hostNamespace().FindAllStringSubmatch(detail, -1) {
		changes = append(changes, edit.Change{Op: edit.Remove, Name: m[1]})
	}
	m := demand().FindStringSubmatch(detail)
	if m == nil || strings.HasPrefix(detail, "pod and ") {
		return changes
	}
	containers := podedit.Containers(a.template)
	for _, name := range quotedWord().FindAllStringSubmatch(m[1], -1) {
		i := slices.IndexFunc(containers, func(c podedit.Container) bool { return c.Name == name[1] })
		if i < 0 { // a webhook injects it
			return nil
		}
		changes = append(changes, podedit.Below(containers[i].Path+".securityContext", meetDemand(m[2]))...)
	}
	return changes
}

// meetDemand returns the changes of a container's securityContext for what follows "must".
func meetDemand(demand string) (changes []edit.Change) {
	switch {
	case demand == "set securityContext.allowPrivilegeEscalation=false":
		changes = append(changes, podedit.Set("allowPrivilegeEscalation", "false"))
	case demand == `set securityContext.capabilities.drop=["ALL"]`:
		changes = append(changes, podedit.Set("capabilities.drop", "[ALL]"))
	case demand == "set securityContext.runAsNonRoot=true":
		changes = append(changes, podedit.Set("runAsNonRoot", "true"))
	case strings.HasPrefix(demand, `set securityContext.seccompProfile.type to "RuntimeDefault"`):
		changes = append(changes, podedit.Set("seccompProfile.type", "RuntimeDefault"))
	case demand == "not set securityContext.privileged=true":
		changes = append(changes, edit.Change{Op: edit.Remove, Name: "privileged"})
	case strings.HasSuffix(demand, " in securityContext.capabilities.add"):
		for _, capability := range quotedWord().FindAllStringSubmatch(demand, -1) {
			changes = append(changes, edit.Change{Op: edit.Remove, Name: "capabilities.add[=" + capability[1] + "]"})
		}
	}
	return changes
}
