package pods

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/events"
	"github.com/ktriage/ktriage/collectors/objects"
)

// The annotations of a claim by which schedulers and the controller of volumes
// tell each other how far it has got.
const (
	selectedNode      = "volume.kubernetes.io/selected-node"
	provisioner       = "volume.kubernetes.io/storage-provisioner"
	provisionerBefore = "volume.beta.kubernetes.io/storage-provisioner" // to 1.22 the only one
)

// A Making is a volume that is being made for a waiting pod, on the node that a
// scheduler has chosen for it. Until it is there the scheduler holds the pod, and
// says nothing of it for ten minutes.
type Making struct {
	Node string
	By   string // the provisioner, empty where nobody has written whom to ask
	Told Told   // the last warning about it; zero if there is none
}

// Volumes are the claims of pods without a node for which a scheduler has chosen one
// and that have no volume yet, by "namespace/name". They are asked for only while
// there are pods that mount claims and have no node.
var Volumes = &collectors.Fact[map[string]Making]{
	ID:    "pods.volumes",
	Doc:   "pending pods' claims that have a selected node and are being provisioned",
	Needs: []collectors.Any{Waiting},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		w, gap := Waiting.One(s)
		switch {
		case gap != nil:
			return nil, gap
		case !slices.ContainsFunc(w.Pods, mayWaitForVolume):
			return nil, collectors.Gapf(collectors.OutOfScope, "no pod without a node mounts a claim")
		}
		return []collectors.Target{All}, nil
	},
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{
			{Verb: collectors.List, URL: "kube:/api/v1/persistentvolumeclaims"},
			{Verb: collectors.List, URL: "kube:/api/v1/events?fieldSelector=" + url.QueryEscape("involvedObject.kind=PersistentVolumeClaim,type=Warning")},
		}
	},
	Partial: true, // what was said of a claim is worth having, not needed
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[map[string]Making] {
		w, _ := Waiting.One(s)
		wanted := map[string]bool{}
		for _, x := range w.Pods {
			for _, claim := range x.Mounts {
				wanted[x.Namespace+"/"+claim] = wanted[x.Namespace+"/"+claim] || mayWaitForVolume(x)
			}
		}
		out, said := map[string]Making{}, map[string]Told{}
		return collectors.Folder[map[string]Making]{
			Add: func(_ int, o objects.Object) {
				switch o := o.(type) {
				case *corev1.PersistentVolumeClaim:
					id := o.Namespace + "/" + o.Name
					if node := o.Annotations[selectedNode]; node != "" && wanted[id] && o.Status.Phase == corev1.ClaimPending && o.DeletionTimestamp == nil {
						out[id] = Making{Node: node, By: cmp.Or(o.Annotations[provisioner], o.Annotations[provisionerBefore])}
					}
				case *corev1.Event:
					id := events.Subject(o).Namespace + "/" + o.InvolvedObject.Name
					if !wanted[id] || o.InvolvedObject.Kind != "PersistentVolumeClaim" || o.Type != corev1.EventTypeWarning {
						return
					}
					if t := tellOf(o); !t.Last.Before(said[id].Last) {
						said[id] = t
					}
				}
			},
			Done: func(rs []collectors.Answered) (map[string]Making, error) {
				if rs[0].Gap != nil {
					return nil, rs[0].Gap
				}
				for id, m := range out {
					m.Told = said[id]
					out[id] = m
				}
				return out, nil
			},
		}
	},
}

func mayWaitForVolume(x Waiter) bool { return x.Node == "" && len(x.Mounts) > 0 && !x.Deleting }

// Makes returns the volume that a scheduler waits for before it gives the pod its
// node, and the claim for it. That the scheduler has found no node since then, it
// says in the pod's condition.
func Makes(made map[string]Making, w Waiter) (claim string, m Making, ok bool) {
	if w.Node != "" || w.Deleting {
		return "", Making{}, false
	}
	for _, claim := range w.Mounts {
		m, ok := made[w.Namespace+"/"+claim]
		if ok && (w.Cause == Ignored || w.Cause == Preparing || w.Cause == Failing || w.Nominated == m.Node) {
			return claim, m, true
		}
	}
	return "", Making{}, false
}

// IgnoredGroups puts the pods together at which no scheduler has looked, as Census.By
// does, without those for which one has chosen a node and a volume is being made.
// Releases before 1.35 write nothing of that into the pod.
func (w Waiters) IgnoredGroups(made map[string]Making) []Group {
	by := map[string]*Group{}
	var groups []*Group
	for _, x := range w.Pods {
		if _, _, ok := Makes(made, x); ok || x.Cause != Ignored || x.Deleting {
			continue
		}
		t := by[x.Key]
		if t == nil {
			t = &Group{Cause: Ignored, Key: x.Key}
			by[x.Key], groups = t, append(groups, t)
		}
		age := time.Duration(0)
		if !x.Since.IsZero() {
			age = max(0, w.At.Sub(x.Since))
		}
		if t.count(age, x.Undated); age >= t.Oldest {
			t.Oldest, t.Example = age, x.ID()
		}
		t.addNamespace(x.Namespace)
	}
	out := make([]Group, 0, len(groups))
	for _, t := range groups {
		out = append(out, *t)
	}
	slices.SortStableFunc(out, func(a, b Group) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Key, b.Key)) })
	return out
}
