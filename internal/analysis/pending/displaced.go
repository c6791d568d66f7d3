package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// eviction is how long a preemptor may wait for its victims: twice the default grace period.
const eviction = time.Minute

// A Displacer is the workload that took the room of pods with lower priority.
type Displacer struct {
	controllers.Preemptor
	against int32
}

func (d Displacer) String() string {
	return fmt.Sprintf("%s (PriorityClass %s, priority %d) probably preempted pods of priority %d", cmp.Or(d.Workload, d.ID), d.Class, d.Priority, d.against)
}

// DisplacerOf finds a pod of higher priority that was waiting when w was created and got a node right after.
// A victim is deleted, so its replacement is all that is left of it once the Events have expired.
func DisplacerOf(w pods.Waiter, all []controllers.Preemptor) (Displacer, bool) {
	if w.Owner.Kind == "" || w.Nominated != "" || !slices.ContainsFunc(w.Said.Reasons, func(r pods.Reason) bool { return r.Kind == pods.Resources }) {
		return Displacer{}, false
	}
	for _, x := range all {
		after := x.Scheduled.Sub(w.Created)
		if x.Priority > w.Priority && !x.Created.After(w.Created) && after >= -time.Second && after <= eviction {
			return Displacer{x, w.Priority}, true
		}
	}
	return Displacer{}, false
}

// separate keeps apart the pods that the same filters reject for different causes, or since different times.
func (g *grouper) separate(x *Group, w pods.Waiter) {
	if x.Turn != Unschedulable {
		return
	}
	tooLarge := len(x.near) > 0 && !slices.ContainsFunc(x.near, func(n fit.Group) bool {
		return !slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Resource != nil && f.Resource.Requested > f.Resource.Allocatable })
	})
	if d, ok := DisplacerOf(w, g.in.Preemptors); ok && !tooLarge {
		x.displacer, x.key, x.Cause = &d, x.key+"\x00"+cmp.Or(d.Workload, d.Class), d.String()+"; now "+x.Cause
	}
	x.key += fmt.Sprint("\x00", tooLarge, w.Wave)
}

// giveBack is the way to undo a preemption.
func (d *Displacer) giveBack() []Change {
	if d == nil {
		return nil
	}
	return []Change{decide("add nodes, or lower the replicas or the priority of "+cmp.Or(d.Workload, d.ID)).
		after("list the preemptions", sh("kubectl get events -A --field-selector reason=Preempted").limited())}
}

// Name returns the namespace and name of the workload, or of the pod if it has none.
func (d Displacer) Name() string {
	_, name, _ := strings.Cut(d.Workload, " ")
	return cmp.Or(name, d.ID)
}
