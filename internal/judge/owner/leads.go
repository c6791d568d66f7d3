package owner

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A duty is the work of a controller that a finding is about.
type duty int

const (
	serving      duty = iota // calls to its Service fail or are slow
	renewing                 // its Lease has expired
	acquiring                // its Lease was released, and nobody has taken it; that alone is advice
	starting                 // it has just acquired its Lease; that alone is advice
	finalizing               // a deletion waits for a finalizer that is named like its Lease
	leading                  // it keeps renewing its Lease; that alone is OK
	injecting                // a caBundle that it manages is stale
	provisioning             // claims wait for it
	ungating                 // pods wait for a scheduling gate that is named like its Lease
	scheduling               // pods name it as their scheduler, and have had no attempt
	advertising              // pods wait for a device that it should add to their node
)

// isAwaited reports whether the finding is about another object, which waits for the controller.
func (d duty) isAwaited() bool {
	return d == injecting || d == provisioning || d == ungating || d.isOfRole()
}

// isOfRole reports whether the controller has nothing else to do, so that any error which it repeats may be the reason.
func (d duty) isOfRole() bool { return d == scheduling || d == advertising }

func (d duty) holdsLease() bool { return d == starting || d == leading }

// A trail leads from a finding to a controller that runs as a pod.
type trail struct {
	finding int // its index
	duty    duty
	lead    operator.Lead
	// isYoung says that the work is within its grace period and has no symptom, so it is no problem yet.
	isYoung bool
}

// maxLeads bounds the controllers that one run examines.
const maxLeads = 4

// releasedWithin is how long ago a Lease may have been released. After that it counts as left behind, like one that has expired.
const releasedWithin = time.Hour

var (
	ofService = []c.Kind{c.WebhookBackendMissing, c.WebhookFailing, c.WebhookSkipped, c.WebhookSlow, c.WebhookDeadlock, c.APIServiceDown, c.ConversionFailing}
	ofLease   = []c.Kind{c.LeaseNotRenewed, c.LeaseHolderGone}
)

// Leads returns the controllers to examine, those behind the most important problems first.
func Leads(s *collectors.Snapshot, findings []checks.Finding, problems []diagnose.Problem) (leads []operator.Lead) {
	for _, t := range trails(s, findings, problems) {
		isNew := !slices.ContainsFunc(leads, func(l operator.Lead) bool { return l.ID() == t.lead.ID() })
		if isNew && len(leads) < maxLeads {
			leads = append(leads, t.lead)
		}
	}
	return leads
}

// trails starts only from the roots of problems, from young work, and from the Leases of operators. A Lease that has expired because etcd is down leads nowhere.
func trails(s *collectors.Snapshot, findings []checks.Finding, problems []diagnose.Problem) (out []trail) {
	for _, p := range problems {
		for _, root := range slices.Concat([]checks.Finding{p.Root}, p.Siblings) {
			i := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Check == root.Check && f.Target.Is(root.Target) })
			// A symptom can make a finding the root of a problem before its grace period is over.
			if i < 0 || (!findings[i].Status.Bad() && !findings[i].Has(c.InGrace)) {
				continue
			}
			if d, lead, ok := leadOfRoot(s, findings[i]); ok {
				out = append(out, trail{finding: i, duty: d, lead: lead})
			}
		}
	}
	out = append(out, youngWork(s, findings, problems)...)
	held, _ := leases.Leases.One(s)
	var advice []trail
	for i, f := range findings {
		if f.Status != checks.Info || f.Observation.Logged || f.Subject.Kind != c.RefLease {
			continue
		}
		switch l, ok := held.Find(f.Subject.Namespace, f.Subject.Name); {
		case !ok || l.Core():
		case f.Observation.Kind == c.LeaseNotRenewed && l.Holder == "" && l.Age(held.At) < releasedWithin:
			advice = slices.Insert(advice, 0, trail{finding: i, duty: acquiring, lead: leadOfLease(s, l, held.At)})
		case f.Observation.Kind == c.LeaseLost && l.Fresh(held.At):
			advice = append(advice, trail{finding: i, duty: starting, lead: leadOfLease(s, l, held.At)})
		}
	}
	out = append(out, advice...)
	return append(out, settledLeaders(s, findings, out)...)
}

// youngWork leads from work that is still within its grace period. Waiting cannot help if its controller is down or fails.
// A finalizer or a scheduling gate only suggests its controller, and a device may come with a new node.
func youngWork(s *collectors.Snapshot, findings []checks.Finding, problems []diagnose.Problem) (out []trail) {
	for i, f := range findings {
		isSame := func(other checks.Finding) bool { return other.Check == f.Check && other.Target.Is(f.Target) }
		includes := func(p diagnose.Problem) bool { return slices.ContainsFunc(p.Findings(), isSame) }
		if f.Status != checks.Info || !f.Has(c.TooYoung) || slices.ContainsFunc(problems, includes) {
			continue
		}
		if d, lead, ok := leadOfRoot(s, f); ok && (d == provisioning || d == serving || d == scheduling) {
			out = append(out, trail{finding: i, duty: d, lead: lead, isYoung: true})
		}
	}
	return out
}

// settledLeaders leads to the operators that renew their Lease from a pod, and that no other trail reaches. One that has lost its
// permissions or its CRD shows that only in its log. Those in kube-system come last, as a provider usually manages them.
func settledLeaders(s *collectors.Snapshot, findings []checks.Finding, others []trail) []trail {
	held, _ := leases.Leases.One(s)
	var own, system []trail
	for i, f := range findings {
		if f.Status != checks.OK || f.Observation.Kind != c.LeaseNotRenewed || f.Subject.Kind != c.RefLease {
			continue
		}
		l, ok := held.Find(f.Subject.Namespace, f.Subject.Name)
		if !ok || l.Core() || !l.Fresh(held.At) {
			continue
		}
		lead := leadOfLease(s, l, held.At)
		switch {
		case !lead.HolderIsPod, slices.ContainsFunc(others, func(t trail) bool { return t.lead.ID() == lead.ID() }):
		case lead.Namespace == "kube-system":
			system = append(system, trail{finding: i, duty: leading, lead: lead})
		default:
			own = append(own, trail{finding: i, duty: leading, lead: lead})
		}
	}
	return append(own, system...)
}

func leadOfRoot(s *collectors.Snapshot, f checks.Finding) (duty, operator.Lead, bool) {
	o := f.Observation
	held, _ := leases.Leases.One(s)
	namesAnotherCause := trait.ClassOf(o.Blames) == trait.Specific && o.Blames != c.WebhookBackendMissing
	switch {
	case o.Logged:
	case len(f.Values(addon.Provisioner)) > 0:
		lead, ok := leadOfProvisioner(s, f)
		return provisioning, lead, ok
	case len(f.Values(addon.Scheduler)) > 0:
		return scheduling, operator.Lead{Role: operator.Scheduler, Name: f.Values(addon.Scheduler)[0]}, true
	case len(f.Values(addon.Device)) > 0:
		return advertising, operator.Lead{Role: operator.DevicePlugin, Name: f.Values(addon.Device)[0]}, true
	case o.Kind == c.WebhookCertInvalid:
		lead, ok := leadOfDeployment(s, f)
		return injecting, lead, ok
	case namesAnotherCause:
	case len(f.Values(addon.Gate)) > 0:
		if l, ok := leaseOfDomain(held.Leases, f.Values(addon.Gate)); ok {
			return ungating, leadOfLease(s, l, held.At), true
		}
	case slices.Contains(ofService, o.Kind):
		lead, ok := leadOfService(s, f.Values(c.Service))
		return serving, lead, ok
	case slices.Contains(ofLease, o.Kind) && f.Subject.Kind == c.RefLease:
		// Of the control plane, only the cloud controller manager usually runs as a workload.
		if l, ok := held.Find(f.Subject.Namespace, f.Subject.Name); ok && (!l.Core() || l.Name == string(c.CloudController)) {
			return renewing, leadOfLease(s, l, held.At), true
		}
	case o.Kind == c.FinalizerStuck:
		if l, ok := leaseOfDomain(held.Leases, f.Values(c.Finalizer)); ok {
			return finalizing, leadOfLease(s, l, held.At), true
		}
	}
	return 0, operator.Lead{}, false
}

// leadOfService follows the first Service that selects pods.
func leadOfService(s *collectors.Snapshot, services []string) (operator.Lead, bool) {
	backends, _ := webhooks.Backends.One(s)
	for _, id := range services {
		if b := backends[id]; b.External == "" && len(b.Selects) > 0 {
			namespace, _, _ := strings.Cut(id, "/")
			return operator.Lead{Namespace: namespace, Selector: b.Selects.String()}, true
		}
	}
	return operator.Lead{}, false
}

func leadOfLease(s *collectors.Snapshot, l leases.Lease, now time.Time) operator.Lead {
	lead := operator.Lead{Namespace: l.Namespace, Lease: l.Name, Holder: l.Host(), IsRenewed: l.Fresh(now), Acquired: l.Acquired, Since: l.Renewed}
	homes, _ := leases.Where.One(s)
	// A pod such as postgres-0 in another namespace is more likely a namesake than the holder.
	// A tenant can write any holder into a Lease of its own, so only a Lease of kube-system leads to another namespace.
	namespace, pod, ok := strings.Cut(homes.Of(l).Pod, "/")
	if ok && (namespace == l.Namespace || (l.Namespace == "kube-system" && operator.HasRandomName(pod))) {
		lead.Namespace, lead.Holder, lead.HolderIsPod = namespace, pod, true
	}
	return lead
}

// leaseOfDomain returns the only Lease that is named after the domain of a finalizer or a scheduling gate.
func leaseOfDomain(all []leases.Lease, names []string) (leases.Lease, bool) {
	for _, name := range names {
		named := slices.DeleteFunc(slices.Clone(all), func(l leases.Lease) bool { return !addon.IsLeaseOf(l.Name, name) })
		if len(named) == 1 {
			return named[0], true
		}
	}
	return leases.Lease{}, false
}
