package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/kubeadm"
	"github.com/ktriage/ktriage/internal/model/pki"
)

// rejections are the conditions of a certificate that is rejected, whichever file it came from.
var rejections = []c.Kind{
	c.CertExpired, c.CertUntrusted, c.CertNameMismatch, c.ClientCertExpired, c.CredentialInvalid, c.TLSFailing, c.AuthnFailing,
}

// offerCredentials gives each problem that a node's faulty certificates or kubeconfigs explain the repair of those files.
// A log line does not name the file, so this cannot be left to the checks.
func offerCredentials(r result) result {
	if r.oneOfSeveral || len(r.Diagnosis.Problems) == 0 {
		return r
	}
	nodes := r.KubeadmNodes()
	var plans []pki.Plan
	for _, n := range nodes {
		if !hasWrongClock(r, n.Name) {
			plans = append(plans, n.Plan(clusterOf(r, n, nodes)))
		}
	}
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		root := r.IndexOf(p.Root)
		if root < 0 {
			continue
		}
		var repairs []checks.Remedy
		for _, plan := range plans {
			if remedy, found := repairFor(p, plan, nodes); found {
				remedy.Then = len(repairs) > 0
				repairs = append(repairs, remedy)
			}
			noteRefusal(r.Findings[root].Revise(), plan)
		}
		if len(repairs) > 0 {
			isAboutFile := slices.ContainsFunc(plans, func(plan pki.Plan) bool {
				return isAbout(p.Root, plan.Node, slices.Concat(brokenFiles(plan), rotatingFiles(plan.Rotating...))) || refusesIdentity(p.Root, plan)
			})
			offerFirst(r, &r.Findings[root], repairs, isAboutFile)
		}
	}
	return r
}

// offerFirst puts the repairs before the finding's others. They replace those if the finding is about one of the files.
// Otherwise a revert of a changed setting stays first, since a new certificate might only hide that change.
func offerFirst(r result, f *checks.Finding, repairs []checks.Remedy, isAboutFile bool) {
	own := f.Remedies
	if i := slices.IndexFunc(r.Checks, func(x *checks.Check) bool { return x.ID == f.Check }); i >= 0 {
		own = r.Checks[i].RemediesFor(*f)
	}
	isRepair := func(x checks.Remedy) bool { return x.Role.Or(x.Risk) == checks.Repair }
	hasEdit := slices.ContainsFunc(own, func(x checks.Remedy) bool { return x.Action != nil && isRepair(x) })
	switch {
	case hasEdit && !isAboutFile:
		f.Remedies = slices.Concat(own, repairs)
	case isAboutFile || isRejection(*f):
		f.Remedies = repairs
	default:
		f.Remedies = slices.Concat(repairs, own)
	}
	f.OwnRemediesOnly = true
}

// repairFor returns the repair of a node if its faults explain a problem.
func repairFor(p diagnose.Problem, plan pki.Plan, nodes []*pki.Node) (checks.Remedy, bool) {
	n := plan.Node
	programs, node := diagnose.Locate(p.Root)
	isHere := node == "" || node == n.Name
	mentions := func(files ...string) bool {
		return slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool { return f.Status.Bad() && isAbout(f, n, files) })
	}
	// host-file-missing has its own repair for a CA that is gone.
	isReplaced := func(a *pki.Authority) bool {
		return p.Root.Observation.Kind != c.FileMissing && (mentions(a.Path) || (isHere && isRejection(p.Root)))
	}
	if i := slices.IndexFunc(plan.Lost, isReplaced); i >= 0 {
		ca := plan.Lost[i].Path
		return checks.Remedy{
			Title: "restore " + ca + " and " + pki.KeyOf(ca) + " from another control-plane node or a backup, and restart the components that read them; " +
				"do not renew certificates before that, because the cluster would not trust them",
			On: n.Name, Where: effect.Node, Risk: checks.Disruptive,
		}, true
	}
	isAboutRotation := func(a *pki.Authority) bool { return mentions(rotatingFiles(a)...) || (isHere && isRejection(p.Root)) }
	if i := slices.IndexFunc(plan.Rotating, isAboutRotation); i >= 0 && !mentions(brokenFiles(plan)...) {
		return repair.ChooseCA(n.Name, plan.Rotating[i]), true
	}
	// A rejected certificate shows at either end of the connection. Other failures must be of the file's own reader.
	explains := func(i pki.Issue) bool {
		isOfReader := isHere && slices.Contains(programs, c.Program(i.Reader)) && p.Root.Status == checks.Critical
		return !i.IsDormant && (isRejection(p.Root) || isOfReader)
	}
	isOfCA := len(plan.PutBack) > 0 && isRejection(p.Root)
	if !mentions(brokenFiles(plan)...) && !isOfCA && !refusesIdentity(p.Root, plan) && !slices.ContainsFunc(plan.Issues, explains) {
		return checks.Remedy{}, false
	}
	var replicas []string
	for _, other := range nodes {
		if other != n {
			replicas = append(replicas, other.Name)
		}
	}
	return repair.Credentials(plan, replicas)
}

// refusesIdentity reports whether a finding is about refused requests of a component whose certificate has the wrong subject.
// Granting that subject the permissions would hide the fault.
func refusesIdentity(f checks.Finding, plan pki.Plan) bool {
	programs, node := diagnose.Locate(f)
	isRefusal := f.Observation.Kind == c.RBACDenied && (node == "" || node == plan.Node.Name)
	return isRefusal && slices.ContainsFunc(plan.Issues, func(i pki.Issue) bool {
		return i.Kind == pki.WrongIdentity && slices.Contains(programs, c.Program(i.Reader))
	})
}

// quotesOwnError reports whether a finding quotes how a component, or ktriage itself, was refused by the control plane. Other
// quotations can hold text that a workload has chosen, which must not decide what a certificate is issued for.
func quotesOwnError(f checks.Finding) bool {
	programs, _ := diagnose.Locate(f)
	is := func(kind c.Kind) bool { return f.Observation.Kind == kind || f.Observation.Blames == kind }
	switch {
	case slices.Contains(programs, c.Workload), f.Target.Component == collectors.Pods, f.Target.Component == collectors.Webhooks:
		return false
	case is(c.CertNameMismatch):
		return slices.Contains(f.Values(c.Server), string(c.APIServer)) || f.Observation.Kind == c.APIUnreachable
	}
	return is(c.RBACDenied) || is(c.KubeletUnreachable) || is(c.ReachKubeletsFails) || f.Has(c.Denied)
}

// isRejection includes the log line about a certificate that is not yet valid, which blames a clock.
func isRejection(f checks.Finding) bool {
	o := f.Observation
	isOfControlPlane := f.Target.Component != collectors.Webhooks && f.Target.Component != collectors.Pods
	return isOfControlPlane && (slices.Contains(rejections, o.Kind) || slices.Contains(rejections, o.Blames) || (o.Kind == c.ClockSkew && o.Logged))
}

// brokenFiles lists the files that a plan writes.
func brokenFiles(plan pki.Plan) (files []string) {
	for _, a := range plan.PutBack {
		files = append(files, a.Path, pki.KeyOf(a.Path))
	}
	for _, i := range plan.Issues {
		files = append(files, i.Path, i.KeyPath)
	}
	return files
}

// rotatingFiles lists the files that depend on how the operator ends the rotation of CAs.
func rotatingFiles(cas ...*pki.Authority) (files []string) {
	for _, a := range cas {
		files = slices.Concat(files, []string{a.Path}, a.Rotation.Done, a.Rotation.Pending)
	}
	return files
}

// isAbout reports whether a finding names one of a node's files.
func isAbout(f checks.Finding, n *pki.Node, files []string) bool {
	_, node := diagnose.Locate(f)
	isElsewhere := (node != "" && node != n.Name) || (node == "" && f.Viewpoint != "" && f.Viewpoint != n.Name)
	named := slices.Concat(f.Values(c.Path), f.Values(c.MissingFile), f.Values("file"))
	return !isElsewhere && slices.ContainsFunc(named, func(file string) bool { return slices.Contains(files, file) })
}

// noteRefusal says why ktriage does not reissue the file that a finding is about.
func noteRefusal(v *checks.Verdict, plan pki.Plan) {
	i := slices.IndexFunc(plan.Refused, func(x pki.Refusal) bool { return isAbout(checks.Finding(*v), plan.Node, []string{x.Path, x.KeyPath}) })
	if i >= 0 && plan.Node.IsComplete {
		v.Note(checks.NoteCaveat, "ktriage cannot reissue the file, because %s", plan.Refused[i].Reason)
	}
}

// hasWrongClock reports whether a node's clock was measured to be off. Its certificates may then be right.
func hasWrongClock(r result, node string) bool {
	return slices.ContainsFunc(r.Findings, func(f checks.Finding) bool {
		_, on := diagnose.Locate(f)
		return f.Status == checks.Critical && f.Observation.Kind == c.ClockSkew && !f.Observation.Logged && (on == "" || on == node)
	})
}

// clusterOf collects what the run knows about a node from elsewhere.
func clusterOf(r result, n *pki.Node, nodes []*pki.Node) pki.Cluster {
	cluster := pki.Cluster{Healthy: r.LastHealthy()}
	cluster.Replicas = slices.DeleteFunc(pki.Servers(nodes), func(other *pki.Node) bool { return other == n })
	for _, view := range r.Viewpoints() {
		if config, _ := kubeadm.Stored.One(view); config.Known {
			cluster.Config = config.Cluster
		}
		if own, _ := host.Nodes.One(view); own.Name == n.Name {
			peers, gap := host.Peers.One(view)
			cluster.HasNoPeers = gap == nil && len(peers) == 0
		}
		served, _ := inventory.Served.Answers(view)
		for _, answer := range served {
			cluster.Served = append(cluster.Served, answer.Value)
		}
	}
	for _, f := range r.Findings {
		if !f.Status.Bad() || f.Observation.Over() {
			continue
		}
		if quotesOwnError(f) {
			for _, quote := range f.Quotes {
				cluster.Errors = append(cluster.Errors, quote.Text)
			}
		}
		if _, on := diagnose.Locate(f); f.Observation.Kind == c.CertNameMismatch && (on == n.Name || isOfBalancer(r, f, nodes)) {
			cluster.Wanted = append(cluster.Wanted, f.Values("san")...)
		}
	}
	return cluster
}

// isOfBalancer reports whether a finding is about an API server's own certificate, as a TCP load balancer passes it on.
// Every API server needs the balancer's name.
func isOfBalancer(r result, f checks.Finding, nodes []*pki.Node) bool {
	isOfNode := func(name string) bool {
		return slices.ContainsFunc(nodes, func(n *pki.Node) bool { return n.Name == name || n.IsLocal(name) })
	}
	if _, on := diagnose.Locate(f); on != "" || slices.ContainsFunc(f.Values("san"), isOfNode) {
		return false
	}
	return slices.ContainsFunc(r.Viewpoints(), func(view *collectors.Snapshot) bool {
		chain, gap := inventory.Served.Of(view, f.Target)
		return gap == nil && slices.ContainsFunc(nodes, func(n *pki.Node) bool { return n.IsOfAPIServer(chain) })
	})
}
