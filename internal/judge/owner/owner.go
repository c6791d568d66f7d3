// Package owner finds the probable reason for a failure in the log of the program that is responsible for it.
//
// A pod, a unit or a component that fails is its own owner. Work that waits belongs to an add-on, which is known by the
// name of its pod, container or file (addon_log.go). The reason is the last new error of that log (logs.Tails), which the
// catalogue need not know. An add-on's error does not count if it is from another node, or if the log has since been
// silent for 10 minutes. In a live run, a problem that nothing explains quotes the error that its program has repeated
// since it began (repeated.go).
//
// A Lease, a webhook, an APIService, a caBundle, a scheduling gate or a claim belongs to a controller that runs as a pod.
// [Leads] says which to examine, and [Follow] puts what was found into the finding.
//
// # Which workloads are examined
//
// After one of these findings, doctor examines the Deployment, StatefulSet or DaemonSet behind it:
//
//   - an operator's Lease has expired, was released within the last hour, or changed holder within the last 10 minutes;
//   - a webhook is slow or fails, or an APIService is unavailable;
//   - a caBundle is stale, and a Deployment is named like its field manager;
//   - a pod's claim waits for a provisioner, and a Lease or a Deployment is named like that provisioner;
//   - a deletion waits for a finalizer or a pod for a scheduling gate, and exactly one Lease is named after its domain.
//     An operator that was scaled to 0 over an hour before the deletion is not blamed for it.
//
// If fewer than four workloads are examined, ktriage also examines operators that keep renewing their Lease, up to a
// total of four and starting outside kube-system. It does so in a healthy cluster too. It warns if such an operator keeps
// logging that RBAC denies its requests, or that a CRD it watches is missing. The error must be new in its last 200 log
// lines, or the operator must have acquired its Lease in the last 10 minutes. Another recurring error is no problem,
// because many working operators log some. One for each operator is quoted under Noticed, unless the report has a problem
// that may cause it.
package owner

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// ownFailures are the conditions whose reason is in the log of what fails.
var ownFailures = []c.Kind{
	c.PodFailing, c.PodsNotStarting, c.WorkloadUnavailable, c.ProcessDown, c.ProcessRestarting, c.ProcessUnhealthy, c.KubeletDown, c.RuntimeDown,
}

// A reason is the last error of an owner.
type reason struct {
	logs.LastError
	log   *logs.Log
	addOn string // its title; empty if the log is that of what fails
}

// NeedsClusterDNS is attached to the DNS error of an add-on whose taint may keep CoreDNS from starting.
type NeedsClusterDNS struct{}

// Explain adds its owner's last error to the root of each problem. If a finding reports that error, it becomes the root's cause instead.
func Explain(findings []checks.Finding, problems []diagnose.Problem, all []logs.Log) []checks.Finding {
	findings = slices.Clone(findings)
	for _, p := range problems {
		id := diagnose.IdentityOf(p.Root)
		i := slices.IndexFunc(findings, func(f checks.Finding) bool { return diagnose.IdentityOf(f) == id })
		r, ok := reasonFor(p, all)
		if i < 0 || !ok {
			continue
		}
		root, at := &findings[i], r.place(r.Line)
		alreadyQuoted := slices.ContainsFunc(root.Quotes, func(q checks.Quote) bool { return strings.Contains(q.Text, r.Text) })
		switch j := slices.IndexFunc(findings, r.reportedBy); {
		case j == i, j >= 0 && findings[j].Observation.Ended(), alreadyQuoted:
		case j >= 0 && findings[j].Status.Bad() && !slices.ContainsFunc(p.Findings(), r.reportedBy):
			if r.addOn != "" && len(findings[j].Values(diagnose.GivesReason)) == 0 {
				findings[j].Revise().WithCause("%s fails: %s", r.addOn, findings[j].Cause)
				if o := findings[j].Observation; len(root.Values(c.Taint)) > 0 && cmp.Or(o.Blames, o.Kind) == c.DNSFailing {
					findings[j].Revise().Attach(NeedsClusterDNS{})
				}
			}
			diagnose.Explain(&findings[j], root, at)
		default:
			r.quoteIn(root)
			root.Evidence = append(slices.Clip(root.Evidence), checks.Evidence{Fact: logs.Seen.Name(), Target: root.Target, Field: "last error at", Value: at})
		}
	}
	return findings
}

// quoteIn adds the error to a finding as its probable reason.
func (r reason) quoteIn(f *checks.Finding) {
	d, log := f.Described(), "the log"
	quote := checks.Quote{Text: r.Text, File: r.log.Name, Line: r.Line}
	switch {
	case r.addOn != "":
		quote.Writer, log = r.addOn, "the log of "+r.addOn
	case f.Observation.Logged: // its message only reports the failure, and its caveats refer the reader to this log
		d.Notes = slices.DeleteFunc(slices.Clone(d.Notes), func(n checks.Note) bool { return n.Role == checks.NoteCaveat })
		d.Quotes = slices.Clone(d.Quotes)
		for i := range d.Quotes {
			d.Quotes[i].Paraphrased = true
		}
	case len(d.Quotes) > 0:
		quote.Writer = r.name()
	}
	f.Revise().WithDescription(d).Quote(quote).Note(checks.NoteCaveat, "the quoted error is the last one in %s, and is the probable reason", log)
}

// reasonFor returns the last error of the owner of a problem's root, from the latest of its logs that has one.
func reasonFor(p diagnose.Problem, all []logs.Log) (best reason, found bool) {
	f := p.Root
	awaited, waits := awaitedBy(f)
	// Neither the kubelet nor the scheduler can tell why a plugin is missing.
	isSettled := p.Confidence == diagnose.Confirmed && p.Condition != c.CNINotReady && awaited.title != devicePlugin
	if f.Has(c.Fatal) || isSettled {
		return best, false
	}
	programs, node := diagnose.Locate(f)
	own := slices.Contains(ownFailures, f.Observation.Kind) && (f.Observation.Blames == "" || slices.Contains(ownFailures, f.Observation.Blames))
	for i := range all {
		for _, e := range all[i].LastErrors {
			r := reason{LastError: e, log: &all[i]}
			switch {
			case own && r.on(node) && r.isOf(f, programs):
			case waits && (!awaited.perNode || r.on(node)) && awaited.wrote(r, f):
				r.addOn = cmp.Or(awaited.title, "pod "+r.name())
			default:
				continue
			}
			if !found || r.log.Last.After(best.log.Last) {
				best, found = r, true
			}
		}
	}
	return best, found
}

func (r reason) place(line int) string { return fmt.Sprintf("%s:%d", r.log.Name, line) }

// name is that of the pod, the program or the file.
func (r reason) name() string {
	file, _, _ := strings.Cut(path.Base(r.log.Path()), ".")
	return cmp.Or(r.log.Container.Pod, r.Writer, r.log.Container.Name, file)
}

// on reports whether the error may have been written on a node.
func (r reason) on(node string) bool {
	short := func(name string) string { name, _, _ = strings.Cut(strings.ToLower(name), "."); return name }
	host := cmp.Or(r.log.Host, r.Host)
	return node == "" || host == "" || short(host) == short(node)
}

// podSuffix is what a controller appends to a workload's name.
var podSuffix = lazyregexp.New(`(-[b-df-hj-np-tv-z2-9]{6,10})?-[a-z0-9]{5}$|-\d+$`)

// isOf reports whether the pod, workload, unit or component of a finding wrote the error.
func (r reason) isOf(f checks.Finding, programs []c.Program) bool {
	name := r.name()
	is := func(object, name string) bool {
		namespace, short := path.Split(object)
		return short == name && (namespace == "" || r.log.Container.Namespace == "" || namespace == r.log.Container.Namespace+"/")
	}
	if f.Target.Component == collectors.Pods && f.Target.Name != "" {
		return is(f.Target.Name, name) || is(podSuffix().ReplaceAllString(f.Target.Name, ""), name)
	}
	if owners := f.Values(c.Owner); len(owners) > 0 {
		_, workload, _ := strings.Cut(owners[0], " ")
		return !r.log.Ready && is(workload, podSuffix().ReplaceAllString(name, ""))
	}
	by := interpret.Emitter(r.log.Role)
	if !r.log.Container.Known() {
		by = interpret.EmitterNamed(name)
	}
	unit := cmp.Or(f.Values(impact.Unit)...)
	return unit == name || by.Daemon() && len(programs) == 1 && by == interpret.EmitterNamed(string(programs[0]))
}

// reportedBy reports whether a finding quotes the lines of the log that the error belongs to.
func (r reason) reportedBy(f checks.Finding) bool {
	return string(f.Check) == r.Check && slices.ContainsFunc(r.log.Hits, func(h logs.Hit) bool {
		return h.ID == r.Check && slices.ContainsFunc(f.Evidence, func(e checks.Evidence) bool { return e.Value == r.place(h.Line) })
	})
}
