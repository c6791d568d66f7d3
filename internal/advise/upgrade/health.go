package upgrade

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// restartChecks warn of a component that works only until it restarts, or whose manifest is not the one in effect.
var restartChecks = []*checks.Check{
	host.FileMissing, host.KeyMismatch, host.CertRefused, host.EndpointWrong, host.AddressMissing,
	host.FlagsDiffer, host.ManifestDuplicate, host.RecoveryUnfinished, host.EditUnfinished,
}

func failsOnRestart(f checks.Finding) bool {
	return f.Status.Bad() && (f.Has(setup.Unloaded) || slices.ContainsFunc(restartChecks, func(c *checks.Check) bool { return c.ID == f.Check }))
}

var seeDiagnosis = checks.Remedy{Title: "repeat this command without --upgrade-to, to see the diagnosis", Risk: checks.ReadOnly}

func (p *pass) health() {
	var blocking, lesser []checks.Finding
	for _, problem := range p.Diagnosis.Problems {
		root := problem.Root
		if problem.Status() != checks.Critical && !slices.ContainsFunc(problem.Findings(), failsOnRestart) {
			lesser = append(lesser, root)
			continue
		}
		blocking = append(blocking, problem.Findings()...)
		where := []string{subject(root)}
		for _, f := range problem.Siblings {
			if !slices.Contains(where, subject(f)) {
				where = append(where, subject(f))
			}
		}
		p.add(checks.Critical, now, string(root.Check)+"/"+root.Target.String(), "%s: %s", some(where), root.Sentence()).
			Problem = diagnose.Hop{Check: root.Check, Target: root.Target}
	}
	p.functions(blocking)
	if len(blocking) == 0 {
		p.replicas()
	}
	if len(lesser) > 0 {
		p.add(checks.Warning, now, "problems", "the diagnosis has %s; %s", checks.Count(len(lesser), "warning"), stated(lesser[0])).
			first(seeDiagnosis)
	}
	if unknown := p.Diagnosis.Unknown; len(unknown) > 0 {
		p.unseen(now, "diagnosis", checks.Count(len(unknown), "part")+" of the diagnosis, starting with "+string(unknown[0].Check),
			unknown[0].Gap.With(cmp.Or(unknown[0].Gap.Remedy, seeDiagnosis.Title)))
	}
	if nodes := p.without(lifecycle.APIServer, func(i instance) bool { return i.Host != nil }); len(nodes) > 0 && !p.kind.Managed() {
		p.unseen(now, "restart", "the certificate and configuration files of the control plane", p.notSeenOn(nodes))
	}
}

// needWork are the functions that a read-only run sees only while the cluster has something to do.
var needWork = []function.Function{function.Admit, function.Schedule, function.Reconcile, function.StartPods, function.Services}

// functions reports those that no blocker accounts for. A cluster of one node never has redundancy, and can still be upgraded.
func (p *pass) functions(blocking []checks.Finding) {
	var unexercised, idle []string
	assumedDNS, _ := one(p, functions.ProviderDNS)
	for _, f := range diagnose.Functions(p.Findings) {
		status, trouble := checks.Warning, "a problem"
		if f.State == function.Fails || len(f.Nodes) > 0 && f.Nodes[0].State == function.Fails {
			status, trouble = checks.Critical, "an outage"
		}
		reported := len(f.Evidence) > 0 && slices.ContainsFunc(blocking, func(x checks.Finding) bool {
			return x.Check == f.Evidence[0].Check && x.Target.Is(f.Evidence[0].Target)
		})
		if f.State.Bad() && !reported {
			p.add(status, now, string(f.Name), "%s affects %s; %s", trouble, f.Name.Noun(), f.Summary).first(seeDiagnosis)
		}
		if f.State != function.Unknown || f.Name == function.Redundancy {
			continue
		}
		switch why := p.runByProvider(f.Name); {
		case why != "":
			p.skipPart(string(f.Name), "ktriage does not check %s: %s", f.Name.Noun(), why)
		case f.Name == function.DNS && assumedDNS != "": // a broken kube-dns looks the same
			p.add(checks.Warning, now, string(f.Name), "cluster DNS could not be tested; %s, but nothing confirms that the provider runs it", assumedDNS).
				first(checks.Remedy{Title: "resolve kubernetes.default in a pod of the cluster", Risk: checks.ReadOnly})
		case slices.Contains(needWork, f.Name):
			idle = append(idle, f.Name.Noun())
		default:
			unexercised = append(unexercised, f.Name.Noun())
		}
	}
	where := "on a control-plane node"
	if p.kind.Managed() {
		where = "in a pod of the cluster"
	}
	if len(unexercised) > 0 {
		unexercised = append(unexercised, idle...)
	} else if len(idle) > 0 { // as on any quiet cluster; their components were checked
		p.add(checks.Warning, now, "functions", "the cluster was idle, so ktriage could not test %s", phrase.And(idle)).
			first(checks.Remedy{Title: "repeat this check " + where + ", with --probe", Risk: checks.Safe})
	}
	if len(unexercised) > 0 {
		p.unseen(now, "functions", "all cluster functions",
			lack("repeat this command "+where+", with --probe", "this run did not test %s", phrase.And(unexercised)))
	}
}

// runByProvider says why a function is the provider's to run and upgrade, out of the API's sight. Otherwise it returns "".
func (p *pass) runByProvider(f function.Function) (why string) {
	switch builtIn, _ := one(p, functions.BuiltIn); {
	case f == function.DNS && builtIn.DNS:
		why, _ = one(p, functions.ProviderDNS)
	case f == function.Services && builtIn.Proxy:
		why = "the provider routes Services on each node, outside of pods"
	case f == function.ReachKubelets && builtIn.Proxy:
		if pods, gap := one(p, functions.Pods); gap == nil && len(pods.Nodes) > 0 && len(pods.Running) == 0 {
			why = "the provider runs the kubelets, and the sampled nodes have no kube-system pod whose log could be read"
		}
	}
	return why
}

// replicas blocks on what is only a warning while the others work: an upgrade restarts those too.
func (p *pass) replicas() {
	var down groups[string]
	for _, i := range p.instances {
		if i.State() == entity.Down {
			down.add(string(i.program)+" is down", i.node)
		}
	}
	for _, m := range p.machines.all {
		if m.controlPlane && m.unready {
			down.add("kubelet is not Ready", m.name)
		}
	}
	for what, nodes := range down.all {
		p.add(checks.Critical, now, strings.Fields(what)[0], "%s on %s, and an upgrade restarts the other control-plane nodes", what, some(nodes)).
			first(seeDiagnosis)
	}
}
