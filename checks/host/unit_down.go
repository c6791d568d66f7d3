package host

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

// reportUnitDown reports a component whose systemd service has no process.
func reportUnitDown(p *checks.Pass, n host.Node, x program.Program) {
	tail, hasLog := x.Log()
	u, run := x.Unit, x.UnitRun()
	why := unitReason(u, run)
	v := p.Critical(roleTarget(p, u.Role), "not running").Saw(host.Nodes, "unit", u.Name, "", "").Mark(roleMarks(n, u.Role)...)
	if explainByFlaw(p, v, u, run.Outcome) {
		return
	}
	why.Explain(why.Describe(v))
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

const stoppedOnPurpose = "the service was stopped for a restore or other maintenance"

// explainByFlaw completes the verdict on a service that is down with the setting for which systemd does not start it.
// It reports whether there is one.
func explainByFlaw(p *checks.Pass, v *checks.Verdict, u host.Unit, outcome systemd.Outcome) bool {
	if u.Flaw == nil {
		return false
	}
	v.WithCause("not running, because systemd cannot start %s: %s, in %s", u.Name, oneLine(u.Flaw.Text), u.Flaw.File).
		Blames(condition.ConfigInvalid).Flag(condition.Failure).With(condition.File, u.Flaw.File).Observation.Says = condition.NamesCause
	repair := checks.Remedy{
		Title: "correct that setting in {file}, and start {unit}", Command: "vi {file} && systemctl daemon-reload && systemctl restart {unit}",
		Risk: checks.Disruptive, Where: effect.Node, Effect: effect.StartPods,
	}
	switch {
	case u.Flaw.Missing != "": // without the setting, etcd may start a new cluster in its default directory
		repair.Title = "restore the missing file, or correct its path, and start the service; do not just remove the setting"
		repair.Command = "systemctl daemon-reload && systemctl restart {unit}"
		repair.If = "the file is back"
	case !strings.HasPrefix(u.Flaw.File, "/etc/"): // it belongs to a package, and may be read-only
		repair.Title, repair.Command = "copy that file to the same place under /etc/systemd/system, correct the setting there, and start the service", ""
	}
	if outcome == systemd.Stopped || outcome == systemd.NotLogged {
		repair.Unless = stoppedOnPurpose
	}
	if slices.Contains(host.Components, u.Role) {
		repair.Effect = effect.Unrelated
	}
	v.With(impact.Unit, u.Name).OnlyRemedy(guardEtcd(p, u.Role, repair))
	return true
}

// guardEtcd adds to a step that starts a service what the start of an etcd member needs.
func guardEtcd(p *checks.Pass, role host.Role, start checks.Remedy) checks.Remedy {
	if role == host.Etcd {
		start.Effect = effect.RestartMember
		if disks, _ := checks.One(p, host.Storage); disks.Etcd == nil { // without its data it may create an empty cluster
			start.If = strings.TrimPrefix(start.If+" and etcd's data directory is in place", " and ")
		}
	}
	return start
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
	look := checks.Remedy{Title: "read the log of {component}", Command: "{container-log {component} 200}", Risk: checks.ReadOnly}
	start := checks.Remedy{Title: "start {unit}", Command: "systemctl start {unit}", Risk: checks.Disruptive, Where: effect.Node, Cost: effect.Harmless}
	if outcome == systemd.Stopped || outcome == systemd.NotLogged {
		start.Unless = stoppedOnPurpose
	} else {
		look = checks.Remedy{Title: "show the unit, and which environment files it reads", Command: "systemctl cat {unit}", Risk: checks.ReadOnly, Where: effect.Node}
		start.Title = "correct the setting or file that the error names, and restart {unit}; the service's settings are in " + cmp.Or(checks.List(u.Files, 4), "the unit and its environment files")
		start.Command = "systemctl daemon-reload && systemctl restart {unit}"
	}
	if u.Role == host.Runtime { // its settings are not in its unit
		look = runtimeLog
		isRepair := func(r checks.Remedy) bool { return r.Role.Or(r.Risk) == checks.Repair }
		if start.Unless == "" && slices.ContainsFunc(v.Remedies, isRepair) { // the error has its own advice
			start.Title, start.Then = "restart {unit}", true
		}
	}
	if u.Masked {
		start.Command = "systemctl unmask {unit} && " + start.Command
	}
	v.With(impact.Unit, u.Name).OnlyRemedy(look, guardEtcd(p, u.Role, start))
}
