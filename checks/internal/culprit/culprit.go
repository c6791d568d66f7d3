// Package culprit puts the client behind some load into a finding: its name, the evidence and the remedies.
package culprit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/sample"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var plain = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9@:._/#+=|-]*$`)

// Plain reports whether names from a cluster can be shell words without quotes.
func Plain(names ...string) bool {
	return !slices.ContainsFunc(names, func(s string) bool { return !plain().MatchString(s) || strings.ContainsAny(s, "#|") })
}

// Name describes a client for a summary.
func Name(s *load.Survey, c load.Client) string {
	var who string
	namespace, name, isAccount := load.ServiceAccount(c.User)
	switch workloads := s.Workloads[c.User]; {
	case len(workloads) == 1:
		who = workloads[0].String()
	case isAccount:
		who = "service account " + namespace + "/" + name
	case c.User != "":
		who = "user " + c.User
	case c.Manager != "":
		return c.Manager
	case c.Schema != "":
		return "an unidentified client in FlowSchema " + c.Schema
	default:
		return "an unidentified client"
	}
	if c.Deduced {
		who = "probably " + who
	}
	if c.Manager != "" {
		return c.Manager + " (" + who + ")"
	}
	return who
}

// After describes a client after a preposition. Doubt goes before it: "probably from user a".
func After(preposition string, s *load.Survey, c load.Client) string {
	if c.Deduced && c.User != "" && c.Manager == "" {
		c.Deduced = false
		preposition = "probably " + preposition
	}
	return preposition + " " + Name(s, c)
}

// Blame adds what is known of a client that sends the verbs to a resource, and how to stop it.
// The check needs [load.Serving].
func Blame(p *checks.Pass, v *checks.Verdict, s *load.Survey, r *load.Resource, c load.Client, verbs ...string) {
	saw := func(field, format string, a ...any) {
		v.Saw(load.Attribution, field, fmt.Sprintf(format, a...), "", "")
	}
	v.With(condition.Resource, r.Name).With(setup.RefersTo, c.User)
	if workloads := s.Workloads[c.User]; len(workloads) == 1 {
		v.With(setup.RefersTo, workloads[0].String())
	}
	if c.InFlight >= 1 {
		v.With(condition.Level, c.Level)
	}
	// A slow etcd keeps the requests of any client in flight, so their number alone shows no load.
	if slices.Equal(verbs, load.WriteVerbs) && r.HasLightWrites() {
		v.Flag(condition.Light)
	} else if s.Dominates(c) {
		v.Flag(condition.Dominant)
	}
	switch {
	case c.Seen > 0:
		saw("user", "%s: %d of %d sampled requests, %.1f in flight, FlowSchema %s", c.User, c.Seen, c.Of, c.InFlight, c.Schema)
	case c.User != "":
		saw("user", "%s: the only service account whose APF queues are busy enough", c.User)
	case s.NoUsers != nil:
		saw("user", "unknown: %s", s.NoUsers)
	default:
		saw("user", "not determined by sampling; the audit log has it")
	}
	identified := c.Manager != "" || c.User != "" && !c.Deduced
	if !identified {
		v.Flag(condition.Inferred)
	}
	Inspect(v, s, c)
	if remedy, whyNot := throttle(r, c, verbs); whyNot == "" {
		v.Remedy(remedy)
	} else if c.User != "" {
		saw("no FlowSchema", "%s", whyNot)
	}
	if ws := s.Workloads[c.User]; len(ws) == 1 && !c.Deduced && !edit.SystemUser(c.User) && Plain(ws[0].Namespace, ws[0].Name) &&
		(ws[0].Kind == "Deployment" || ws[0].Kind == "StatefulSet") {
		exposure, _ := checks.One(p, load.Serving) // without it, the step keeps its condition
		v.Remedy(stop(ws[0], exposure))
	} else if identified && !edit.SystemUser(c.User) && !load.SystemManager(c.Manager) {
		who := Name(s, c)
		if c.Manager == "" && len(ws) != 1 { // only its identity is known, and that cannot be stopped
			who = "the client that authenticates as " + who
		}
		v.Remedy(checks.Remedy{
			Title: fmt.Sprintf("fix %s; until then you can stop that client, unless it serves traffic or backs a webhook", who),
			Risk:  checks.Disruptive,
		})
	}
}

// stop returns the remedy that scales a workload to 0. One that others send requests to has to be corrected instead.
func stop(w load.Workload, exposure load.Exposure) checks.Remedy {
	service, isKnown := exposure.ServiceOf(w)
	if service != "" {
		title := fmt.Sprintf("fix %s, or roll it back; stopping it would leave Service %s without its pods", w, service)
		return checks.Remedy{Title: title, Risk: checks.Disruptive}
	}
	r := checks.Remedy{
		Title: fmt.Sprintf("stop %s until it is fixed", w),
		Action: &edit.Object{
			Resource: strings.ToLower(w.Kind), Namespace: w.Namespace, Name: w.Name,
			Changes: []edit.Change{{Op: edit.Set, Name: "spec.replicas", Value: "0"}},
		},
		Risk: checks.Disruptive,
		Cost: effect.Cost{Undo: effect.Journal, GivesUp: "all that " + w.Name + " does, until it runs again"},
	}
	if !isKnown {
		r.Unless = "that workload serves traffic or a webhook"
	}
	return r
}

// Inspect adds a remedy for each workload that may be the client.
func Inspect(v *checks.Verdict, s *load.Survey, c load.Client) {
	workloads, why := s.Workloads[c.User], "runs as the ServiceAccount that sends these requests"
	if c.User == "" {
		workloads, why = s.Namesakes[c.Manager], "is named like the client that sends these writes"
	}
	for _, w := range workloads[:min(len(workloads), 3)] {
		remedy := checks.Remedy{Title: fmt.Sprintf("read the log of %s, which %s", w, why), Risk: checks.ReadOnly}
		_, account, _ := load.ServiceAccount(c.User)
		switch hasLogs := slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job"}, w.Kind); {
		case hasLogs && Plain(w.Namespace, w.Name):
			remedy.Command = kubectl(w, "logs") + " --tail=50"
		case Plain(w.Namespace, account):
			remedy.Title = fmt.Sprintf("find %s, which %s", w, why)
			remedy.Command = "kubectl -n " + w.Namespace + " get pods --field-selector spec.serviceAccountName=" + account
		default:
			continue
		}
		v.Remedy(remedy)
	}
}

func kubectl(w load.Workload, verb string) string {
	return fmt.Sprintf("kubectl -n %s %s %s/%s", w.Namespace, verb, strings.ToLower(w.Kind), w.Name)
}

// Flood completes a warning about many writes to a resource, if that was watched.
// It names the main writer, or withdraws the warning if that is Kubernetes starting pods.
func Flood(p *checks.Pass, v *checks.Verdict, resource string) {
	s, gap := checks.One(p, load.Attribution)
	if gap != nil || !v.Status.Bad() || s.Resource(resource).Changes == nil {
		return
	}
	r := s.Resource(resource)
	manager, n := sample.Top(r.Changes.Managers)
	// Each change of a pod comes with up to three Events.
	podsExplain := s.PodsChurn("") && r.Changes.Events <= 3*s.Resource("pods").Changes.Events
	switch c := s.Writer(r, manager); {
	case load.SystemManager(manager) && podsExplain:
		v.Status = checks.OK
		v.Note(checks.NoteReason, "Kubernetes makes these writes while it starts and stops pods")
	case n > 0 && r.Futile() == 0:
		// The watch follows the metrics window, so its rate is not a part of the finding's.
		v.Note(checks.NoteReason, "%s made %d of the %s that ktriage saw in %s",
			Name(s.Survey, c), n, checks.Count(r.Changes.Events, "change"), checks.Seconds(r.Changes.Seconds))
		Blame(p, v, s.Survey, r, c, load.WriteVerbs...)
	}
}
