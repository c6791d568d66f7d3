package host

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

//go:embed runtime_down.md
var runtimeDownDoc string

// RuntimeDown checks that the container runtime responds.
var RuntimeDown = &checks.Check{
	ID:        "host-runtime-down",
	Component: collectors.Host,
	Title:     "the container runtime responds",
	Doc:       runtimeDownDoc,
	Observes:  condition.RuntimeDown,
	Needs:     []collectors.Any{host.Nodes, host.Containers, host.Ends, host.Named},
	Remedies: []checks.Remedy{
		runtimeLog,
		{
			Title: "restart {unit}", Command: `systemctl restart {unit}`,
			Risk: checks.Disruptive, Cost: effect.Harmless, Where: effect.Node, Effect: effect.StartPods,
		},
		{Title: "read the kubelet's errors", Command: `{kubelet-log} | tail -20`, Risk: checks.ReadOnly},
	},
	Run: runtimeDown,
}

var (
	runtimeLog = checks.Remedy{
		Title:   "show the container runtime's status and log",
		Command: `systemctl status {unit} --no-pager; {journalctl container-runtime} -u {unit} -n 50 --no-pager`,
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	}
	restartEmbedded = checks.Remedy{
		Title:   "restart {unit}, which embeds the container runtime",
		Cost:    effect.Cost{Restarts: "this node's control plane"},
		Command: `systemctl restart {unit}`,
		Risk:    checks.Disruptive, Where: effect.Node, Effect: effect.RestartMember,
	}
)

func runtimeDown(p *checks.Pass) {
	n, ok := anyNode(p)
	if !ok {
		return
	}
	t := roleTarget(p, host.Runtime)
	r, gap := checks.One(p, host.Containers)
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case r.Failed != "" && started(p, n, host.Runtime):
	case r.Failed != "":
		reportRuntimeDown(p, t, n, r)
	default:
		p.OK(t, "%s %s responds and lists %s",
			r.Name, r.Version, checks.Count(len(r.Containers), "control-plane container")).
			Saw(host.Containers, "socket", r.Socket, "", "")
	}
}

// recentEdit is how long ago a change of the runtime's configuration is worth naming beside its failure (heuristic).
const recentEdit = time.Hour

// reportRuntimeDown explains a runtime that does not respond by the end of its journal, and names a recent edit of its configuration.
func reportRuntimeDown(p *checks.Pass, t collectors.Target, n host.Node, r host.ContainerRuntime) {
	x := programOf(p, n, host.Runtime)
	v := p.Critical(t, "does not answer at %s", r.Socket).WithEffect("containers cannot be started or restarted").With(condition.Path, r.Socket).
		Saw(host.Containers, "answer", oneLine(r.Failed), "", "").With(condition.Role, string(host.Runtime)).With(impact.Unit, x.Service())
	if x.Supervisor == host.AsChildProcess {
		v.Quote(reason.Verbatim(r.Failed)).OnlyRemedy(runtimeLog, restartEmbedded)
		return
	}
	tail, _ := x.Log()
	service, run := x.Unit, x.UnitRun()
	if !x.Runs() && explainByFlaw(p, v, service, run.Outcome) {
		return
	}
	if run.Outcome == systemd.Stopped {
		unitReason(service, run).Describe(v.WithCause("not running")).Observation.Says = condition.NamesCause
		offerUnitSteps(p, v, service, run.Outcome)
		if kubelet := programOf(p, n, host.Kubelet); !kubelet.Runs() && !kubelet.Unit.Masked && kubelet.UnitRun().Outcome == systemd.Stopped {
			then := startKubelet
			then.Then, then.Where = true, effect.Node
			v.OnlyRemedy(then)
		}
		return
	}
	files, _ := checks.One(p, host.Named)
	for _, f := range files.Configs {
		if f.Role != host.Runtime {
			continue
		}
		service.Files = append([]string{f.Path}, service.Files...)
		if ago := p.Now().Sub(f.Modified); ago < recentEdit {
			v.Note(checks.NoteReason, "%s was changed %s ago", f.Path, checks.Span(max(ago, 0)))
		}
	}
	if run.Outcome == systemd.NotLogged {
		if i := slices.IndexFunc(run.Output, interpret.CRIPluginNotLoaded.In); i >= 0 {
			v.WithCause("running without its CRI plugin, which failed to load").Quote(quoteLine(run.Output[i])).
				Blames(condition.RuntimeMisconfigured).Flag(condition.Failure).Observation.Says = condition.NamesCause
			offerUnitSteps(p, v, service, systemd.Exited)
			return
		}
		v.Quote(reason.Verbatim(r.Failed))
		return
	}
	why := unitReason(service, run)
	sawLog(why.Explain(why.Describe(v.WithCause("not running"))), tail)
	offerUnitSteps(p, v, service, run.Outcome)
}
