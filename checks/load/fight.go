package load

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

const (
	deployments = "deployments.apps"
	replicas    = ".spec.replicas"
	// rounds is how often each side must have undone the other's change, unless that happens every second.
	rounds = 3
)

// A fight is two writers that undo each other's change of a field.
type fight struct {
	sample.Flip
	resource string
	object   sample.Ref
	rate     float64 // changes per second, if that is at least one
	pace     string  // otherwise
	hpa      string  // the name of the autoscaler that is one side, if it is known
}

// fightOver finds a fight in the compared revisions of an object, or else in its managedFields.
// One that does not show two writers with a value each must have the given rate of changes.
func fightOver(r *load.Resource, o sample.Object, fast float64) (fight, bool) {
	f := fight{resource: r.Name, object: o.Ref}
	edits := cmp.Or(o.Edits, o.Writes())
	rapid := edits >= 4 && o.Seconds >= 0.6*r.Changes.Seconds && r.Rate(edits) >= fast
	if rapid {
		f.rate = r.Rate(edits)
	}
	for _, f.Flip = range r.Flips[o.Ref] {
		a, b := f.Sides[0], f.Sides[1]
		// One client may hand a field over to another: KEDA scales to 0 and an HPA up, a controller clears a trigger.
		handover := slices.ContainsFunc(slices.Concat(a.Values, b.Values), func(v string) bool {
			return v == sample.Removed || v == "0" && f.Field == replicas
		})
		two := a.Manager != b.Manager && a.Manager != "" && b.Manager != ""
		if load.SystemManager(a.Manager) && (load.SystemManager(b.Manager) || b.Manager == "") {
			continue
		}
		if rapid || two && !handover && min(a.Count, b.Count) >= rounds {
			f.pace = fmt.Sprintf("%d times recently", a.Count+b.Count)
			return f, true
		}
	}
	rivals := slices.DeleteFunc(slices.Sorted(maps.Keys(o.Takeovers)), func(m string) bool { return o.Takeovers[m] < 2 })
	if len(rivals) < 2 || !rapid || !slices.ContainsFunc(rivals, func(m string) bool { return !load.SystemManager(m) }) {
		return f, false
	}
	f.Flip = sample.Flip{Field: o.Field, Sides: [2]sample.Side{{Manager: rivals[0]}, {Manager: strings.Join(rivals[1:], " and ")}}}
	return f, true
}

func fightsIn(p *checks.Pass, r *load.Resource) (out []fight) {
	if r.Changes == nil {
		return nil
	}
	for _, o := range r.Changes.Objects {
		if f, ok := fightOver(r, o, p.At(loopRate)/2); ok { // a fight is never healthy
			out = append(out, f)
		}
	}
	return out
}

// findRescaled reports the fights over a Deployment's replicas that Events show, and the samples do not.
func findRescaled(p *checks.Pass) (found bool) {
	rescaled, _ := checks.One(p, controllers.Rescaled) // it needs no permission that a run does not
	s, r := &load.Survey{}, &load.Resource{Name: deployments}
	if survey, gap := checks.One(p, load.Attribution); gap == nil {
		s, r = survey.Survey, survey.Resource(deployments)
	}
	for _, x := range rescaled {
		f := fight{resource: deployments, object: sample.Ref{Namespace: x.Namespace, Name: x.Name}, hpa: x.Autoscaler}
		if slices.ContainsFunc(fightsIn(p, r), func(seen fight) bool { return seen.object == f.object }) {
			continue
		}
		f.Field, f.pace = replicas, fmt.Sprintf("%d times in %s", x.Count, checks.Span(x.Span))
		for i, side := range x.Sides {
			f.Sides[i] = sample.Side{Manager: side.Manager, Subresource: side.Subresource, Values: []string{fmt.Sprint(side.Replicas)}}
		}
		v := f.report(p, s, r).Saw(controllers.Rescaled, "ScalingReplicaSet Events", f.pace, "", "")
		if f.Sides[0].Manager == "" || f.Sides[1].Manager == "" {
			v.Flag(condition.Inferred)
		}
		found = true
	}
	return found
}

// autoscales reports whether a side is the HorizontalPodAutoscaler controller.
func autoscales(x sample.Side) bool { return x.Subresource == "scale" && load.SystemManager(x.Manager) }

func (f fight) writer(x sample.Side) string {
	switch {
	case autoscales(x) && f.hpa != "":
		return "HorizontalPodAutoscaler " + f.hpa
	case autoscales(x):
		return "its HorizontalPodAutoscaler"
	}
	return cmp.Or(x.Manager, "an unidentified client")
}

// warn reports who fights over the field, how often, and with which values.
func (f fight) warn(p *checks.Pass) *checks.Verdict {
	a, b := f.Sides[0], f.Sides[1]
	who, pace := f.writer(a)+" and "+f.writer(b), f.pace
	if f.rate > 0 {
		pace = fmt.Sprintf("%.1f times per second", f.rate)
	}
	values := func(x sample.Side) string { return strings.Join(x.Values, " or ") }
	if a.Manager == b.Manager {
		who = "clients with the field manager " + a.Manager
		if a.Manager == "" {
			who = "unidentified clients"
		}
	}
	v := p.Warn(target(f.resource, f.object.String()), "reconcile loop: %s keep overwriting each other's %s in %s", who, f.Field, objectRef(f.resource, f.object)).
		About(objectRef(f.resource, f.object)).Note(checks.NoteTime, "the field was overwritten %s", pace)
	switch {
	case values(a) == values(b): // unknown or withheld
		return v
	case a.Manager == b.Manager:
		return v.Note(checks.NoteReason, "the value alternates between %s and %s", values(a), values(b))
	}
	return v.Note(checks.NoteReason, "the values differ: %s sets %s, %s sets %s", f.writer(a), values(a), f.writer(b), values(b))
}

func (f fight) report(p *checks.Pass, s *load.Survey, r *load.Resource) *checks.Verdict {
	// The side that restores is found by chance, so the order is by name.
	if f.Sides[0].Manager > f.Sides[1].Manager {
		f.Sides[0], f.Sides[1] = f.Sides[1], f.Sides[0]
	}
	v := f.warn(p).With(condition.Resource, f.resource).Flag(condition.Failure)
	if f.rate > 0 {
		saw(p, v, "writes", checks.RateOf(f.rate), loopRate)
		size, _ := r.Size(f.object)
		project(v, s.Database, size*f.rate)
	}
	if f.resource == deployments {
		v.With(condition.Owner, "Deployment "+f.object.String())
	}
	var users []string
	for _, c := range s.Users(func(x sample.Flow) bool {
		return x.Ref == f.object && x.Subresource != "status" && load.Match(f.resource, load.WriteVerbs...)(x)
	}) {
		v.Saw(load.Attribution, "user", c.User, "", "")
		culprit.Inspect(v, s, c)
		users = append(users, culprit.Name(s, load.Client{User: c.User}))
	}
	if f.Sides[0].Manager == f.Sides[1].Manager && len(users) > 0 {
		v.Note(checks.NoteReason, "the writes are sent by %s", checks.List(users, 3))
	}
	for _, side := range f.Sides {
		if len(users) < 2 {
			culprit.Inspect(v, s, load.Client{Manager: side.Manager})
		}
	}
	showManagers(v, r, f.object)
	return v.OnlyRemedy(f.repair())
}

// repair stops neither side: which one is wrong is the operator's decision, unless one is an autoscaler.
func (f fight) repair() checks.Remedy {
	a, b := f.Sides[0], f.Sides[1]
	if autoscales(a) {
		a, b = b, a
	}
	what := fmt.Sprintf("%s of %s", f.Field, objectRef(f.resource, f.object))
	title := fmt.Sprintf("decide whether %s or %s owns %s, and remove the field from the other client's manifest", f.writer(a), f.writer(b), what)
	switch {
	case autoscales(b):
		title = fmt.Sprintf("remove %s from what %s applies, so that %s alone sets it", what, f.writer(a), f.writer(b))
	case a.Manager == b.Manager:
		title = "stop one of the clients that set " + what + ", or give both the same value"
	}
	return checks.Remedy{Title: title, Risk: checks.Disruptive}
}
