package advise

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// A linkedDrift is a drift with its link to a problem.
type linkedDrift struct {
	drift.Drift
	link link.Link
}

// evidence says what differs, and what ties that to the problem.
func (d linkedDrift) evidence() string { return d.Drift.String() + ", and " + d.link.Reason }

// linked returns those of some drifts that are linked to a problem for a purpose.
func (r Run) linked(purpose link.Purpose, drifts drift.List, problem diagnose.Problem) []linkedDrift {
	var linked []linkedDrift
	failure := problem.Failure()
	for _, d := range drifts {
		if l := link.Of(purpose, d, failure, r.Snapshot.At); l.Exists() {
			linked = append(linked, linkedDrift{d, l})
		}
	}
	return linked
}

// proposeCredentials proposes one repair for the nodes whose faulty certificates or kubeconfigs explain a problem.
// A log line does not name the file, so this cannot be left to the checks.
func (r Run) proposeCredentials(ps *proposals, problem diagnose.Problem) {
	var repairs []checks.Remedy
	var plans []*pki.Plan
	var evidence string
	var workers []string // whose certificates the cluster must sign
	isAboutFile := false
	for _, ofNode := range r.credentialsByNode() {
		if remedy, cause, found := r.repairOfNode(r.linked(link.RepairCredential, ofNode, problem)); found {
			if cause.Fault.Problem == drift.NeedsSigner {
				workers = append(workers, cause.Nodes[0])
			} else {
				remedy.Then = len(repairs) > 0
				repairs = append(repairs, remedy)
				plans = append(plans, cause.Fault.Plan)
			}
			evidence = cmp.Or(evidence, cause.evidence())
		}
		isSubject := func(d drift.Drift) bool { return isAboutRepairable(problem.Root, d) }
		isAboutFile = isAboutFile || slices.ContainsFunc(ofNode, isSubject)
	}
	isByHand := func(r checks.Remedy) bool { return !hasEdit(r) }
	if renewal, isEnough := repair.Renewal(plans); isEnough && !slices.ContainsFunc(repairs, isByHand) {
		repairs = []checks.Remedy{renewal}
	}
	if len(workers) > 0 { // last, because it needs a control plane that works
		signing := r.signByCluster(workers)
		signing.Then = len(repairs) > 0
		repairs = append(repairs, signing)
	}
	if len(repairs) > 0 {
		grounds := advice.Grounds{Basis: advice.FaultyCredential, Evidence: evidence}
		ps.addCredentialRepair(grounds, problem.Root, isAboutFile, repairs...)
	}
}

// credentialsByNode returns the faulty certificates and kubeconfigs of each node.
func (r Run) credentialsByNode() []drift.List {
	var byNode []drift.List
	for _, d := range r.Drifts {
		if d.Kind != drift.Credential || d.Fault.Problem == drift.MissingKeys {
			continue
		}
		if last := len(byNode) - 1; last >= 0 && byNode[last][0].Fault.Plan == d.Fault.Plan {
			byNode[last] = append(byNode[last], d)
		} else {
			byNode = append(byNode, drift.List{d})
		}
	}
	return byNode
}

// isAboutRepairable reports whether a finding is about a credential that ktriage repairs, or about a rotation.
func isAboutRepairable(f checks.Finding, d drift.Drift) bool {
	if d.Fault.Problem == drift.LostCA || d.Fault.Problem == drift.Unrepairable {
		return false
	}
	return link.NamesCredential(f, d) || link.RefusesIdentity(f, d)
}

// repairOfNode returns the repair for the linked credentials of one node, and the credential that decides it.
// A lost CA comes first. A rotation comes next, unless the problem names a file that ktriage can write.
// A worker's expired certificate has no repair of its own, because all workers share one.
func (r Run) repairOfNode(linked []linkedDrift) (_ checks.Remedy, cause linkedDrift, found bool) {
	var rotations, writable []linkedDrift
	for _, d := range linked {
		switch d.Fault.Problem {
		case drift.LostCA:
			return repair.RestoreCA(d.Nodes[0], d.Fault.Authority), d, true
		case drift.NeedsSigner:
			return checks.Remedy{}, d, true
		case drift.RotatingCA:
			rotations = append(rotations, d)
		default:
			writable = append(writable, d)
		}
	}
	if len(writable) > 0 {
		cause = slices.MaxFunc(writable, byStrength)
	}
	if len(rotations) > 0 && cause.link.Strength < link.Named {
		return repair.ChooseCA(rotations[0].Nodes[0], rotations[0].Fault.Authority), rotations[0], true
	}
	if len(writable) == 0 {
		return checks.Remedy{}, cause, false
	}
	replicas := slices.DeleteFunc(slices.Clone(cause.Fault.Visited), cause.IsOn)
	remedy, found := repair.Credentials(*cause.Fault.Plan, replicas)
	return remedy, cause, found
}

// signByCluster returns the repair of workers' certificates. It takes both the API server and the node, so a run on
// a worker itself can apply it only with a working kubeconfig.
func (r Run) signByCluster(nodes []string) checks.Remedy {
	local, away := host.Nodes.One(r.Snapshot)
	_, silent := cluster.Version.One(r.Snapshot)
	isLocal := away == nil && slices.Equal(nodes, []string{local.Name}) && r.Views == nil
	if isLocal && silent == nil {
		return repair.SignByCluster(nodes, nil)
	}
	var logins []string
	for _, node := range nodes {
		logins = append(logins, cmp.Or(r.Logins[node], node))
	}
	remedy := repair.SignByCluster(nodes, logins)
	if isLocal {
		remedy.Title, remedy.Where = "on a machine that has an administrator's kubeconfig, "+remedy.Title, effect.Described
	}
	return remedy
}

func byStrength(a, b linkedDrift) int { return cmp.Compare(a.link.Strength, b.link.Strength) }

// proposeSigningKeys proposes to add the missing public keys, for a problem about rejected tokens or about sa.pub.
func (r Run) proposeSigningKeys(ps *proposals, problem diagnose.Problem) {
	for _, d := range r.linked(link.RepairCredential, r.Drifts, problem) {
		if d.Fault.Problem != drift.MissingKeys {
			continue
		}
		// The check's steps for rejected tokens stay.
		// They are for a leaked key, and for nodes that the run has not read.
		isAboutFile := d.link.Strength == link.Named
		grounds := advice.Grounds{Basis: advice.MissingSigningKey, Evidence: d.evidence()}
		ps.addCredentialRepair(grounds, problem.Root, isAboutFile, repair.TrustKeys(*d.Fault.Trust, d.Fault.Visited))
	}
}

// hasEdit reports whether a remedy has an edit that was made for its finding, and not a template.
func hasEdit(r checks.Remedy) bool {
	_, isTemplate := r.Action.(*command.Template)
	return r.Action != nil && !isTemplate
}

// addCredentialRepair adds the repair of credentials. isAboutFile says that the root is about one of their files.
func (ps *proposals) addCredentialRepair(
	g advice.Grounds, root checks.Finding, isAboutFile bool, parts ...checks.Remedy,
) {
	isEdit := func(r checks.Remedy) bool { return hasEdit(r) && isRepairRemedy(r) }
	switch {
	case !isAboutFile && slices.ContainsFunc(ps.remedies(), isEdit):
		g.Basis = advice.SecondaryCredential // a new certificate might only hide the change that the edit takes back
	case isAboutFile || link.IsRejection(root):
		ps.reject("the run knows which credential is faulty, and has a repair for it", anyRemedy)
	}
	ps.add(g, parts...)
}

// rejectNeedlessRenewal rejects a renewal on nodes whose certificates the run has read, and found to be valid.
// For example, the API server also logs the expired certificate of a worker or of a user.
func (p planner) rejectNeedlessRenewal(r *ranking) {
	if !p.problem.Root.Observation.Logged {
		return
	}
	isInDoubt := func(node string) bool {
		wasRead := slices.ContainsFunc(append(p.run.nodeViews(), p.run.Snapshot), func(view *collectors.Snapshot) bool {
			n, _ := host.Nodes.One(view)
			files, _ := host.Named.One(view)
			isUnread := func(f host.File) bool { return f.Unread != nil }
			return n.Name == node && len(files.PKI) > 0 && !slices.ContainsFunc(files.PKI, isUnread)
		})
		isFault := func(d drift.Drift) bool { return d.Kind == drift.Credential && d.IsOn(node) }
		return !wasRead || slices.ContainsFunc(p.run.Drifts, isFault)
	}
	r.reject("the run has read the certificates of those nodes, and none has expired", func(s advice.Step) bool {
		isRenewal := s.Equivalent != nil && s.Equivalent.Kind == edit.Credentials
		return isRenewal && len(s.Place.Nodes) > 0 && !slices.ContainsFunc(s.Place.Nodes, isInDoubt)
	})
}
