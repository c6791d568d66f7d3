// Package load diagnoses clients that overload the API server or etcd.
package load

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// All lists the package's checks.
var All = []*checks.Check{hotObject, reconcileLoop, relistStorm, watchLeak, objectLeak}

const (
	ownChoice  = "project default"
	maxObjects = 3 // findings per check and resource
)

var (
	needs    = []collectors.Any{load.Attribution, load.Serving}
	remedies = []checks.Remedy{{
		Title: "measure for longer, and list the top writers and readers", Command: "ktriage load --window 15s", Risk: checks.ReadOnly,
	}}
)

// A pattern is one kind of runaway client.
type pattern struct {
	name string
	// unseen reports whether the metrics suggest the pattern, but the samples to decide are missing.
	unseen func(*load.Survey, *load.Resource) bool
	// find reports the pattern in one resource.
	find func(*checks.Pass, *load.Survey, *load.Resource) (found bool)
}

func (x pattern) run(p *checks.Pass) { x.runAfter(p, false) }

// runAfter is run for a check that may have found the pattern by other means.
func (x pattern) runAfter(p *checks.Pass, found bool) {
	t := collectors.Target{Component: collectors.APIServer}
	s, gap := checks.One(p, load.Attribution)
	if gap != nil {
		if !found {
			p.Unknown(t, gap)
		}
		return
	}
	var unseen []string
	for _, r := range s.Resources {
		if s.Sampled && x.find(p, s.Survey, r) {
			found = true
		} else if x.unseen(s.Survey, r) {
			unseen = append(unseen, r.Name)
		}
	}
	switch {
	case found:
	case len(unseen) > 0: // not unknown: the follow-up needs permissions that a run does not
		p.Nothing(t, "the load on %s was not sampled: see ktriage load", checks.List(unseen, 3))
	case len(s.Unread) > 0: // a client stays connected to one server
		p.Nothing(t, "no %s seen, but the request rates of %s are unknown", x.name, checks.List(s.Unread, 3))
	case s.Sampled:
		p.OK(t, "no %s in the metrics or the samples", x.name)
	default:
		p.OK(t, "the metrics suggest no %s", x.name)
	}
}

func unwatched(_ *load.Survey, r *load.Resource) bool { return r.Suspicion.Writes && r.Changes == nil }

func target(prefix, name string) collectors.Target {
	return collectors.Target{Component: collectors.APIServer, Name: prefix + "/" + name}
}

func bytes(n float64) string { return checks.Bytes(int64(n)) }

// objectRef names an object of a resource such as "deployments.apps". Where the kind is
// unknown, as for a custom resource, the resource's name stands for it.
func objectRef(resource string, o sample.Ref) condition.Ref {
	return subject.OfResource(resource, o.Namespace, o.Name)
}

// resourceRef names all objects of a resource.
func resourceRef(r *load.Resource) condition.Ref {
	return condition.Ref{Kind: condition.RefResource, Name: r.Name}
}

// saw adds a measurement and its threshold as evidence.
func saw(p *checks.Pass, v *checks.Verdict, field string, value checks.Amount, t *checks.Threshold) {
	limit := checks.Amount{Number: p.At(t), Unit: t.Unit, Text: t.Unit.Format(p.At(t))}
	v.SawAmount(load.Attribution, field, value, limit, ownChoice)
}

// lasting returns the objects that were written through most of the watch.
func lasting(r *load.Resource) []sample.Object {
	if r.Changes == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.Changes.Objects), func(o sample.Object) bool {
		return o.Writes() < 3 || o.Seconds < 0.6*r.Changes.Seconds
	})
}

// project adds the database projection to a finding about a client that writes so many bytes per second.
func project(v *checks.Verdict, d load.Database, rate float64) {
	v.Saw(load.Attribution, "etcd", d.String(), "", "")
	if rate < d.WriteRate/2 || d.Quota == 0 {
		return
	}
	if d.History(rate) >= d.Quota/10 || d.FullIn > 0 {
		v.Flag(condition.Most)
	}
	if d.History(rate) >= d.Quota/50 || d.FullIn > 0 {
		v.WithEffect("%s", d.Outlook())
	}
	if !d.QuotaAssumed && d.Measured && d.History(min(rate, d.WriteRate)) >= d.Quota {
		v.Status = checks.Critical
		v.Record(load.Attribution, checks.Measurement{
			Field: "revision history", Label: "projected revision history",
			Value: checks.BytesOf(d.History(rate)), Limit: checks.BytesOf(d.Quota), Source: "etcd --quota-backend-bytes",
		})
	}
}

// showManagers adds the remedy that prints who has written an object.
func showManagers(v *checks.Verdict, r *load.Resource, o sample.Ref) {
	where := o.Name + " -n " + o.Namespace
	switch {
	case !culprit.Plain(o.Name):
		return
	case !culprit.Plain(o.Namespace):
		where = "-A --field-selector metadata.name=" + o.Name
	}
	command := "kubectl get " + r.Name + " " + where + " -o 'custom-columns=NAMESPACE:.metadata.namespace," +
		"MANAGERS:.metadata.managedFields[*].manager,TIMES:.metadata.managedFields[*].time'"
	v.Remedy(checks.Remedy{Title: "show the object's field managers", Command: command, Risk: checks.ReadOnly})
}

// blame names the client. Once it is known, the step that looks for it is left out.
func blame(p *checks.Pass, v *checks.Verdict, s *load.Survey, r *load.Resource, c load.Client, verbs ...string) {
	culprit.Blame(p, v, s, r, c, verbs...)
	v.OwnRemediesOnly = v.OwnRemediesOnly || len(v.Remedies) > 0 && !slices.Contains(v.Marks, string(condition.Inferred))
}

// objectsOf names the objects of a resource after a number. A name with a group does not read as a plural.
func objectsOf(r *load.Resource) string {
	if strings.Contains(r.Name, ".") {
		return r.Name + " objects"
	}
	return r.Name
}
