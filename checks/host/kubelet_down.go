package host

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/parse/systemd"
)

//go:embed kubelet_down.md
var kubeletDownDoc string

// KubeletDown checks that the kubelet is running and healthy.
var KubeletDown = &checks.Check{
	ID:        "host-kubelet-down",
	Component: collectors.Host,
	Title:     "the kubelet is running and healthy",
	Doc:       kubeletDownDoc,
	Observes:  condition.KubeletDown,
	Needs:     []collectors.Any{host.Nodes, host.Health, host.Ends},
	Remedies: []checks.Remedy{
		{Title: "show the kubelet's status and log", Command: `{kubelet-status}; {kubelet-log}`, Risk: checks.ReadOnly},
		startKubelet,
	},
	Run: kubeletDown,
}

var startKubelet = checks.Remedy{
	Title:   "start the kubelet; it then applies any manifest changes made while it was stopped",
	Command: `{start-kubelet}`,
	Risk:    checks.Disruptive,
	Cost:    effect.Harmless,
}

var restoreDropIn = []checks.Remedy{
	{Title: "show the kubelet's unit and drop-ins", Command: "systemctl cat kubelet", Risk: checks.ReadOnly, Where: effect.Node},
	{
		Title: "restore 10-kubeadm.conf from another node or by reinstalling this version's kubeadm package, or correct the drop-in that overrides ExecStart",
		Risk:  checks.Disruptive, Where: effect.Node, Effect: effect.StartPods,
	},
	{
		Title: "restart the kubelet", Command: "systemctl daemon-reload && systemctl restart kubelet", Then: true,
		Risk: checks.Disruptive, Where: effect.Node, Effect: effect.StartPods,
	},
}

// runsUnconfigured reports whether the node's static pods are all down, and no flag tells the running kubelet where their manifests are.
// One that runs shows that something starts them.
func runsUnconfigured(n host.Node, kubelet program.Program) bool {
	args := kubelet.Processes[0].Args
	isSet := func(flag string) bool { _, ok := cmdline.Lookup(args, flag); return ok }
	runs := func(m host.Manifest) bool { return m.Role != "" && len(n.Of(m.Role)) > 0 }
	isComponent := func(m host.Manifest) bool { return m.Role != "" }
	return kubelet.HasOwnUnit() && len(args) > 0 && slices.ContainsFunc(n.Manifests, isComponent) && !slices.ContainsFunc(n.Manifests, runs) &&
		!slices.ContainsFunc([]string{"config", "config-dir", "pod-manifest-path"}, isSet)
}

func kubeletDown(p *checks.Pass) {
	n, ok := anyNode(p)
	if !ok {
		return
	}
	t := roleTarget(p, host.Kubelet)
	if g := missedOf(n, "processes"); g != nil {
		p.Unknown(t, g)
		return
	}
	if _, isUnit := n.Unit(host.Kubelet); len(n.Manifests) == 0 && n.IsControlPlane() && !isUnit && (n.Service != nil || len(n.Of(host.Kubelet)) == 0) {
		p.Nothing(t, "this node has no static pods, and no kubelet service")
		return
	}
	logs, _ := checks.One(p, host.Ends)
	x := program.Facts{Node: n, Logs: logs}.Program(host.Kubelet)
	if x.IsEmbedded() {
		p.Nothing(t, "the kubelet is a part of %s", x.RunsIn)
		return
	}
	if !x.Runs() && started(p, n, host.Kubelet) {
		return
	}
	if !x.Runs() {
		tail, has := x.Log()
		v := p.Warn(t, "not running").WithEffect("the node goes NotReady and no container is restarted").Record(host.Nodes, checks.Measurement{
			Field: "processes", Value: checks.CountOf(0), Limit: checks.CountOf(1), Floor: true,
		}).With(condition.Role, string(host.Kubelet))
		var why reason.Reason
		run := x.UnitRun()
		if explainByFlaw(p, v, x.Unit, run.Outcome) {
			return
		}
		if run.Outcome == systemd.Stopped { // its last errors explain nothing
			why = unitReason(x.Unit, run)
		} else if died := tail.Died(); died != "" {
			if why = reason.Exit(host.Kubelet, "", tail.Lines); !why.IsLocal() {
				why = reason.Reason{Quote: reason.Verbatim(died)}
			}
		}
		why.Explain(why.Describe(v))
		if run.Outcome == systemd.Stopped {
			v.Observation.Says = condition.NamesCause
		}
		if x.Unit.Masked {
			unmask := startKubelet
			unmask.Command, unmask.Where = "systemctl unmask kubelet && "+unmask.Command, effect.Node
			unmask.Unless = "the kubelet was masked for a restore or other maintenance"
			v.OnlyRemedy(unmask)
		}
		if has {
			sawLog(v, tail)
		}
		return
	}
	if runsUnconfigured(n, x) {
		p.Critical(t, "runs without --config, so it starts no static pods").
			Note(checks.NoteReason, "kubeadm passes that flag in the systemd drop-in 10-kubeadm.conf").
			Saw(host.Nodes, "flags", strings.Join(x.Processes[0].Args[1:], " "), "", "").With(condition.Role, string(host.Kubelet)).
			With(condition.FlagName, "config").OnlyRemedy(restoreDropIn...).Observation.Says = condition.NamesCause
		return
	}
	es, gap := checks.One(p, host.Health)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	for _, e := range es {
		if e.Role == host.Kubelet && !e.Healthy() {
			p.Warn(t, "health check %s failed (%s)", e.URL, outcome(e)).Quote(answer(e)).
				Saw(host.Health, "answer", response(e), "200", "").With(condition.Role, string(host.Kubelet))
			return
		}
	}
	p.OK(t, "healthy, running for %s", age(p, x.Processes[0])).
		Saw(host.Nodes, "pid", fmt.Sprint(x.Processes[0].PID), "", "")
}
