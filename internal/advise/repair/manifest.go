package repair

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// Manifest returns the edit that repairs a finding about a static pod, if one is known. It covers the replicas that
// have the same fault.
func Manifest(s *collectors.Snapshot, f checks.Finding, of Subject) []checks.Remedy {
	all := pods(s)
	p, ok := find(all, of)
	if !ok {
		return nil
	}
	r := p.withOtherRejected(p.repair(f))
	if r.Title == "" {
		return nil
	}
	nodes := []string{p.node}
	for _, q := range all {
		if q.name == p.name && q.node != p.node && r.Action != nil && p.sharesFault(q, f, r.Action.(*edit.File).Changes) {
			nodes = append(nodes, q.node)
		}
	}
	slices.Sort(nodes)
	r.On = strings.Join(nodes, ",")
	return []checks.Remedy{r}
}

// sharesFault reports whether a replica has the flags that an edit corrects, and suffers from them. A standby is Ready
// with the flags that cripple the leader.
func (p faultyPod) sharesFault(q pod, f checks.Finding, changes []edit.Change) bool {
	staysReady := shows(f, condition.ControllerDisabled) || shows(f, condition.ClientThrottled) || waitsForAudit(f)
	if (q.healthy && !staysReady) || q.image != p.image {
		return false
	}
	return !slices.ContainsFunc(changes, func(c edit.Change) bool {
		name := c.Name
		if c.Op == edit.RemoveGate {
			name = "feature-gates"
		}
		value, set := q.flags[name]
		mayBeDefault := shows(f, condition.ClientThrottled) && len(q.flags) > 0 // the restart hands the Lease to a standby
		return c.Op != edit.SetGate && (value != p.flags[name] || (!set && !mayBeDefault))
	})
}

func shows(f checks.Finding, k condition.Kind) bool {
	return f.Observation.Kind == k || f.Observation.Blames == k
}

func (p faultyPod) repair(f checks.Finding) checks.Remedy {
	value := func(k condition.Key) string { return cmp.Or(f.Values(k)...) }
	is := func(k condition.Kind) bool { return shows(f, k) }
	switch {
	case strings.HasSuffix(p.broken, host.NoVolume):
		return p.pairVolumes()
	case p.broken != "":
		return p.untab()
	case value(condition.UnknownFlag) != "":
		return p.unknownFlag(value(condition.UnknownFlag))
	case value(condition.RejectedGate) != "":
		return p.dropGate(value(condition.RejectedGate))
	case value(condition.InvalidFlag) != "" && is(condition.ConfigInvalid):
		return p.invalidValue(value(condition.InvalidFlag), setup.MentionsOf(f).String())
	case value(condition.MissingFile) != "":
		return p.missingFile(value(condition.MissingFile), value(graph.SimilarFile))
	case waitsForAudit(f):
		return p.batchAudit()
	case is(condition.EncryptionFailing):
		return p.restoreEncryption()
	case is(condition.ImageUnavailable):
		return p.restoreImage()
	case is(condition.OOMKilled) && !f.Has(condition.NodeMemory):
		return p.lift("memory", p.memory)
	case is(condition.CPUThrottled):
		return p.lift("cpu", p.cpu)
	case is(condition.ControllerDisabled):
		return p.defaultControllers()
	case is(condition.ClientThrottled):
		return p.defaultRate()
	case is(condition.SeatsExhausted):
		return p.defaultInflight(f.Values(condition.FlagName))
	case is(condition.CertUntrusted) && f.Observation.Logged:
		return p.trustClusterCA()
	case is(condition.ConfigInvalid):
		return p.align(setup.MentionsOf(f).String())
	}
	return checks.Remedy{}
}

// untab indents the flags as kubeadm does, if an editor put a tab before one.
func (p faultyPod) untab() checks.Remedy {
	if !interpret.HasClass(p.broken, "yaml-tab") {
		return checks.Remedy{}
	}
	return p.edit("replace the tabs before flags with spaces", edit.Change{Op: edit.Untab})
}

// pairVolumes leaves etcd alone, which would start without its data on a volume that is not the intended one.
func (p faultyPod) pairVolumes() checks.Remedy {
	if p.component == string(cluster.RoleEtcd) {
		return checks.Remedy{}
	}
	return p.edit("give that volumeMount the pod's unused volume, or else the same path of the node", edit.Change{Op: edit.PairVolumes})
}

// missingFile corrects a path, or mounts a file that is on the node but not in the container. similar is the name of a file
// beside it that is one typo away, if there is one.
func (p faultyPod) missingFile(file, similar string) checks.Remedy {
	names := p.flagNames()
	i := slices.IndexFunc(names, func(name string) bool { return p.flags[name] == file })
	if i < 0 || !plain(file) || !path.IsAbs(file) {
		return checks.Remedy{}
	}
	if names[i] == auditLog && !kube.IsMounted(p.mounts, file) {
		return p.mountAuditLog()
	}
	shared := agreed(p.replicas, func(q pod) string { return q.flags[names[i]] })
	usual := defaultFiles(p.component)[names[i]]
	switch {
	case shared != file && plain(shared) && kube.IsMounted(p.mounts, shared) && !ownValue().MatchString(names[i]):
		r := p.repoint(fmt.Sprintf("set --%s to %s, as on %s", names[i], shared, p.replicas[0].node), file, shared)
		if typo(file, shared) && shared == usual {
			return r
		}
		return borrowing(names[i], r)
	case usual != file && typo(file, usual):
		return p.repoint(fmt.Sprintf("correct --%s to %s", names[i], usual), file, usual)
	case usual != file && plain(similar) && kube.IsMounted(p.mounts, file):
		meant := path.Join(path.Dir(file), similar)
		r := borrowing(names[i], p.repoint(fmt.Sprintf("correct --%s to %s", names[i], meant), file, meant))
		r.If = "the path is mistyped and no file was lost"
		return r
	case len(p.mounts) == 0 || kube.IsMounted(p.mounts, file):
		return checks.Remedy{}
	}
	title, changes := "mount "+file+" into the container", []edit.Change{{Op: edit.Mount, Name: file}}
	// Otherwise the audit log would be written inside the container, and be lost at each restart.
	if dir := p.auditLogDir(); names[i] == "audit-policy-file" && dir != "" && !kube.IsMounted(p.mounts, p.flags[auditLog]) {
		title, changes = "mount "+file+" and "+dir+" into the container", append(changes, edit.Change{Op: edit.MountWritable, Name: dir})
	}
	return p.introducing(names[i], p.edit(title, changes...))
}

// repoint corrects every flag that names a file.
func (p faultyPod) repoint(title, old, new string) checks.Remedy {
	var changes []edit.Change
	for _, name := range p.flagNames() {
		if p.flags[name] == old {
			changes = append(changes, setFlag(name, new))
		}
	}
	return p.edit(title, changes...)
}

// restoreImage goes back to the image of the healthy replicas, or to the release of the node's other components.
func (p faultyPod) restoreImage() checks.Remedy {
	image, source := agreed(p.replicas, func(q pod) string { return q.image }), "the other replicas run"
	isEtcd := func(q pod) bool { return q.component == string(cluster.RoleEtcd) }
	if image == "" && !isEtcd(p.pod) {
		source = "matches the node's other components"
		image = agreed(slices.DeleteFunc(slices.Clone(p.neighbours), isEtcd), func(q pod) string {
			if !strings.Contains(q.image, "/"+q.component+":") || strings.Contains(q.image, "@") {
				return ""
			}
			return strings.Replace(q.image, "/"+q.component+":", "/"+p.component+":", 1)
		})
	}
	if image == p.image || !plain(image, p.image) {
		return checks.Remedy{}
	}
	r := p.edit(fmt.Sprintf("set the image to %s, which %s", image, source), edit.Change{Op: edit.SetImage, Name: image})
	// An upgrade moves by one minor version, a node and a component at a time. A tag that is further off is a typo.
	upgrading := minorsApart(image, p.image) == 1 ||
		slices.ContainsFunc(p.neighbours, func(q pod) bool { return !isEtcd(q) && minorsApart(image, q.image) > 0 })
	switch {
	case isEtcd(p.pod): // an older etcd may not read what a newer one wrote
		r.Unless = "this member has run a newer etcd"
	case upgrading:
		r.Unless = "an upgrade is under way (in that case, make " + p.image + " available instead)"
	}
	return r
}

// minorsApart returns by how many minor versions the tags of two images differ, or 0 if one is not a version.
func minorsApart(a, b string) int {
	m, n := kube.ImageMinor(a), kube.ImageMinor(b)
	if m == 0 || n == 0 {
		return 0
	}
	return max(m-n, n-m)
}

// deliberate is the memory limit from which the component could run, so that the limit may be what protects etcd.
const deliberate = 2 << 30

// lift removes a resource limit. A higher one is a decision, since the node may lack that memory.
func (p faultyPod) lift(name, limit string) checks.Remedy {
	q, err := resource.ParseQuantity(limit)
	if err != nil || q.Sign() <= 0 {
		return checks.Remedy{}
	}
	if name == "cpu" || q.Value() < deliberate {
		return p.edit(fmt.Sprintf("remove the %s limit of %s", name, limit), edit.Change{Op: edit.RemoveLimit, Name: name})
	}
	q.Add(q)
	r := p.edit(fmt.Sprintf("raise the memory limit from %s to %s", limit, &q), edit.Change{Op: edit.SetLimit, Name: name, Value: q.String()})
	r.If = "the node has enough free memory for the new limit"
	return r
}
