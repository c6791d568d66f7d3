// Package finalizer has the repairs of objects that wait for a finalizer.
package finalizer

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/edit"
)

// mostRemoved is how many finalizers an operator can still judge at once.
const mostRemoved = 4

// Running returns what shows that controllers are alive. The check needs [leases.Leases] and [leases.Where].
// It may lack either, because ktriage fix finalizers reads both again, and refuses without them.
func Running(p *checks.Pass) addon.Running {
	held, _ := checks.One(p, leases.Leases)
	homes, _ := checks.One(p, leases.Where)
	running := addon.Running{Pods: homes.ReadyPods()}
	for _, l := range held.Leases {
		if l.Fresh(held.At) {
			running.Leases = append(running.Leases, l.ID())
		}
	}
	return running
}

// Repairs returns those of the objects of a namespace that the finalizers hold. The removal has a command only for one namespace.
// Kubernetes' own finalizers protect volumes that are in use and the order of deletion, so their removal is never suggested.
// Nor is that of a finalizer whose controller is alive: its cleanup can take an hour, as for a cloud database.
func Repairs(running addon.Running, namespace string, finalizers ...string) []checks.Remedy {
	foreign := slices.DeleteFunc(slices.Clone(finalizers), edit.IsBuiltInFinalizer)
	if len(foreign) == 0 && len(finalizers) > 0 {
		title := "unblock what the finalizer " + checks.List(finalizers, 3) + " waits for, such as a pod that uses the volume"
		return []checks.Remedy{{Title: title, Risk: checks.Disruptive}}
	}
	var waits []checks.Remedy
	foreign = slices.DeleteFunc(foreign, func(name string) bool {
		sign := running.SignOfLife(name)
		if sign != "" && waits == nil {
			title := "wait for the controller of the finalizer " + name + ", or correct the error in its log; " + sign + ", so it seems to be running"
			waits = []checks.Remedy{{Title: title, Risk: checks.Disruptive}}
		}
		return sign != ""
	})
	if len(foreign) == 0 && waits != nil {
		return waits
	}
	names := checks.List(foreign, mostRemoved)
	removal := checks.Remedy{
		Title:  "remove the finalizer " + names + " from the deleted objects",
		If:     "that controller was uninstalled",
		Risk:   checks.Dangerous,
		Effect: effect.Unrelated,
		Cost:   effect.Cost{GivesUp: "those objects for good, and that controller's cleanup of what they created, such as cloud resources"},
	}
	isInvalid := func(name string) bool { return len(content.IsLabelKey(name)) > 0 }
	restart := checks.Remedy{
		Title: "get the controller that owns the finalizer " + names + " running again", If: "that controller is still installed", Risk: checks.Disruptive,
	}
	if len(foreign) > 1 {
		restart.Title, restart.If = "get the controllers of the finalizers "+names+" running again", "they are still installed"
		removal.Title = "remove the finalizers " + names + " from the deleted objects"
		removal.If = "the controllers of all these finalizers were uninstalled"
	}
	if namespace != "" && len(foreign) > 0 && len(foreign) <= mostRemoved && !slices.ContainsFunc(foreign, isInvalid) {
		removal.Title += " in namespace " + namespace
		removal.Action = &edit.Finalizers{Namespace: namespace, Names: foreign}
	}
	return []checks.Remedy{restart, removal}
}
