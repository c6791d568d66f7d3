package diagnose

import (
	"cmp"
	"path"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/drift"
	"github.com/ktriage/ktriage/internal/model/budget"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// mostRivals is how many other changes a blame names.
const mostRivals = 2

// A blame is the diagnosis that a setting causes what is below it.
type blame struct {
	certain bool
	rivals  []*observation
	equal   []*observation // changes of the same file that are as likely
}

// A settingCandidate is a changed setting, with the evidence that it causes one failure.
type settingCandidate struct {
	*observation
	suspect setup.Suspect

	fault     bool // it is wrong in itself, in a way that can cause this failure
	mentioned bool // an error of the failure refers to it
	reached   bool // it lowered a limit at which the failing work waits
	served    bool // it serves a function that fails
	located   bool // it belongs to the instance that fails
	upstream  bool // it serves a function that has the root on its path, and that a failing one needs

	deliberate bool // it is of a kind that is usually made on purpose
	superseded bool // its file has had a later edit that can be the cause too
}

// edits are in the order of how often they break something.
var edits = []setup.Edit{setup.Removed, setup.Altered, setup.Added, setup.Touched, setup.Custom}

func (a settingCandidate) compare(b settingCandidate) int {
	return cmp.Or(
		prefer(a.fault, b.fault),
		prefer(a.mentioned, b.mentioned),
		prefer(a.reached, b.reached),
		prefer(a.suspect.Edit != setup.Touched, b.suspect.Edit != setup.Touched),
		prefer(a.served, b.served),
		prefer(!a.deliberate, !b.deliberate),
		prefer(!a.superseded, !b.superseded),
		prefer(!a.suspect.Peripheral, !b.suspect.Peripheral),
		slices.Index(edits, a.suspect.Edit)-slices.Index(edits, b.suspect.Edit),
		b.suspect.At.Compare(a.suspect.At),
	)
}

// proven reports whether more than time and place speak against the setting, which also rules out the rivals that have no more.
func (a settingCandidate) proven() bool {
	return a.fault || (a.mentioned && a.suspect.Edit != setup.Touched)
}

// isRoutine reports whether the change is of a kind that an error would name. A new API object is: a rejection names its webhook or policy.
func (a settingCandidate) isRoutine() bool {
	isNewObject := a.suspect.Object != "" && a.suspect.Edit == setup.Added
	return isNewObject || a.suspect.IsRoutine(a.programs)
}

// explainsFailure reports whether the setting is proven, or one that the failing function cannot do without.
func (a settingCandidate) explainsFailure() bool { return a.proven() || (a.suspect.Needed && a.served) }

// settingCandidates lists the settings that can explain a root, the best first, and the changes that cannot.
func (t *topology) settingCandidates(root *observation, suspects []*observation, tree tree) (out []settingCandidate, refused []edge) {
	signs := slices.DeleteFunc(slices.Clone(t.all), func(o *observation) bool { return !o.active() || !tree.descends(o, root) })
	failing := slices.DeleteFunc(slices.Clone(function.All), func(f function.Function) bool {
		// A function that fails because the root stops one that it needs says nothing about its own settings.
		downstream := slices.ContainsFunc(function.All, func(g function.Function) bool { return f.Needs(g) && t.subject(root).Shows(g) == function.Fails })
		return downstream || !slices.ContainsFunc(signs, func(o *observation) bool { return t.subject(o).Shows(f).Bad() || t.subject(o).IsAddOnOf(f) })
	})
	rootMentions := setup.MentionsOf(*root.Finding)
	var mentions []setup.Mentions
	for _, o := range signs {
		mentions = append(mentions, setup.MentionsOf(*o.Finding))
	}
	isAtBackend := root.Has(budget.AtBackend) ||
		slices.ContainsFunc(signs, func(o *observation) bool { return o.Kind == root.Kind && o.Has(budget.AtBackend) })
	var faultyFile string
	for _, o := range suspects {
		s, ok := setup.SuspectOf(*o.Finding)
		if !ok || s.Original || tree.descends(o, root) {
			continue
		}
		// A slow or stopped backend needs the repair. Removing the flag that uses it would turn off auditing, authorization or encryption.
		if isAtBackend && s.Edit != setup.Altered && !o.Status.Bad() {
			continue
		}
		here := compatible(o.node, root.node) && (root.node == "" || o.Values(c.Node) == nil || slices.Contains(o.Values(c.Node), root.node))
		x := settingCandidate{
			observation: o, suspect: s,
			mentioned: slices.ContainsFunc(mentions, func(m setup.Mentions) bool { return m.Include(s) }),
			reached:   here && reachesLimit(s, []*observation{root}),
			served:    slices.ContainsFunc(failing, func(f function.Function) bool { return slices.Contains(s.Serves, f.Failure()) }),
			located:   here && len(o.programs) > 0 && slices.ContainsFunc(t.actors(root), func(p c.Program) bool { return o.includes(p) }),
		}
		x.upstream = slices.ContainsFunc(function.All, func(g function.Function) bool {
			return slices.Contains(s.Serves, g.Failure()) && t.subject(root).OnPath(g) &&
				slices.ContainsFunc(failing, func(f function.Function) bool { return f == g || f.Needs(g) })
		})
		x.deliberate = s.IsUsuallyDeliberate(o.programs)
		x.fault = o.Status == checks.Critical || (o.Status.Bad() && (x.served || x.mentioned))
		if root.Kind == c.ConfigChanged {
			own, _ := setup.SuspectOf(*root.Finding)
			isChangedValue := !o.Status.Bad() && s.Edit != setup.Touched
			if x.located && isChangedValue && (x.mentioned || s.Setting == own.Setting) {
				x.mentioned, x.served = true, true
				out = append(out, x)
			}
			continue
		}
		file := cmp.Or(cmp.Or(o.Values("file")...), s.Setting)
		isWholeFile := path.IsAbs(file) && s.MentionedIn(file)
		isMeasuredCause := !root.Logged && root.class() == trait.Specific
		diagnosesFile := isMeasuredCause && isWholeFile && rootMentions.Has(file)
		diagnosesSetting := trait.Has(root.cause(), trait.InManifest) && rootMentions.Has(s.Setting) && !o.Has(setup.OfService)
		if diagnosesSetting && s.Edit != setup.Touched {
			return nil, nil // the root already says what is wrong with that setting
		}
		if diagnosesFile || diagnosesSetting {
			faultyFile = file
			continue
		}
		switch within := t.horizon(x, root, here); {
		case within > 0 && t.precedes(x, root, signs, within):
			out = append(out, x)
		case within > 0:
			refused = append(refused, edge{cause: o, effect: root, misfit: OtherTime})
		case s.Edit != setup.Custom:
			refused = append(refused, edge{cause: o, effect: root, misfit: cmp.Or(unless(here, OtherPlace), OtherKind)})
		}
	}
	if faultyFile != "" { // only a change that made the program use that file says more
		out = slices.DeleteFunc(out, func(x settingCandidate) bool { return x.suspect.New != faultyFile })
	}
	markSuperseded(out)
	slices.SortStableFunc(out, settingCandidate.compare)
	return out, refused
}

// active reports whether an observation is trouble now, or explains some.
func (o *observation) active() bool { return (o.Status.Bad() || o.subThreshold) && !o.Over() }

func isFunction(o *observation) bool { _, is := function.Of(o.Kind); return is }

// actors are the programs whose failure a root is.
func (t *topology) actors(root *observation) []c.Program {
	if isFunction(root) && root.Entity.Program == "" {
		return slices.DeleteFunc(append(slices.Clone(trait.Programs(root.Kind)), c.APIServer), func(p c.Program) bool { return !root.servedBy(p) })
	}
	return root.programs
}

// horizon returns how long before the failure the change may lie, or 0 if it is not on the failure's path.
func (t *topology) horizon(x settingCandidate, root *observation, here bool) drift.Window {
	harm, cause := trait.HarmOf(root.Kind), root.cause()
	ownProcess := (harm == trait.Process || harm == trait.Container) && !isFunction(root) && len(root.programs) > 0 && !slices.Contains(root.programs, c.Workload)
	client := slices.Contains(clientFaults, cause)
	stopsServedFunction := slices.ContainsFunc(function.All, func(f function.Function) bool {
		return slices.Contains(x.suspect.Serves, f.Failure()) && (t.subject(root).IsAddOnOf(f) || root.Has(f.Stopped()))
	})
	isUnexplainedFailure := isFunction(root) && cause == root.Kind
	configurable := isUnexplainedFailure || stopsServedFunction || client || slices.Contains(changeEffects, cause)
	served := x.served && (here || !x.includes(c.Kubelet) || len(x.programs) == 0)
	ofServer := slices.ContainsFunc(servers(root, here), func(p c.Program) bool { return slices.Contains(x.programs, p) })
	switch runsIt := here && (slices.Contains(x.programs, c.Kubelet) || (x.mentioned && slices.Contains(x.programs, c.Runtime))); {
	case ownProcess && !x.located && !client && !ofServer && len(x.programs) > 0 && !(runsIt && x.served):
		return 0 // another program's setting does not stop a process, unless that is its server, or the kubelet or runtime that runs it
	case x.suspect.Object != "" && !x.mentioned && (root.Kind == c.KubeletDown || root.Kind == c.RuntimeDown):
		return 0 // no API object stops a service of the node
	case root.Kind == c.EtcdNoLeader && root.Blames == c.QuorumLost && x.suspect.Edit == setup.Touched && !x.mentioned:
		return 0 // its peers accept no connections, which a restart of this member does not explain
	case x.suspect.Edit == setup.Custom && !x.mentioned:
		return 0
	case x.suspect.Raised && root.Kind == c.RequestTooLarge:
		return 0 // the error quotes the new limit, and the old one would reject more
	case x.reached:
		return drift.Recently
	case x.isRoutine() && !x.proven() && !reachesLimit(x.suspect, t.all):
		return 0
	case t.isInnocent(x, root, here):
		return 0
	case !x.mentioned && !(ownProcess && x.located) && t.limitHasRoom(x.suspect):
		return 0
	case x.mentioned && (served || x.located || client || ofServer || (x.fault && cause == c.ObjectMissing)):
		return drift.Recently
	case isRejectedByPlugin(root) && x.configuresAdmission() && t.beginningOf(root).Sub(x.suspect.At) > -drift.ClockSkew:
		return drift.JustBefore
	case !configurable && x.upstream && here && harm == trait.Workloads && root.class() < trait.Specific && x.suspect.Edit != setup.Touched:
		return drift.JustBefore
	case !configurable:
		return 0
	case x.suspect.Edit == setup.Touched:
		if root.class() == trait.Specific || root.Says > 0 {
			return 0
		} else if served && isFunction(root) {
			return drift.JustBefore
		} else if served || x.located {
			return drift.Immediately
		}
	case served, x.located && (root.class() < trait.Specific || root.Logged || x.fault):
		return drift.Recently
	case cause == c.LeaseLost && t.leadsAgain():
		return 0 // the restart that applied the setting cost the Lease, and the setting itself works
	case ofServer && mayAnswerWith(x.suspect, cause):
		return drift.JustBefore
	}
	return 0
}

// beginningOf dates an observation by its start, or else by its age.
func (t *topology) beginningOf(o *observation) time.Time {
	return cmp.Or(o.During.From, t.latest.Add(-time.Duration(o.number(c.Age)*float64(time.Second))))
}

func (a settingCandidate) configuresAdmission() bool {
	return slices.Contains(a.suspect.Serves, c.AdmitFails) && a.includes(c.APIServer) && a.suspect.Edit != setup.Touched
}

// isRejectedByPlugin reports whether one of the API server's own admission plugins rejects pods, such as PodSecurity.
// Its flags configure those, and not a webhook, a policy or a quota.
func isRejectedByPlugin(root *observation) bool {
	namesObject := len(root.Values(c.Webhook))+len(root.Values(c.Policy)) > 0
	return root.Kind == c.PodsRejected && root.cause() == c.AdmissionDenied && !namesObject
}

// leadsAgain reports whether the elected components were measured, and each has a leader.
func (t *topology) leadsAgain() bool {
	all := t.byKind[c.NoLeader]
	return len(all) > 0 && !slices.ContainsFunc(all, func(o *observation) bool { return o.State != c.Absent })
}

// answeredBy lists, for each error that a running server answers with, the functions whose settings can bring it about.
var answeredBy = map[c.Kind][]function.Function{
	c.APIRemoved:        {function.Read},
	c.WatchFailing:      {function.Read, function.Authenticate},
	c.RBACDenied:        {function.Read, function.Authenticate},
	c.AuthnFailing:      {function.Authenticate},
	c.CredentialInvalid: {function.Authenticate},
	c.SigningKeyChanged: {function.Authenticate},
	c.CertUntrusted:     {function.Read, function.Authenticate},
	c.CertNameMismatch:  {function.Read},
	c.TLSFailing:        {function.Read, function.Authenticate},
}

// mayAnswerWith reports whether a server's setting can give its client an error. For example, an audit policy removes no API.
// Any setting can keep a server from starting, and nothing is known about the content of an edited file.
func mayAnswerWith(s setup.Suspect, fault c.Kind) bool {
	functions, isAnswer := answeredBy[fault]
	if !isAnswer || s.Edit == setup.Touched {
		return true
	}
	return slices.ContainsFunc(functions, func(f function.Function) bool { return slices.Contains(s.Serves, f.Failure()) })
}

// servers lists the programs whose settings, or the restart that applied them, can give a client this failure. The etcd member
// counts only on the client's own node.
func servers(root *observation, here bool) []c.Program {
	switch cause := root.cause(); {
	case here && cause == c.EtcdUnreachable, here && cause == c.StorageFailing:
		return []c.Program{c.Etcd}
	case here && cause == c.LeaseLost, here && cause == c.APIUnreachable && root.Logged:
		return []c.Program{c.APIServer, c.Etcd}
	case here && IsOfRuntime(*root.Finding):
		return []c.Program{c.Runtime}
	case root.Logged && slices.Contains(clientFaults, cause), cause == c.LoadBalancerFailing: // whose health check is a client
		return []c.Program{c.APIServer}
	}
	return nil
}

// IsOfRuntime reports whether a finding is about what the container runtime or its CNI plugins do for the kubelet.
func IsOfRuntime(f checks.Finding) bool {
	return slices.Contains(runtimeFaults, f.Observation.Kind) || slices.Contains(runtimeFaults, f.Observation.Blames)
}

// precedes reports whether the time of a change fits a failure. A crash loop dates only its last round, and an earlier symptom
// can be an earlier fault's, so a recent change of a value counts whenever the failure began. An old one counts if no healthy run
// has had it, and more than its place speaks against it.
func (t *topology) precedes(x settingCandidate, root *observation, signs []*observation, within drift.Window) bool {
	var onset time.Time
	for _, o := range signs {
		if from := o.During.From; !from.IsZero() && from.Before(t.latest) && (onset.IsZero() || from.Before(onset)) {
			onset = from
		}
	}
	at := x.suspect.At
	healthy := x.suspect.Healthy
	isTouched := x.suspect.Edit == setup.Touched
	hasMoreThanPlace := x.mentioned || x.reached || (x.served && root.Status == checks.Critical)
	untried := !healthy.IsZero() && !isTouched && (within.Includes(healthy, t.latest) || hasMoreThanPlace)
	servesUndatedFailure := x.served && onset.IsZero()
	isLongAfter := !onset.IsZero() && at.Sub(onset) > time.Duration(drift.JustBefore)
	isAddedLongAfter := x.suspect.Edit == setup.Added && isLongAfter
	mayBeReaction := (isTouched && !servesUndatedFailure) || isAddedLongAfter
	switch {
	case x.fault, x.suspect.Needed && x.served:
		return true
	case at.IsZero():
		return x.mentioned || untried
	case within.Precedes(at, onset):
		return true
	case mayBeReaction && !x.mentioned:
		return false // somebody may have reacted to the failure
	}
	return within.Includes(at, t.latest) || untried
}

// markAsCause makes a setting the cause of a root.
func (x settingCandidate) markAsCause(root *observation, others []settingCandidate) {
	first := x.blame == nil
	if first {
		x.blame, x.State = &blame{}, c.Present
	}
	explainsFailure := x.explainsFailure()
	var rivals []*observation
	for _, other := range others {
		ruledOut := x.fault || (x.proven() && !other.proven()) || (explainsFailure && other.suspect.Edit == setup.Touched && !other.mentioned)
		if other.suspect.Setting != x.suspect.Setting && !ruledOut && len(rivals) < mostRivals {
			rivals = append(rivals, other.observation)
		}
	}
	goodValueAssumed := x.Has(c.Inferred) && root.Kind != c.ConfigChanged
	certain := len(rivals) == 0 && explainsFailure && !goodValueAssumed
	if first || certain {
		*x.blame = blame{certain, rivals, x.equals(others)}
	}
}

func (x settingCandidate) edgeTo(root *observation) edge {
	because := "it was changed before that began"
	switch {
	case x.mentioned:
		because = "the error refers to that setting"
	case x.reached:
		because = "the limit that it sets is reached"
	case x.served:
		because = "the function depends on that setting"
	}
	return newEdge(x.observation, root, concurrent, 1, because)
}

// confidence also lists the other changes that could be the cause.
func (b *blame) confidence() (Confidence, []Candidate) {
	if b.certain {
		return Confirmed, nil
	}
	var out []Candidate
	for _, o := range b.rivals {
		d := o.Described()
		withoutNotes := checks.Description{Subject: d.Subject, Cause: d.Cause, Predicate: d.Predicate}
		out = append(out, Candidate{Kind: c.ConfigChanged, Entity: o.Entity, Description: withoutNotes.Sentence()})
	}
	return Likely, out
}

// sameSetting reports whether two findings are about the same setting, or about none.
func sameSetting(a, b *observation) bool {
	x, _ := setup.SuspectOf(*a.Finding)
	y, _ := setup.SuspectOf(*b.Finding)
	return x.Setting == y.Setting
}
