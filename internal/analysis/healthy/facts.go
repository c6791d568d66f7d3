package healthy

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
)

// URL is where a source has the record that a run was given. Captures keep the reply.
const URL = "config:/last-healthy"

// Given is nil if the run has no record.
var Given = &collectors.Fact[*Record]{
	ID:      "healthy.record",
	Doc:     "the record of the last healthy run",
	Partial: true,
	Targets: collectors.Single(cluster.Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: URL}}
	},
	Read: func(rs []collectors.Answered) (*Record, error) {
		if rs[0].Gap != nil {
			return nil, nil
		}
		return Decode(rs[0].Body)
	},
}

// steering lists the objects that steer the control plane. All but the PriorityClasses are listed for other facts anyway.
var steering = []string{
	"/api/v1/nodes",
	"/api/v1/resourcequotas",
	"/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
	"/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies",
	"/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
	"/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
	"/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
	"/apis/apiregistration.k8s.io/v1/apiservices",
	"/apis/apps/v1/daemonsets",
	"/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas",
	"/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
	"/apis/scheduling.k8s.io/v1/priorityclasses",
	"/apis/storage.k8s.io/v1/storageclasses",
}

// mostOfKind keeps a record small. A kind with more objects is left out.
const mostOfKind = 250

// A listing is what a run has listed of the steering objects.
type listing struct {
	Setup
	// Stalled has the DaemonSets whose last edit has not rolled out, as "DaemonSet NAMESPACE/NAME".
	Stalled []string
}

var listed = &collectors.Fact[listing]{
	ID:      "healthy.steering-objects",
	Doc:     "the settings of the nodes, DaemonSets, quotas, admission, flow control, API extensions, PriorityClasses and StorageClasses",
	Needs:   []collectors.Any{cluster.HowReached},
	Partial: true,
	Targets: defaults.Names.Targets,
	Ask: func(*collectors.Snapshot, collectors.Target) (rs []collectors.Request) {
		for _, path := range steering {
			rs = append(rs, collectors.Request{Verb: collectors.List, URL: "kube:" + path})
		}
		return rs
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[listing] {
		parts := make([][]Part, len(steering))
		var stalled []string
		return collectors.Folder[listing]{
			Add: func(i int, o objects.Object) {
				if len(parts[i]) > mostOfKind {
					return
				}
				k, _ := objects.ForPath(steering[i])
				p := partOf(k.Name, o)
				parts[i] = append(parts[i], p)
				if rollout.IsEditStalled(o) {
					stalled = append(stalled, p.Kind+" "+p.Name)
				}
			},
			Done: func(rs []collectors.Answered) (s listing, _ error) {
				s.Stalled = stalled
				for i, a := range rs {
					if k, _ := objects.ForPath(steering[i]); a.Gap == nil && !a.Partial && len(parts[i]) <= mostOfKind {
						s.Kinds, s.Parts = append(s.Kinds, k.Name), append(s.Parts, parts[i]...)
					}
				}
				return s, nil
			},
		}
	},
}

// Objects are the API objects of a record.
var Objects = &collectors.Fact[Setup]{
	ID:      "healthy.objects",
	Doc:     "the settings of the objects that steer the control plane, of the add-ons in kube-system, and of the default roles and bindings",
	Needs:   []collectors.Any{listed, defaults.Names, defaults.Addons, defaults.Configs, defaults.Policy, defaults.RBAC},
	Targets: collectors.Single(cluster.Self),
	Derive: func(snap *collectors.Snapshot, _ collectors.Target) (Setup, error) {
		all, gap := listed.One(snap)
		s := all.Setup
		if gap != nil {
			return s, gap
		}
		s.Kinds, s.Parts = slices.Clone(s.Kinds), slices.Clone(s.Parts)
		if addons, gap := defaults.Addons.One(snap); gap == nil {
			s.addAddons(snap, addons)
		}
		names, _ := defaults.Names.One(snap) // which tell whether kubeadm's roles are among the defaults
		if rbac, gap := defaults.RBAC.One(snap); gap == nil && names.Gap("ConfigMap", "ServiceAccount") == nil {
			policy, _ := defaults.Policy.One(snap)
			for _, d := range policy {
				switch o := rbac.Get(d.Ref); {
				case rbac.Gap(d.Kind) != nil:
				case o != nil:
					s.add(partOf(d.Kind, o))
				default:
					s.Absent = append(s.Absent, d.Kind+" "+strings.TrimPrefix(d.Namespace+"/"+d.Name, "/"))
				}
			}
		}
		s.limitObjects()
		return s, nil
	},
}

func (s *Setup) add(p Part) {
	if s.Parts = append(s.Parts, p); !slices.Contains(s.Kinds, p.Kind) {
		s.Kinds = append(s.Kinds, p.Kind)
	}
}

// addAddons adds what kube-system has. Of most ConfigMaps only the time of the last write is known. That counts if a workload
// or kubeadm reads it: others hold a status, and are written all the time.
func (s *Setup) addAddons(snap *collectors.Snapshot, have defaults.Objects) {
	mounted := map[string]bool{"kubeadm-config": true, "kubelet-config": true}
	for _, r := range have.Refs("Deployment", "DaemonSet") {
		var volumes []corev1.Volume
		switch o := have.Get(r).(type) {
		case *appsv1.Deployment:
			volumes = o.Spec.Template.Spec.Volumes
		case *appsv1.DaemonSet:
			volumes = o.Spec.Template.Spec.Volumes
		}
		for _, v := range volumes {
			if v.ConfigMap != nil {
				mounted[v.ConfigMap.Name] = true
			}
		}
	}
	for _, kind := range []string{"Deployment", "Service", "ServiceAccount", "ConfigMap"} {
		if have.Gap(kind) != nil || len(have.Refs(kind)) > mostOfKind {
			continue
		}
		s.Kinds = append(s.Kinds, kind)
		for _, r := range have.Refs(kind) {
			p := partOf(kind, have.Get(r))
			if kind == "ConfigMap" && mounted[r.Name] {
				p.Values[Revision] = have.Get(r).GetResourceVersion()
				if c, gap := defaults.Configs.Of(snap, collectors.Target{Component: collectors.Cluster, Name: r.Name}); gap == nil {
					p.Object = configMapJSON(have.Get(r), c.Files)
				}
			}
			s.add(p)
		}
	}
}

// A History is the record that a run was given, and how the objects have changed since. The record may be nil.
type History struct {
	Record  *Record
	Changes []Change
	// Kinds were compared.
	Kinds []string

	now     Setup
	addons  defaults.Objects
	files   map[string]map[string]string // of the add-ons' ConfigMaps, by NAMESPACE/NAME and key
	stalled []string                     // as in a [listing], with the Deployments of kube-system
}

// Since compares the objects with the record.
var Since = &collectors.Fact[History]{
	ID:      "healthy.changes",
	Doc:     "how the objects that steer the control plane have changed since the last healthy run",
	Needs:   []collectors.Any{Given, Objects, listed, defaults.Addons, defaults.Configs},
	Targets: collectors.Single(cluster.Self),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (h History, _ error) {
		now, _ := Objects.One(s)
		if given, _ := Given.One(s); given != nil && !given.IsOfAnotherCluster(now) {
			h.Record, h.now = given, now
			h.addons, _ = defaults.Addons.One(s) // without them, no ConfigMap is compared
			h.files = addonFiles(s)
			h.stalled = stalledWorkloads(s, h.addons)
			h.Changes = h.Record.Compare(now)
			h.Kinds = slices.DeleteFunc(slices.Clone(now.Kinds), func(k string) bool { return !slices.Contains(h.Record.Setup.Kinds, k) })
		}
		return h, nil
	},
}

func addonFiles(s *collectors.Snapshot) map[string]map[string]string {
	files := map[string]map[string]string{}
	configs, _ := defaults.Configs.Answers(s) // without them, no file is compared
	for _, a := range configs {
		if a.Gap == nil {
			files["kube-system/"+a.Target.Name] = a.Value.Files
		}
	}
	return files
}

func stalledWorkloads(s *collectors.Snapshot, addons defaults.Objects) []string {
	all, _ := listed.One(s)
	stalled := slices.Clone(all.Stalled)
	for _, r := range addons.Refs("Deployment") {
		if rollout.IsEditStalled(addons.Get(r)) {
			stalled = append(stalled, r.String())
		}
	}
	return stalled
}
