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
	"github.com/ktriage/ktriage/internal/model/timeline"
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

// exited describes the end of a container.
func exited(p *checks.Pass, c host.Container) string {
	code := fmt.Sprintf("code %d", c.Exit)
	if c.Reason != "" && c.Reason != "Error" {
		code += ", " + oneLine(c.Reason)
	}
	return fmt.Sprintf("the container exited %s ago with %s", checks.Span(p.Now().Sub(c.Finished)), code)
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
		switch _, planned := n.Planned(r); {
		case len(n.Of(r)) > 0:
			reportRunning(p, n, r)
		case !planned: // host-manifest-missing reports it
		case !n.InItsNetwork():
			p.Unknown(roleTarget(p, r), outsideNetwork())
		case !started(p, n, r):
			reportDown(p, n, r)
		}
	}
}

func reportRunning(p *checks.Pass, n host.Node, r host.Role) {
	t, process := roleTarget(p, r), n.Of(r)[0]
	runtime, _ := checks.One(p, host.Containers)
	last, ended := runtime.Ended(r)
	if !ended || last.Attempt == 0 || p.Now().Sub(last.Finished) >= backOff || predatesBoot(n, last) {
		p.OK(t, "running for %s", age(p, process)).Saw(host.Nodes, "pid", fmt.Sprint(process.PID), "", "").
			Mark(roleMarks(n, r)...)
		return
	}
	ends, _ := checks.One(p, host.Ends)
	tail, _ := ends.Of(r)
	var why reason.Reason
	if tail.Last.IsZero() || tail.Last.Sub(last.Finished) <= interpret.ExitWindow { // or else the log is of a later run
		why = reason.Exit(r, fmt.Sprint(last.Exit), tail.Lines)
	}
	v := why.Describe(p.Warn(t, "restarted %s", checks.Times(last.Attempt+1)))
	why.Explain(v).Note(exitRole(why), "%s", exited(p, last)).
		SawAmount(host.Containers, "attempt", checks.CountOf(last.Attempt+1), checks.NoLimit, "the kubelet resets its back-off after 10m").
		Observes(condition.ProcessRestarting).With(condition.Role, string(r)).
		With(condition.ExitCode, fmt.Sprint(last.Exit))
	timeline.Date(v, restarts(p, n, r, last).History())
}

// restarts describes a component's previous container and its present process.
func restarts(p *checks.Pass, n host.Node, r host.Role, last host.Container) timeline.Restarts {
	x := timeline.Restarts{Count: last.Attempt + 1, Exited: last.Finished, Now: p.Now()}
	x.Orderly = last.Reason != "OOMKilled" && (last.Exit == 0 || last.Exit == 143)
	if !last.Started.IsZero() {
		x.Ran = last.Finished.Sub(last.Started)
	}
	if ps := n.Of(r); len(ps) > 0 {
		x.Started = cmp.Or(ps[0].Started, last.Finished)
	}
	health, _ := checks.One(p, host.Health)
	x.Failing = slices.ContainsFunc(health, func(e host.Endpoint) bool { return e.Role == r && !e.Healthy() })
	return x
}

// predatesBoot reports whether a container was ended by a reboot, which is no crash.
func predatesBoot(n host.Node, c host.Container) bool {
	return n.Uptime > 0 && !c.Started.IsZero() && n.At.Sub(c.Started).Seconds() > n.Uptime
}

func reportDown(p *checks.Pass, n host.Node, r host.Role) {
	program := n.Program(r)
	if program.Supervisor == host.AsUnit && !program.Generated {
		reportUnitDown(p, n, program.Unit)
		return
	}
	ends, _ := checks.One(p, host.Ends)
	runtime, _ := checks.One(p, host.Containers)
	last, ended := runtime.Ended(r)
	if runtime.Runs(r) { // there is no such process, so the runtime's state is stale
		last, ended = host.Container{}, false
	}
	why := downReason(program, ends, last)
	v := why.Describe(p.Critical(roleTarget(p, r), "not running"))
	supervises := n.Service != nil && r == n.Service.Role && !r.Whole()
	if supervises && len(n.Of(host.APIServer)) > 0 {
		v.WithEffect("%s keep running unsupervised", checks.List(running(n), 4)).Status = checks.Warning
	} else if ended && why.Kind != condition.ImageUnavailable {
		v.Note(exitRole(why), "%s, after %s", exited(p, last), checks.Count(last.Attempt+1, "start"))
	}
	manifest, _ := n.Planned(r)
	why.Explain(v).Saw(host.Nodes, "manifest", manifest, "", "").Mark(roleMarks(n, r)...)
	if why.Kind == condition.ImageUnavailable {
		v.OnlyRemedy(reason.ImageRemedies...)
	}
	if ended {
		v.Saw(host.Containers, "last exit", fmt.Sprintf("%d %s", last.Exit, last.Reason), "0", "").
			With(condition.ExitCode, fmt.Sprint(last.Exit))
		if last.Attempt == 0 {
			timeline.Since(v, last.Finished)
		}
	}
	if last.Message != "" {
		v.Saw(host.Containers, "message", oneLine(last.Message), "", "")
	}
	if tail, ok := ends.Of(r); ok {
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
