package trace

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

const (
	maxRequests = 60
	maxOrigins  = 6 // of one problem or group
)

// A Tracer reads each object at most once. It is not safe for concurrent use.
type Tracer struct {
	snap  *collectors.Snapshot
	fetch func(*collectors.Fact[[]objects.Object]) listing
	lists map[string]listing
}

type listing struct {
	items []objects.Object
	gap   *collectors.Gap
}

// New returns a Tracer for the problems of snap. It sends no request once ctx is done.
func New(ctx context.Context, src collectors.Source, opts collectors.Options, snap *collectors.Snapshot) *Tracer {
	return &Tracer{snap: snap, lists: map[string]listing{}, fetch: func(f *collectors.Fact[[]objects.Object]) listing {
		items, gap := f.One(collectors.Collect(ctx, src, snap.At, 0, opts, f).Snapshot)
		return listing{items, gap}
	}}
}

// anyNamespace selects the objects of all namespaces.
const anyNamespace = "*"

// PodsNamed returns the pods of all namespaces that have a name.
func (t *Tracer) PodsNamed(name string) (all []*corev1.Pod) {
	for _, o := range t.list(podKind, anyNamespace, name).items {
		all = append(all, o.(*corev1.Pod))
	}
	return all
}

// Pod returns nil if the pod does not exist or cannot be read.
func (t *Tracer) Pod(namespace, name string) *corev1.Pod {
	p, _ := t.get(podKind, namespace, name).(*corev1.Pod)
	return p
}

// MayServe reports whether a Service selects a pod, or the Services cannot be read.
func (t *Tracer) MayServe(p *corev1.Pod) bool {
	services := t.list(kind{"v1", "Service"}, p.Namespace, "")
	return services.gap != nil || slices.ContainsFunc(services.items, func(o objects.Object) bool {
		selector := o.(*corev1.Service).Spec.Selector
		return len(selector) > 0 && labels.SelectorFromSet(selector).Matches(labels.Set(p.Labels))
	})
}

// WorkloadOf returns the Deployment or other controller of a pod, or nil if it has none that can be read.
func (t *Tracer) WorkloadOf(p *corev1.Pod) objects.Object {
	owner := pods.OwnerOf(p)
	return t.edited(pending.Workload{Kind: owner.Kind, Namespace: p.Namespace, Name: owner.Name})
}

// list reads the objects of a kind. Namespace and name may be empty.
func (t *Tracer) list(k kind, namespace, name string) listing {
	if _, ok := objects.Of(k.apiVersion, k.name); !ok {
		return listing{gap: collectors.Gapf(collectors.OutOfScope, "ktriage does not read %s objects", k.name)}
	}
	return t.read(fact(k, namespace, name))
}

// read returns the objects of a fact.
func (t *Tracer) read(f *collectors.Fact[[]objects.Object]) listing {
	l, ok := t.lists[f.ID]
	if !ok && len(t.lists) >= maxRequests {
		return listing{gap: collectors.Gapf(collectors.NotAsked, "over the limit of %d requests", maxRequests)}
	}
	if !ok {
		l = t.fetch(f)
		t.lists[f.ID] = l
	}
	return l
}

// get returns nil if the object does not exist or cannot be read.
func (t *Tracer) get(k kind, namespace, name string) objects.Object {
	if name != "" {
		if l := t.list(k, namespace, name); len(l.items) > 0 {
			return l.items[0]
		}
	}
	return nil
}

// field returns the origin of one object's field, if the object can be read.
func (t *Tracer) field(k kind, namespace, name, field, effect string) []origin.Origin {
	if o := t.get(k, namespace, name); o != nil {
		return []origin.Origin{k.origin(o, field, effect)}
	}
	return nil
}

// fact selects even a single object with a list, which needs no RBAC verb beyond those of the checks.
func fact(k kind, namespace, name string, fields ...string) *collectors.Fact[[]objects.Object] {
	known, _ := objects.Of(k.apiVersion, k.name)
	path := known.Path()
	if namespace != "" && namespace != anyNamespace {
		path = strings.TrimSuffix(path, known.Resource) + "namespaces/" + url.PathEscape(namespace) + "/" + known.Resource
	}
	if name != "" {
		fields = append(fields, "metadata.name="+name)
	}
	if len(fields) > 0 {
		path += "?fieldSelector=" + url.QueryEscape(strings.Join(fields, ","))
	}
	return &collectors.Fact[[]objects.Object]{
		ID:      "origin " + path,
		Targets: collectors.Single(collectors.Target{Component: collectors.Cluster}),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.List, URL: "kube:" + path}}
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]objects.Object] {
			var items []objects.Object
			others := false // files answer with all that they hold, which need not be all there is
			return collectors.Folder[[]objects.Object]{
				Add: func(_ int, o objects.Object) {
					isInNamespace := namespace == anyNamespace || o.GetNamespace() == namespace
					if isInNamespace && (name == "" || o.GetName() == name) {
						items = append(items, o) // no other fact shares this list
					} else {
						others = true
					}
				},
				Done: func([]collectors.Answered) ([]objects.Object, error) {
					if others && len(items) == 0 {
						return nil, collectors.Gapf(collectors.NotAsked, "%s is not in the input", path)
					}
					return items, nil
				},
			}
		},
	}
}

// finish dates the origins, and drops repeats and those that say nothing.
func (t *Tracer) finish(found []origin.Origin, symptom time.Time) (out []origin.Origin) {
	now, _ := cluster.Now(t.snap)
	if now.IsZero() {
		now = t.snap.At
	}
	for _, o := range found {
		if o.Summary == "" {
			o = o.Dated(symptom, now)
		}
		repeated := slices.ContainsFunc(out, func(x origin.Origin) bool {
			return x.Kind == o.Kind && x.Namespace == o.Namespace && x.Name == o.Name && x.Effect == o.Effect
		})
		if !repeated && (o.Effect != "" || o.Action != "") && len(out) < maxOrigins {
			out = append(out, o)
		}
	}
	return out
}

func newestFirst(found []origin.Origin) []origin.Origin {
	slices.SortStableFunc(found, func(a, b origin.Origin) int { return b.Time.Compare(a.Time) })
	return found
}
