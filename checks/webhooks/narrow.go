package webhooks

import (
	"fmt"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A narrowing says which requests a failing webhook must no longer get.
type narrowing struct {
	controlPlane bool // Lease renewals and status updates
	ownNamespace bool // the writes that would restore its backend
	lateAnswers  bool // no request waits for over a second
}

// narrow adds one repair that narrows every webhook with the backend of some failing ones, followed by the repair of that
// backend. The backend's pods cannot be replaced before that. It reports whether any webhook needs it.
func narrow(p *checks.Pass, v *checks.Verdict, failing []hook, needs func(hook) narrowing, restore checks.Remedy) bool {
	var steps []checks.Remedy
	lowersTimeout := false
	for _, c := range configurations(p) {
		affected := slices.DeleteFunc(slices.Clone(c), func(h hook) bool {
			return !slices.ContainsFunc(failing, h.sharesBackend) || needs(h) == narrowing{} || !plain(h.Name)
		})
		if len(affected) > 0 {
			steps = append(steps, narrowingOf(affected, needs))
			lowersTimeout = lowersTimeout || slices.ContainsFunc(affected, func(h hook) bool { return needs(h).lateAnswers })
		}
	}
	if len(steps) == 0 {
		return false
	}
	if lowersTimeout {
		restore = thenRepairBackend()
	}
	restore.Then = true
	v.OnlyRemedy(asOneRepair(steps)...).OnlyRemedy(restore).Flag(condition.BlocksOwnBackend)
	return true
}

// narrowingOf returns the edit of some webhooks of one configuration.
func narrowingOf(c configuration, needs func(hook) narrowing) checks.Remedy {
	action := &edit.Object{Resource: c[0].Kind, Name: c[0].Config, Owner: c[0].Owner}
	var exempt, lost []string
	var besides string
	for _, h := range c {
		if needs(h).controlPlane {
			action.Changes = append(action.Changes, edit.Change{Op: edit.ExemptControlPlane, Name: h.Name})
			exempt = append(exempt, "the control plane")
			lost = append(lost, "on Leases and the control plane's own updates, such as node status")
		}
		if needs(h).lateAnswers {
			action.Changes = append(action.Changes, edit.Change{Op: edit.Set, Name: "webhooks[name=" + h.Name + "].timeoutSeconds", Value: "1"})
			besides = ", and lower its timeout to 1s"
			lost = append(lost, "whenever it takes over 1s to answer")
		}
		if needs(h).ownNamespace {
			namespace := h.Service.Namespace
			action.Changes = append(action.Changes, edit.Change{
				Op:    edit.Append,
				Name:  "webhooks[name=" + h.Name + "].namespaceSelector.matchExpressions",
				Value: fmt.Sprintf("{key: kubernetes.io/metadata.name, operator: NotIn, values: [%q]}", namespace),
			})
			exempt = append(exempt, "the backend's namespace "+namespace)
			lost = append(lost, "in namespace "+namespace)
		}
	}
	return checks.Remedy{
		Title:  "exempt " + phrase.And(unique(exempt)) + " from " + c.ref().String() + besides,
		Action: action,
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "the checks of " + c[0].Config + " " + strings.Join(unique(lost), ", and ")},
	}
}

// asOneRepair makes each step complete the first one, whose condition then holds for all.
func asOneRepair(steps []checks.Remedy) []checks.Remedy {
	for i := 1; i < len(steps); i++ {
		steps[i].Then = true
		steps[i].If = ""
	}
	return steps
}

func (h hook) sharesBackend(other hook) bool {
	return h.Service.ID() == other.Service.ID() && h.Host == other.Host
}

// holdsControlPlane reports whether leader election or the kubelets' heartbeats wait for the webhook.
func (h hook) holdsControlPlane() bool {
	if h.OptIn() || h.Conditions > 0 {
		return false
	}
	reachesLeases := h.reach == nil || h.reach.System || h.reach.Leases
	takesLeases := reachesLeases && h.Takes("coordination.k8s.io", "leases", admissionv1.Update)
	return takesLeases || h.Takes("", "nodes/status", admissionv1.Update)
}

// unbearableWait is the time from which a webhook that hangs makes every other write time out or crawl (heuristic).
const unbearableWait = 5 * time.Second

// whileHanging returns the narrowing of a webhook whose calls take long. If they run into a long timeout and fail open,
// the timeout is lowered too, because other requests wait that long for nothing. One that answers in time keeps it.
func whileHanging(p *checks.Pass, calls calls, hanging []hook) func(hook) narrowing {
	waitsItOut := func(h hook) bool { return calls.of(h).Calls.Window.Mean() > 0.75*h.Wait.Seconds() }
	// A call that ends with the timeout of its request is shorter, and does not count as failed. A window may have only such calls.
	answers := func(h hook) bool {
		x := calls.of(h)
		mayBeCutOff := x.Calls.Window.Mean() >= 1 && x.Opened.Lifetime > 0
		return !waitsItOut(h) && !mayBeCutOff && 4*x.Opened.Window < x.Calls.Window.Count
	}
	ofBackend := slices.DeleteFunc(slices.Concat(configurations(p)...), func(h hook) bool {
		return answers(h) || !slices.ContainsFunc(hanging, h.sharesBackend)
	})
	timesOut := slices.ContainsFunc(ofBackend, func(h hook) bool {
		x := calls.of(h)
		// The mean can be far below the timeout, because a request for a Lease gives up after 5s.
		neverAnswers := x.Ended.Window > 0 && x.Allowed.Window+x.Denied.Window == 0
		return x.Opened.Window > 0 && h.Wait > time.Second && (waitsItOut(h) || neverAnswers)
	})
	delayingControlPlane := slices.DeleteFunc(slices.Clone(ofBackend), func(h hook) bool { return h.Closed || !h.holdsControlPlane() })
	isUnbearable := totalWait(delayingControlPlane) >= unbearableWait
	return unlessWorking(calls, hanging, func(h hook) narrowing {
		holds := h.holdsControlPlane()
		return narrowing{controlPlane: holds, lateAnswers: holds && timesOut && isUnbearable && !h.Closed && !answers(h) && h.Wait > time.Second}
	})
}

// unlessWorking spares the webhooks that answered every call of the window at once. One path of a backend can fail while another works.
func unlessWorking(calls calls, failing []hook, needs func(hook) narrowing) func(hook) narrowing {
	return func(h hook) narrowing {
		x := calls.of(h)
		isFailing := slices.ContainsFunc(failing, func(other hook) bool { return other.Name == h.Name && other.Type() == h.Type() })
		if !isFailing && x.Calls.Window.Count > 0 && x.Calls.Window.Mean() < 1 && x.Failed.Window+x.Opened.Window == 0 {
			return narrowing{}
		}
		return needs(h)
	}
}

// whileRejecting is the narrowing of a webhook whose calls fail at once. That only matters if it fails closed.
func whileRejecting(h hook) narrowing {
	return narrowing{controlPlane: h.Closed && h.holdsControlPlane()}
}

// withoutBackend returns the narrowing of a webhook whose backend has to be started.
func withoutBackend(backends map[string]webhooks.Backend) func(hook) narrowing {
	return func(h hook) narrowing {
		n := whileRejecting(h)
		n.ownNamespace = rejectsOwnBackend(h, backends[h.Service.ID()])
		return n
	}
}

// rejectsOwnBackend reports whether a webhook intercepts a write that its backend needs: of its Service, its workload or a new pod.
func rejectsOwnBackend(h hook, b webhooks.Backend) bool {
	if !h.Closed || h.reach == nil || !h.reach.Own || h.Conditions > 0 {
		return false
	}
	takesAll := func(group, resource string, op admissionv1.OperationType) bool {
		return h.Objects.Empty() && h.Takes(group, resource, op)
	}
	switch {
	case !b.Exists && takesAll("", "services", admissionv1.Create):
		return true
	case b.Ready > 0: // the Service lacks the port
		return takesAll("", "services", admissionv1.Update)
	case takesAll("apps", "deployments", admissionv1.Update), takesAll("", "pods/binding", admissionv1.Create):
		return true
	}
	return h.Takes("", "pods", admissionv1.Create) && takesOwn(h, b)
}
