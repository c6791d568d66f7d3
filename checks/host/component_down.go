package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed component_down.md
var componentDownDoc string

// ComponentDown checks that every control-plane component is running.
var ComponentDown = &checks.Check{
	ID:        "host-component-down",
	Component: collectors.Host,
	Title:     "every control-plane component is running",
	Doc:       componentDownDoc,
	Observes:  condition.ProcessDown,
	Needs:     []collectors.Any{host.Nodes, host.Ends, host.Containers, host.Health, host.Storage},
	Remedies: []checks.Remedy{
		{Title: "read the log of {component}", Command: `{container-log {component} 200}`, Risk: checks.ReadOnly},
		{
			Title:   "read the kubelet's messages about the component",
			Command: `{kubelet-log} | grep -F {name} | tail -20`,
			Risk:    checks.ReadOnly,
		},
	},
	Run: componentDown,
}

// backOff is how long a restart is mentioned: after a run of that length the kubelet
// resets its back-off. Source: Kubernetes, pod lifecycle.
const backOff = 10 * time.Minute

// exited describes the end of a run.
func exited(p *checks.Pass, e program.Exit) string {
	what, code := "process", fmt.Sprintf("code %d", e.Code)
	if e.InContainer {
		what = "container"
	}
	if e.Reason != "" && e.Reason != "Error" {
		code += ", " + oneLine(e.Reason)
	}
	return fmt.Sprintf("the %s exited %s ago with %s", what, checks.Span(p.Now().Sub(e.At)), code)
}

// exitRole makes a container's exit code the reason if its log gives none.
func exitRole(why reason.Reason) checks.NoteRole {
	if why.Diagnosis == "" {
		return checks.NoteReason
	}
	return checks.NoteDetail
}

// running lists the parts that run.
func running(n host.Node) []string {
	var out []string
	for _, r := range host.Components {
		if len(n.Of(r)) > 0 {
			out = append(out, string(r))
		}
	}
	return out
}

func componentDown(p *checks.Pass) {
	n, ok := withProcesses(p)
	if !ok {
		return
	}
	for _, r := range n.Parts() {
		switch x := programOf(p, n, r); {
		case x.Runs():
			reportRunning(p, n, x)
		case !x.Expected: // host-manifest-missing reports it
		case x.State == program.Unknown:
			p.Unknown(roleTarget(p, r), outsideNetwork())
		case started(p, n, r):
		case x.HasOwnUnit():
			reportUnitDown(p, n, x)
		default:
			reportDown(p, n, x)
		}
	}
}

func reportRunning(p *checks.Pass, n host.Node, x program.Program) {
	t, process := roleTarget(p, x.Role), x.Processes[0]
	last, _ := x.LastExit()
	if last.Starts <= 1 || last.Replaced || p.Now().Sub(last.At) >= backOff || predatesBoot(n, last) {
		p.OK(t, "running for %s", age(p, process)).Saw(host.Nodes, "pid", fmt.Sprint(process.PID), "", "").
			Mark(roleMarks(n, x.Role)...)
		return
	}
	tail, _ := x.Log()
	var why reason.Reason
	if tail.Last.IsZero() || tail.Last.Sub(last.At) <= interpret.ExitWindow { // or else the log is of a later run
		why = reason.Exit(x.Role, fmt.Sprint(last.Code), tail.Lines)
	}
	v := why.Describe(p.Warn(t, "restarted %s", checks.Times(last.Starts)))
	why.Explain(v).Note(exitRole(why), "%s", exited(p, last)).
		SawAmount(host.Containers, "attempt", checks.CountOf(last.Starts), checks.NoLimit, "the kubelet resets its back-off after 10m").
		Observes(condition.ProcessRestarting).With(condition.Role, string(x.Role)).
		With(condition.ExitCode, fmt.Sprint(last.Code))
	timeline.Date(v, restarts(p, x, last).History())
}

// restarts describes a component's previous run and its present process.
func restarts(p *checks.Pass, x program.Program, last program.Exit) timeline.Restarts {
	r := timeline.Restarts{Count: last.Starts, Exited: last.At, Now: p.Now()}
	r.Orderly = last.Ending != program.OOMKilled && (last.Code == 0 || last.Code == 143)
	if !last.Started.IsZero() {
		r.Ran = last.At.Sub(last.Started)
	}
	if x.Runs() {
		r.Started = cmp.Or(x.Processes[0].Started, last.At)
	}
	health, _ := checks.One(p, host.Health)
	r.Failing = slices.ContainsFunc(health, func(e host.Endpoint) bool { return e.Role == x.Role && !e.Healthy() })
	return r
}

// predatesBoot reports whether a container was ended by a reboot, which is no crash.
func predatesBoot(n host.Node, e program.Exit) bool {
	return n.Uptime > 0 && !e.Started.IsZero() && n.At.Sub(e.Started).Seconds() > n.Uptime
}

// reportDown reports a static pod, a distribution's service, or a child of that service.
func reportDown(p *checks.Pass, n host.Node, x program.Program) {
	ends, _ := checks.One(p, host.Ends)
	last, _ := x.LastExit()
	if last.Stale {
		last = program.Exit{}
	}
	why, ended := downReason(x, ends, last), !last.At.IsZero()
	if last.Ending == program.Stopped {
		why, ended = unitReason(x.Unit, x.UnitRun()), false
	}
	if x.Role == host.Etcd && !why.IsSpecific() && reportDamage(p, n) {
		return
	}
	v := why.Describe(p.Critical(roleTarget(p, x.Role), "not running"))
	switch supervises := x.Supervisor == host.AsUnit && !x.Role.Whole(); {
	case supervises && len(n.Of(host.APIServer)) > 0:
		v.WithEffect("%s keep running unsupervised", checks.List(running(n), 4)).Status = checks.Warning
	case !ended, why.Kind == condition.ImageUnavailable:
	case last.InContainer:
		v.Note(exitRole(why), "%s, after %s", exited(p, last), checks.Count(last.Starts, "start"))
	default:
		v.Note(exitRole(why), "%s", exited(p, last))
	}
	why.Explain(v).Saw(host.Nodes, "manifest", x.DefinedBy, "", "").Mark(roleMarks(n, x.Role)...)
	if why.Kind == condition.ImageUnavailable {
		v.OnlyRemedy(reason.ImageRemedies...)
	}
	if last.InContainer {
		v.Saw(host.Containers, "last exit", fmt.Sprintf("%d %s", last.Code, last.Reason), "0", "").
			With(condition.ExitCode, fmt.Sprint(last.Code))
	}
	if last.Starts == 1 {
		timeline.Since(v, last.At)
	}
	if last.Message != "" {
		v.Saw(host.Containers, "message", oneLine(last.Message), "", "")
	}
	if tail, ok := x.Log(); ok {
		sawLog(v, tail)
	} else if len(ends.Missed) > 0 {
		v.Saw(host.Ends, "log", ends.Missed[0].Gap().Error(), "", "")
	}
}

func sawLog(v *checks.Verdict, tail host.Tail) {
	v.Saw(host.Ends, "log", tail.Path, "", "")
	if !tail.Last.IsZero() {
		v.Saw(host.Ends, "last line", tail.Last.UTC().Format(time.RFC3339), "", "")
	}
}

func age(p *checks.Pass, x host.Process) string {
	if x.Started.IsZero() {
		return "an unknown time"
	}
	return checks.Span(p.Now().Sub(x.Started))
}
