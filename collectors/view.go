package collectors

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

// AnyView is the Abridged of a fact that allows for every field that tables and descriptions leave out.
func AnyView(objects.Object) bool { return true }

// reads reports whether a fact is given an object. All facts get the nodes, as a
// row has what most of them look at.
func reads(abridged func(objects.Object) bool, o objects.Object) bool {
	_, node := o.(*corev1.Node)
	return node || objects.ViewOf(o) == objects.Whole || abridged != nil && abridged(o)
}

// A share is what a fact got of one list.
type share struct{ given, withheld bool }

// withhold corrects the answers to lists of which the fact did not get every object.
func (p *task) withhold() {
	for i, s := range p.shares {
		switch a := &p.answers[i]; {
		case !s.withheld || a.Gap != nil:
		case s.given:
			a.Partial, a.Complete = true, nil
		default:
			_, path, _ := strings.Cut(p.requests[i].URL, ":")
			k, _ := objects.ForPath(path)
			*a = Answered{Gap: NotListed(k.Resource, "the evidence holds "+k.Resource+" only as a table or a description")}
		}
	}
}

// NotListed is the gap of a resource of which files have no whole list.
func NotListed(resource, detail string) *Gap {
	return Gapf(NotAsked, "%s", detail).Of(NotCaptured).With("kubectl get " + resource + " -A -o yaml > " + resource + ".yaml")
}

// Covers reports whether a list has every object of a namespace, so that one which
// is not in it does not exist. The namespace of a cluster-scoped kind is "".
func (r Reply) Covers(namespace string) bool {
	return !r.Partial || slices.Contains(r.Complete, namespace)
}
