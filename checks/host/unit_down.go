package host

import (
	"cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/impact"
	"github.com/ktriage/ktriage/internal/model/timeline"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

// reportUnitDown reports a component whose systemd service has no process.
func reportUnitDown(p *checks.Pass, n host.Node, u host.Unit) {
	ends, _ := checks.One(p, host.Ends)
	tail, hasLog := ends.Of(u.Role)
	run := systemd.LastRun(u.Name, tail.Lines)
	why := unitReason(u, run)
	v := why.Describe(p.Critical(roleTarget(p, u.Role), "not running")).
		Saw(host.Nodes, "unit", u.Name, "", "").Mark(roleMarks(n, u.Role)...)
	why.Explain(v)
	offerUnitSteps(p, v, u, run.Outcome)
	if run.Detail != "" {
		v.Saw(host.Ends, "systemd", oneLine(run.Detail), "", "")
	}
	if hasLog {
		sawLog(v, tail)
	}
	if run.Outcome == systemd.Stopped {
		v.Observation.Says = condition.NamesCause
		if !tail.Last.IsZero() {
			timeline.Since(v, tail.Last)
		}
	}
}

// unitReason explains the end of a run. What a program logs while it is stopped or killed does not.
func unitReason(u host.Unit, run systemd.Run) reason.Reason {
	switch run.Outcome {
	case systemd.Stopped:
		return reason.Reason{Diagnosis: u.Name + " was stopped"}
	case systemd.Exited, systemd.NotLogged:
		if own := reason.Exit(u.Role, "", run.Output); own.IsKnown() {
			return own
		}
		if len(run.Output) > 0 {
			return lastLine(run.Output)
		}
	}
	why := reason.Reason{Diagnosis: u.Name + " has no process", Quote: reason.Verbatim(run.Detail)}
	why.Quote.Writer = "systemd"
	return why
}

// offerUnitSteps replaces a check's remedies, which are for static pods. It keeps those that the error itself suggested.
func offerUnitSteps(p *checks.Pass, v *checks.Verdict, u host.Unit, outcome systemd.Outcome) {
	look := checks.Remedy{Title: "read its log", Command: "{container-log {component} 200}", Risk: checks.ReadOnly}
	start := checks.Remedy{Title: "start it", Command: "systemctl start {unit}", Risk: checks.Disruptive, Where: effect.Node, Cost: effect.Harmless}
	if outcome == systemd.Stopped || outcome == systemd.NotLogged {
		start.Unless = "it was stopped for a restore or other maintenance"
		if u.Role == host.Runtime {
			look = runtimeLog
		}
	} else {
		look = checks.Remedy{Title: "show the unit, and which environment files it reads", Command: "systemctl cat {unit}", Risk: checks.ReadOnly, Where: effect.Node}
		start.Title = "correct what the error names, then restart it; its settings are in " + cmp.Or(checks.List(u.Files, 4), "the unit and its environment files")
		start.Command = "systemctl daemon-reload && systemctl restart {unit}"
	}
	if u.Masked {
		start.Command = "systemctl unmask {unit} && " + start.Command
	}
	if u.Role == host.Etcd {
		start.Effect = effect.RestartMember
		if disks, _ := checks.One(p, host.Storage); disks.Etcd == nil { // without its data it may create an empty cluster
			start.If = "its data directory is in place"
		}
	}
	v.With(impact.Unit, u.Name).OnlyRemedy(look, start)
}
