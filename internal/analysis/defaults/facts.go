package defaults

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// Objects are the result of several lists. They are private, so that own rules cannot read fields that captures drop.
type Objects struct {
	byRef map[objects.Ref]objects.Object
	gaps  map[string]*collectors.Gap // by kind
}

// Get returns an object, or nil.
func (o Objects) Get(r objects.Ref) objects.Object { return o.byRef[r] }

// Gap is why the objects of one of the kinds are not all known.
func (o Objects) Gap(kinds ...string) (gap *collectors.Gap) {
	for _, k := range kinds {
		gap = cmp.Or(gap, o.gaps[k])
	}
	return gap
}

// Refs lists the objects of some kinds, in order.
func (o Objects) Refs(kinds ...string) []objects.Ref {
	all := slices.SortedFunc(maps.Keys(o.byRef), func(a, b objects.Ref) int { return cmp.Compare(a.String(), b.String()) })
	return slices.DeleteFunc(all, func(r objects.Ref) bool { return !slices.Contains(kinds, r.Kind) })
}

// InSystem names an object in kube-system.
func InSystem(kind, name string) objects.Ref {
	return objects.Ref{Kind: kind, Namespace: metav1.NamespaceSystem, Name: name}
}

// lists makes a fact of lists, whose objects are added to those of the fact before, if there is one.
func lists(id, doc string, before *collectors.Fact[Objects], paths func(*collectors.Snapshot) []string, needs ...collectors.Any) *collectors.Fact[Objects] {
	return &collectors.Fact[Objects]{
		ID: id, Doc: doc, Needs: append(needs, cluster.HowReached), Partial: true,
		Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
			if a, _ := cluster.HowReached.One(s); a.Server == "" { // nobody knows what files leave out
				return nil, collectors.Gapf(collectors.OutOfScope, "no cluster was asked")
			}
			return []collectors.Target{cluster.Self}, nil
		},
		Ask: func(s *collectors.Snapshot, _ collectors.Target) (rs []collectors.Request) {
			for _, path := range paths(s) {
				rs = append(rs, collectors.Request{Verb: collectors.List, URL: "kube:" + path})
			}
			return rs
		},
		Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Objects] {
			out := Objects{map[objects.Ref]objects.Object{}, map[string]*collectors.Gap{}}
			if before != nil {
				known, _ := before.One(s)
				maps.Copy(out.byRef, known.byRef)
				maps.Copy(out.gaps, known.gaps)
			}
			asked := paths(s)
			return collectors.Folder[Objects]{
				Add: func(i int, o objects.Object) {
					k, _ := objects.ForPath(asked[i])
					if o, err := k.Copy(o); err != nil {
						out.gaps[k.Name] = collectors.AsGap(err, collectors.Malformed)
					} else {
						out.byRef[objects.Ref{Kind: k.Name, Namespace: o.GetNamespace(), Name: o.GetName()}] = o
					}
				},
				Done: func(rs []collectors.Answered) (Objects, error) {
					for i, a := range rs {
						k, _ := objects.ForPath(asked[i])
						if a.Partial {
							a.Gap = collectors.NotListed(k.Resource, "the input may lack some "+k.Resource)
						}
						out.gaps[k.Name] = cmp.Or(out.gaps[k.Name], a.Gap)
					}
					return out, nil
				},
			}
		},
	}
}

// Names has the metadata of what add-ons refer to.
var Names = lists("setup.system-names", "the names of the ServiceAccounts and ConfigMaps in kube-system", nil, func(*collectors.Snapshot) []string {
	return []string{"/api/v1/namespaces/kube-system/serviceaccounts", "/api/v1/namespaces/kube-system/configmaps"}
})

// Addons adds the workloads and Services to Names.
var Addons = lists("setup.addons", "the Deployments, DaemonSets and Services in kube-system", Names, func(*collectors.Snapshot) []string {
	return []string{"/apis/apps/v1/namespaces/kube-system/deployments", "/apis/apps/v1/namespaces/kube-system/daemonsets", "/api/v1/namespaces/kube-system/services"}
}, Names)

// ByKubeadm does not go by resemblance: the cluster must have kubeadm's ConfigMap.
var ByKubeadm = &collectors.Fact[bool]{
	ID:      "setup.by-kubeadm",
	Doc:     "whether kubeadm set the cluster up",
	Needs:   []collectors.Any{Names, cluster.WhatKind},
	Targets: collectors.Single(cluster.Self),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (bool, error) {
		names, _ := Names.One(s)
		kind, _ := cluster.WhatKind.One(s)
		uses := kind.Distribution == cluster.Kubeadm || distro.Named(string(kind.Distribution)).Signs.UsesKubeadm
		return uses && names.Get(InSystem("ConfigMap", "kubeadm-config")) != nil, nil
	},
}

// Policy is what the cluster should have.
var Policy = &collectors.Fact[[]Default]{
	ID:      "setup.default-policy",
	Doc:     "the roles and bindings that the cluster's version of Kubernetes and kubeadm create",
	Needs:   []collectors.Any{cluster.Version, Names, ByKubeadm},
	Targets: collectors.Single(cluster.Self),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) ([]Default, error) {
		v, gap := cluster.Version.One(s)
		if gap != nil {
			return nil, gap
		}
		if kubeadm, _ := ByKubeadm.One(s); !kubeadm {
			return Upstream(v.Minor), nil
		}
		names, _ := Names.One(s)
		return append(Upstream(v.Minor), Kubeadm(v, func(name string) bool { return names.Get(InSystem("ServiceAccount", name)) != nil })...), nil
	},
}

func rbacPath(kind, namespace string) string {
	if namespace != "" {
		namespace = "namespaces/" + namespace + "/"
	}
	return "/apis/rbac.authorization.k8s.io/v1/" + namespace + strings.ToLower(kind) + "s"
}

var labelled = lists("setup.labelled-rbac", "the roles and bindings with the label of the bootstrap policy, and kubeadm's", nil, func(s *collectors.Snapshot) (paths []string) {
	policy, _ := Policy.One(s)
	for _, d := range policy {
		query := "?labelSelector=" + url.QueryEscape(bootstrapLabel+"="+bootstrapValue)
		if d.Kubeadm {
			query = "?fieldSelector=" + url.QueryEscape("metadata.name="+d.Name)
		}
		paths = append(paths, rbacPath(d.Kind, "")+query)
	}
	return slices.Compact(paths)
}, Policy)

// RBAC lists a whole kind only if a default seems to be missing: it may have lost its label, or another binding may replace it.
var RBAC = lists("setup.rbac", "the default roles and bindings, and all of a kind of which one is missing", labelled, func(s *collectors.Snapshot) (paths []string) {
	policy, _ := Policy.One(s)
	have, _ := labelled.One(s)
	for _, d := range policy {
		if len(have.byRef) > 0 && have.Gap(d.Kind) == nil && (have.Get(d.Ref) == nil || len(have.Unbound(d)) > 0) {
			paths = append(paths, rbacPath(d.Kind, d.Namespace))
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}, Policy, labelled)

// A Config is the ConfigMap of an add-on, as allowlist.AddonFiles leaves it.
type Config struct {
	Files map[string]string `json:"data"`
}

// Configs has a target for each ConfigMap, by its name.
var Configs = &collectors.Fact[Config]{
	ID:    "setup.addon-configs",
	Doc:   "the settings in the ConfigMaps coredns and kube-proxy of a kubeadm cluster",
	Needs: []collectors.Any{ByKubeadm},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if kubeadm, _ := ByKubeadm.One(s); !kubeadm {
			return nil, nil
		}
		return []collectors.Target{{Component: collectors.Cluster, Name: "coredns"}, {Component: collectors.Cluster, Name: "kube-proxy"}}, nil
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "kube:/api/v1/namespaces/kube-system/configmaps/" + t.Name}}
	},
	Read: func(rs []collectors.Answered) (c Config, err error) {
		if rs[0].Status >= 500 {
			return c, collectors.Gapf(collectors.ServerError, "%s: answered %d", rs[0].From, rs[0].Status)
		}
		if err = json.Unmarshal(allowlist.Metadata(rs[0].Body), &c); err != nil {
			return c, err
		}
		for name, text := range c.Files {
			c.Files[name] = redact.Text(text)
		}
		return c, nil
	},
}
