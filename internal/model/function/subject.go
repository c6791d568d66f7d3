package function

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// lastingOutage is for how long a log must show an outage for it to count as one. An election
// takes seconds, and a restart of every member about a minute (heuristic).
const lastingOutage = 2 * time.Minute

// SinceStartup marks a finding that rests on what a process has counted since it started. The trouble may be long over.
const SinceStartup c.Flag = "since-startup"

// BeforeRun marks a success that an object's timestamp shows, as opposed to one that the run saw happen.
const BeforeRun c.Flag = "before-run"

// Mild marks a delay that is worth a warning, and impairs no function.
const Mild c.Flag = "mild"

// InPart marks a failure of a function that was also seen to work in the same place, such as on another replica.
const InPart c.Flag = "in-part"

// NoNodeFits marks a failure of scheduling in which the scheduler tries the pods, and every node rejects them.
const NoNodeFits c.Flag = "no-node-fits"

// Stopped marks a finding that stops the function at its place, although its condition does not always.
func (f Function) Stopped() c.Flag { return c.Flag("stops-" + f) }

// A Subject is a finding with its place in the cluster.
type Subject struct {
	checks.Finding
	Programs []c.Program
	Node     string
	// Redundant is set if other instances of its program are seen to serve.
	Redundant bool
	// Partial is set if it holds for some of the nodes in sight, or for an etcd that stores only some resources.
	Partial bool
}

// Measures returns the function that the finding is a measurement of.
func (s Subject) Measures() (Function, bool) { return Of(s.Observation.Kind) }

// Shows returns the state that the finding shows a function to be in, at the finding's own place.
// Only a measurement of the function shows that it works.
func (s Subject) Shows(f Function) State {
	o := s.Observation
	if o.Kind == f.Failure() {
		return s.measured()
	}
	if !s.Status.Bad() || o.Over() || !s.concernsVerb(f) || s.Has(Mild) {
		return Unknown
	}
	if s.Has(f.Stopped()) {
		return Fails
	}
	if broken, ok := setup.SuspectOf(s.Finding); ok && broken.Object == "" && slices.Contains(broken.Serves, f.Failure()) {
		return Impaired // a setting that merely differs is advice, and running pods outlast the objects that they refer to
	}
	switch bearing := trait.BearingOf(o.Kind, f.Failure()); {
	case f == Redundancy && s.Redundant && s.runs(f) && (s.Down() && o.Kind != c.LeaseNotRenewed || o.Kind == c.ProcessDown || o.Kind == c.EtcdNoLeader):
		return Impaired
	case f == Redundancy && bearing == trait.Stops:
		return Fails
	case s.Redundant && bearing != trait.Impairs && s.runs(f) && (s.Down() || trait.HarmOf(o.Kind) == trait.Outage):
		return Unknown // the other instances do the work
	case f != Redundancy && s.Down() && s.runs(f), bearing == trait.Stops && s.total():
		return Fails
	case f == Admit && o.Kind == c.AdmissionDenied && s.Has(c.Failure) && !o.Logged:
		return Impaired // the policy rejects requests because it is broken
	case f == Authenticate && o.Kind == c.CredentialInvalid && o.Logged && !s.Has(c.Fatal) && slices.Contains(s.Programs, c.APIServer):
		return Impaired // it rejects its clients' credentials
	case (f == Schedule || f == Reconcile) && o.Kind == c.ClientThrottled && !o.Logged && s.runs(f):
		return Impaired
	case bearing >= trait.Impairs, o.Kind == c.RBACDenied && (f == Schedule || f == Reconcile) && s.runs(f) && !s.Confined():
		return Impaired
	}
	return Unknown
}

// Overall returns what a state at the finding's place means for the cluster.
func (s Subject) Overall(x State) State {
	if x == Fails && s.Partial {
		return Impaired
	}
	return x
}

func (s Subject) measured() State {
	switch {
	case s.Status == checks.OK:
		return Works
	case s.Observation.Over():
	case s.Status == checks.Warning:
		return Impaired
	case s.Status == checks.Critical:
		return Fails
	}
	return Unknown
}

// Success returns the time of the success that the finding shows, or zero.
func (s Subject) Success() time.Time {
	if _, measures := s.Measures(); !measures || s.Status != checks.OK {
		return time.Time{}
	}
	if d := s.Observation.During; d.To.After(d.From) {
		return d.To
	}
	return s.Observation.During.From
}

// OnPath reports whether the finding's condition can make a function fail, other than through another function.
func (s Subject) OnPath(f Function) bool {
	o := s.Observation
	return trait.BearingOf(o.Kind, f.Failure()) > trait.Unrelated && s.concernsVerb(f) ||
		s.runs(f) && (trait.OfProgram(o.Kind) || s.Has(c.Fatal)) || s.IsAddOnOf(f)
}

// Contradicts reports whether a success of a function would contradict the finding. A delay or
// the failure of some requests goes together with successes.
func (s Subject) Contradicts(f Function) bool {
	k := s.Observation.Kind
	return s.Shows(f).Bad() && !trait.Has(k, trait.Rejects) && (trait.BearingOf(k, f.Failure()) == trait.Stops || s.Down())
}

// IsAddOnOf reports whether the finding is about a workload that carries out a function.
func (s Subject) IsAddOnOf(f Function) bool {
	names := strings.Join(slices.Concat(s.Values(c.Owner), s.Values(c.Image), []string{s.Target.Name}), " ")
	return slices.ContainsFunc(trait.AddOns(f.Failure()), func(name string) bool { return strings.Contains(names, name) })
}

// Confined reports whether the finding says in which namespaces it holds, and those are not all.
func (s Subject) Confined() bool {
	return !s.Has(c.ClusterWide) && len(s.Values(c.Namespace))+len(s.Values(c.Owner))+int(s.Number(string(c.Namespaces))) > 0
}

// runs reports whether the finding is about a program that carries out a function.
func (s Subject) runs(f Function) bool {
	programs := trait.Programs(f.Failure())
	return slices.ContainsFunc(s.Programs, func(p c.Program) bool {
		return slices.Contains(programs, p) || p.Embeds() && slices.Contains(programs, c.APIServer)
	})
}

// Down reports whether the finding shows that its process does not serve, or keeps crashing.
func (s Subject) Down() bool {
	h := trait.HarmOf(s.Observation.Kind)
	if k := s.Observation.Kind; (k == c.PodFailing || k == c.ProcessRestarting) && s.lasting() && !s.Has(c.Previous) {
		return true
	}
	if o := s.Observation; o.Kind == c.ProcessDown && o.Logged && s.Status.Bad() && !s.Has(c.Previous) {
		return true // its supervisor or its installer says so
	}
	return s.Status == checks.Critical && (h == trait.Process || h == trait.Container || s.Has(c.Fatal))
}

// lasting reports whether the finding is a message whose latest episode is long enough to be an outage.
func (s Subject) lasting() bool {
	d := s.Observation.During
	return s.Observation.Logged && !d.From.IsZero() && d.To.Sub(d.From) >= lastingOutage
}

// total reports whether a condition that can stop a function is at its worst.
func (s Subject) total() bool {
	switch o, h := s.Observation, trait.HarmOf(s.Observation.Kind); {
	case h != trait.Outage && h != trait.Nodes && s.Confined():
		return false
	case s.isLockedOutOfEtcd():
		return true
	case o.Kind == c.APIUnreachable, o.Kind == c.EtcdUnreachable:
		return false // the fault may be that client's
	case s.Status == checks.Critical, s.Has(c.ClusterWide) && h != trait.Gate:
		return true
	case o.Logged:
		return h == trait.Outage && s.lasting()
	default:
		return h == trait.Nodes || o.Kind == c.QuorumLost && !s.Redundant
	}
}

// certificateFaults fail every TLS handshake until somebody replaces a certificate.
var certificateFaults = []c.Kind{c.CertExpired, c.CertUntrusted, c.CertNameMismatch}

// isLockedOutOfEtcd reports whether an API server logs that it cannot connect to etcd, for a reason that no retry overcomes.
// One such line says as much as a long series of refused connections.
func (s Subject) isLockedOutOfEtcd() bool {
	o := s.Observation
	isOfAPIServer := o.Logged && slices.Contains(s.Programs, c.APIServer) && !s.Redundant
	return isOfAPIServer && o.Kind == c.EtcdUnreachable && slices.Contains(certificateFaults, o.Blames)
}

// concernsVerb reports whether a finding about requests is about those of a function, if it says.
func (s Subject) concernsVerb(f Function) bool {
	verbs := slices.Concat(s.Values(c.Verb), s.Values(c.Operation))
	if len(verbs) == 0 || f != Read && f != Write {
		return true
	}
	return slices.ContainsFunc(verbs, func(v string) bool {
		v = strings.ToUpper(v)
		return (v == "GET" || v == "WATCH" || strings.HasPrefix(v, "LIST")) == (f == Read)
	})
}
