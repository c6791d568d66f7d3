package logs

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	maxOthers   = 5 // further diagnoses listed as evidence
	minRepeated = 3 // unclassified errors of one template worth listing from a log that spans more than a few minutes
)

// report makes one finding of a check's hits in the logs of one process. The first is the headline.
func report(p *checks.Pass, c *interpret.Check, t collectors.Target, all []assessment) *checks.Verdict {
	a, h, l := all[0], all[0].hit, all[0].log
	for _, o := range all[1:] { // slight delays and long ones are weighed apart, and counted together
		if o.Entry == a.Entry && o.log.Path() == l.Path() && o.log.Previous == l.Previous && o.hit.Mild() != a.hit.Mild() {
			h.Count, h.Worst = h.Count+o.hit.Count, max(h.Worst, o.hit.Worst)
		}
	}
	v := describe(p, t, a, h).
		Saw(logs.Seen, "line", h.Sample, "", "").
		Number("lines", float64(h.Count)).Number("longest", h.Worst.Seconds()).
		OnlyRemedy(remedies(a.Match)...)
	v.Note(checks.NoteReason, "%s", cmp.Or(sharedNode(all), nodeAtFault(all)))
	if kind, _ := a.Condition(); h.Fatal && interpret.Emitter(h.Emitter) == interpret.K3s && kind == condition.WebhookFailing {
		v.Remedies = slices.Concat(startupDeadlock, v.Remedies)
	}
	attribute(v, collectors.Component(c.Component), l, h.Emitter)
	if h.Line > 0 {
		v.Saw(logs.Seen, "at", fmt.Sprintf("%s:%d", l.Name, h.Line), "", "")
	}
	if !h.Last.IsZero() {
		v.Saw(logs.Seen, "when", span(h.First, h.Last, l.NoYear), "", "")
	}
	shown := []string{a.gist()}
	for _, o := range all[1:] {
		if o.current() == a.current() && len(shown) <= maxOthers && !slices.Contains(shown, o.gist()) {
			shown = append(shown, o.gist())
			v.Saw(logs.Seen, "also", strings.TrimSpace(o.hit.Object+" "+o.Headline()), "", "")
		}
	}
	if c.ID == interpret.UnclassifiedCheck {
		listRepeated(v, l, l.Repeated)
	}
	observe(v, l, a)
	cover(v, all)
	return timeline.Date(v, a.history)
}

// gist is the diagnosis and the quoted error without its outermost wrapper, by which callers log one error twice.
func (r reading) gist() string {
	_, inner, _ := strings.Cut(r.Quote, ": ")
	return r.Diagnosis + cmp.Or(inner, r.Quote)
}

// startupDeadlock is for a server that exits on a webhook's failure. Its API server cannot reach the webhook's pods
// until the same process has started the node's network, so nothing is there to repair.
var startupDeadlock = []checks.Remedy{
	{
		Title:  "save and remove the webhook's configuration, because the k3s or RKE2 server exits at startup while the webhook fails; use another server that still runs",
		Action: &command.Template{Action: &edit.Object{Resource: "{webhook-configuration}", Changes: []edit.Change{{Op: edit.Delete}}}},
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "the webhook's checks until you restore its configuration"},
	},
	{Title: "start the k3s or RKE2 server that logged the error, and wait until its node is Ready", Then: true, Risk: checks.Disruptive, Cost: effect.Harmless},
	{
		Title: "restore the webhook's configuration", Then: true, Action: &command.Template{Action: new(edit.Undo)},
		Risk: checks.Disruptive, Cost: effect.Cost{Confined: true},
	},
}

// attribute records which log a finding comes from.
func attribute(v *checks.Verdict, topic collectors.Component, l *logs.Log, emitter string) {
	v.Mark("log").With(condition.Log, l.Source(emitter))
	v.Observation.Topic = topic
	v.Formerly = []collectors.Target{{Component: topic, Name: l.FormerName()}}
	if l.Previous {
		v.Flag(condition.Previous)
	}
}

// quietBefore is how far a log must go back before a message for that to be its first: twice the longest restart back-off.
const quietBefore = 10 * time.Minute

// attributes are the entities that the diagnosis engine compares between findings.
var attributes = []struct {
	entity string
	key    condition.Key
}{
	{"peer", condition.Address}, {"path", condition.Path}, {"image", condition.Image}, {"webhook", condition.Webhook},
	{"api", condition.GroupVersion}, {"port", condition.Port}, {"unit", impact.Unit}, {"object", impact.Object},
	{"policy", condition.Policy}, {"class", condition.StorageClass},
}

// observe tells the diagnosis engine what the finding shows.
func observe(v *checks.Verdict, l *logs.Log, a assessment) {
	kind, blames := a.Condition()
	v.Observes(kind).Blames(blames).On(program(l, a), a.node()).Measure(condition.Rank, float64(a.Rank()))
	if trait.Has(kind, trait.Rejects) {
		v.With(condition.Resource, interpret.Resource(a.hit.Sample))
	}
	if resource := strings.TrimSuffix(a.Entities["kind"], "s"); kind == condition.ObjectMissing && resource != "" {
		v.With(condition.Resource, resource+"s")
	}
	v.Observation.Says = a.Precision()
	if failure(a.Match, a.hit) {
		v.Flag(condition.Failure)
	}
	v.During(a.last().First, a.last().Last)
	switch {
	case a.hit.Fatal:
		v.Flag(condition.Fatal)
	case a.suspect():
		v.Flag(condition.Ongoing)
	}
	if !l.First.IsZero() && !l.Excerpt && a.hit.First.Sub(l.First) > quietBefore {
		v.Flag(condition.Onset)
	}
	if a.hit.Aged && l.Excerpt {
		v.Flag(timeline.Floating)
	}
	if a.Entry.Has(interpret.Witness) {
		v.Flag(impact.Witness)
	}
	if slices.ContainsFunc([]*interpret.Entry{a.Entry, a.Operation}, stopsAllPods) {
		v.Flag(impact.NoSandboxes)
	}
	if a.Entry.Has(interpret.Split) {
		v.Flag(condition.Split)
	}
	for _, f := range a.Outcome(a.hit.Sample) {
		v.Flag(f)
	}
	if !l.Exited && !a.hit.Last.IsZero() && a.hit.Last.Before(l.Start) {
		v.Flag(condition.Previous)
	}
	if a.hit.Holds && a.Entry.Kind == interpret.Note && a.Entry.Has(interpret.Typed) {
		v.Flag(condition.InGrace) // a measurement near its limit can explain a symptom
	}
	if a.fromKernel() && a.why != "" && a.hit.Last.IsZero() {
		v.Flag(condition.InGrace) // an OOM kill still explains a restart
	}
	if !a.hit.Grave() && !a.hit.Holds && !a.latched() && !a.repeats() && !a.hit.Last.IsZero() && a.hit.Worst == 0 && a.silence() > backoff {
		v.Flag(condition.Inferred) // that it still holds
	}
	if a.hit.Worst > 0 && a.hit.Count == 1 {
		v.Flag(condition.Inferred) // one sample confirms nothing
	}
	if a.hit.Worst > 0 {
		v.Measure(condition.Latency, a.hit.Worst.Seconds())
	}
	v.With(condition.Follows, a.hit.Follows)
	v.With(condition.Follows, a.exitCause()).With(condition.Follows, a.unfilledCache())
	if a.isEvent() && strings.HasPrefix(a.hit.Sample, "FailedCreate:") {
		v.With(condition.Creator, a.hit.Object)
	} else if names := interpret.ReplicaSetRejected.Find(a.hit.Sample); names != nil {
		v.With(condition.Creator, "replicaset/"+names["replicaset"])
	}
	v.With(a.Setting()).With(setup.RefersTo, a.References()...)
	for _, at := range attributes {
		v.With(at.key, a.Entities[at.entity])
	}
}

func stopsAllPods(e *interpret.Entry) bool { return e != nil && e.Has(interpret.AllPods) }

// node returns the node that a hit is about, or "".
func (r reading) node() string {
	if r.isOfPodsNode() {
		return r.hit.Node
	}
	if r.remote() != "" || r.Entry.Has(interpret.Typed) && (r.hit.Entities["node"] != "" || !interpret.Emitter(r.hit.Emitter).Daemon()) {
		return cmp.Or(r.hit.Entities["node"], r.log.Node)
	}
	if _, err := netip.ParseAddr(r.log.Host); err == nil || r.hit.Object != "" || slices.Contains(r.log.Aliases, r.log.Host) { // other findings know nodes by name
		return r.log.Node
	}
	return cmp.Or(r.log.Node, r.log.Host)
}

// isOfPodsNode reports whether a pod's Event is about a fault of its node, such as a failing runtime, and that node is known.
func (r reading) isOfPodsNode() bool {
	return r.hit.Node != "" && collectors.Component(r.Entry.Check.Component) == collectors.Nodes
}

// nodeAtFault returns the clause that names the node of the first hit's pod, if the fault is that node's. Otherwise it returns "".
func nodeAtFault(all []assessment) string {
	if !all[0].isOfPodsNode() {
		return ""
	}
	return "the pod is on node " + all[0].hit.Node
}

// failure reports whether a hit shows that something failed: it is a process's exit, an object's status, a command's
// output or the error of a known operation, or it is dated and keeps coming.
func failure(m interpret.Match, h logs.Hit) bool {
	return h.Fatal || h.Object != "" || m.Operation != nil || m.Error != nil || m.Entry.Has(interpret.Critical) ||
		interpret.Emitter(h.Emitter).Command() || h.Count >= minRepeated && h.Last.After(h.First)
}

// program returns the process that a hit is about.
func program(l *logs.Log, a assessment) condition.Program {
	by := cmp.Or(interpret.Emitter(a.hit.Emitter), interpret.Emitter(l.Role))
	names, c := a.Entities, a.Entry.Check
	if named := interpret.EmitterNamed(cmp.Or(names["process"], names["unit"], names["container"])); named != "" {
		by = named
	} else if a.Entry.Has(interpret.Typed) && names["process"] != "" {
		return condition.Program(names["process"])
	} else if len(c.Logs) == 1 && !a.ofAnyProgram() && !a.ofAnotherClient() && (c.Logs[0] == interpret.Etcd || !by.Daemon()) {
		by = c.Logs[0] // others only relay its errors
	}
	switch kind, _ := a.Condition(); {
	case a.remote() != "":
		return condition.Kubelet
	case kind == condition.RuntimeDown:
		return condition.Runtime
	case kind == condition.PodsNotScheduled:
		return condition.Scheduler
	case collectors.Component(c.Component) == collectors.Pods && names["process"] == "":
		return condition.Workload
	case by == interpret.Runtime:
		return condition.Runtime
	case by.Daemon() && by != interpret.K3s:
		return condition.Program(by)
	}
	return ""
}

// ofAnotherClient reports whether another pod wrote a message of the controller manager's or the scheduler's check.
// Those two are clients of the API server, so a pod cannot relay their errors. It only uses the same libraries.
func (r reading) ofAnotherClient() bool {
	writers := r.Entry.Check.Logs
	isClient := slices.Contains(writers, interpret.Controllers) || slices.Contains(writers, interpret.Scheduler)
	return isClient && r.log.Container.Known() && r.log.Role == ""
}

// ofAnotherServer reports whether an aggregated API server wrote a message about itself that kube-apiserver writes too.
func (r reading) ofAnotherServer() bool {
	if r.Entry.Check.Writers != interpret.AnyAPIServer || r.hit.Emitter != "" || r.log.Role != "" {
		return false
	}
	format := logline.Parse(r.hit.Sample).Format
	return r.log.Container.Known() || (format != logline.Klog && format != logline.Text)
}

// conditionOf returns the condition of a check's findings that name none of their own.
func conditionOf(c *interpret.Check) condition.Kind {
	return cmp.Or(c.Condition, c.Entries[0].Condition, condition.FatalError)
}

func remedies(m interpret.Match) (out []checks.Remedy) {
	for _, r := range m.Remedies() {
		out = append(out, reason.RemedyOf(r))
	}
	return out
}

// span writes when something was, in UTC: the date once.
// A year that is a guess is left out.
func span(first, last time.Time, noYear bool) string {
	first, last = first.UTC(), last.UTC()
	day, clock := "2006-01-02 15:04:05", "15:04:05"
	if noYear {
		day = "Jan 2 15:04:05"
	}
	switch {
	case last.Sub(first) < time.Second:
		return last.Format(day)
	case first.Format(time.DateOnly) == last.Format(time.DateOnly):
		return first.Format(day) + " to " + last.Format(clock)
	}
	return first.Format(day) + " to " + last.Format(day)
}
