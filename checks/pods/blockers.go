package pods

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/pods"
)

// A blocker is another object that an unschedulable pod waits for.
type blocker struct {
	text  string
	cause condition.Kind // empty if the object's own reason is unknown
	class string         // the StorageClass that is missing
	node  string         // on which it is
	claim string         // that has no volume, as NAMESPACE/NAME
}

func exampleOf(p *checks.Pass, g pods.Group) pods.Waiter {
	waiters, _ := checks.One(p, pods.Waiting) // it shares its request with the group
	namespace, name, _ := strings.Cut(g.Example, "/")
	w, _ := waiters.Find(namespace, name)
	return w
}

// blockerOf follows the scheduler's message about a group's example to the object behind it.
func blockerOf(p *checks.Pass, g pods.Group) blocker {
	w := exampleOf(p, g)
	lacks := func(k pods.Kind) bool {
		return slices.ContainsFunc(g.Reasons, func(r pods.Reason) bool { return r.Kind == k })
	}
	switch {
	case w.Nominated != "":
		return victimOf(p, w)
	case lacks(pods.Volume):
		return claimOf(p, w)
	}
	return blocker{}
}

func victimOf(p *checks.Pass, w pods.Waiter) blocker {
	text := "preemption on " + w.Nominated + " has not finished"
	terminating, _ := checks.One(p, controllers.TerminatingOn) // large clusters do not list their pods
	if victim, ok := terminating[w.Nominated]; ok {
		text += ": pod " + victim.ID + " is still Terminating"
		if victim.Finalizer != "" {
			text += ", blocked by finalizer " + victim.Finalizer
		}
	}
	return blocker{text: text, node: w.Nominated}
}

func claimOf(p *checks.Pass, w pods.Waiter) blocker {
	unbound, _ := checks.One(p, controllers.ComparedClaims) // without it, the scheduler's message stands alone
	for _, name := range w.Mounts {
		if claim, ok := unbound[w.Namespace+"/"+name]; ok {
			b := blocker{text: fmt.Sprintf("PersistentVolumeClaim %s/%s: %s", w.Namespace, name, claim.Why), claim: w.Namespace + "/" + name}
			if claim.ClassMissing {
				b.cause = condition.StorageClassMissing
				b.class = claim.Class
			}
			return b
		}
	}
	quotas, _ := checks.One(p, controllers.QuotaNumbers)
	if left := controllers.StorageLeft(quotas, w.Namespace); left != "" && w.Said.LacksClaim() {
		return blocker{text: left}
	}
	return blocker{}
}

// annotate makes the blocker the finding's cause if all pods share it, but for chronic ones.
func (b blocker) annotate(v *checks.Verdict, shared bool) {
	if b.text != "" {
		v.With(condition.Node, b.node)
	}
	if shared {
		v.Blames(b.cause).With(condition.StorageClass, b.class)
	}
}
