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

// replaceCredentials proposes one repair for the nodes whose faulty certificates or kubeconfigs explain a problem.
// A log line does not name the file, so this cannot be left to the checks.
func (r Run) replaceCredentials(problem diagnose.Problem) []advice.Proposal {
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
	return proposeCredential(advice.Grounds{Basis: advice.FaultyCredential, Evidence: evidence}, isAboutFile, repairs...)
}

// proposeCredential returns the steps of one repair of credentials. isAboutFile says that the root is about one of their files.
func proposeCredential(g advice.Grounds, isAboutFile bool, remedies ...checks.Remedy) []advice.Proposal {
	if isAboutFile {
		g.Tie = advice.Named
	}
	return advice.Propose(g, remedies...)
}

// addCredentialRepairs adds such repairs before those of the check. One for a file that the root does not name comes last
// if the check has an edit, because a new certificate might only hide the change that the edit takes back.
func (ps *proposals) addCredentialRepairs(repairs []advice.Proposal) {
	hasOwnEdit := slices.ContainsFunc(remediesOf(ps.kept), func(r checks.Remedy) bool { return hasEdit(r) && isRepairRemedy(r) })
	var first []advice.Proposal
	for _, p := range repairs {
		if p.Grounds.IsSecondary = hasOwnEdit && p.Grounds.Tie != advice.Named; p.Grounds.IsSecondary {
			ps.kept = append(ps.kept, p)
		} else {
			first = append(first, p)
		}
	}
	ps.kept = append(first, ps.kept...)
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

// trustSigningKeys proposes to add the missing public keys, for a problem about rejected tokens or about sa.pub.
func (r Run) trustSigningKeys(problem diagnose.Problem) []advice.Proposal {
	for _, d := range r.linked(link.RepairCredential, r.Drifts, problem) {
		if d.Fault.Problem == drift.MissingKeys {
			// Unless the root is about the file, the check's steps stay. They are for a leaked key, and for unread nodes.
			grounds := advice.Grounds{Basis: advice.MissingSigningKey, Evidence: d.evidence()}
			return proposeCredential(grounds, d.link.Strength == link.Named, repair.TrustKeys(*d.Fault.Trust, d.Fault.Visited))
		}
	}
	return nil
}

// hasEdit reports whether a remedy has an edit that was made for its finding, and not a template.
func hasEdit(r checks.Remedy) bool {
	_, isTemplate := r.Action.(*command.Template)
	return r.Action != nil && !isTemplate
}

func isOfCredential(g advice.Grounds) bool {
	return g.Basis == advice.FaultyCredential || g.Basis == advice.MissingSigningKey
}

// decisiveCredential returns the repair of the credential that the root names, or that explains its rejection. It may be empty.
func (k contest) decisiveCredential() Repair {
	return k.ranked.where(func(g advice.Grounds) bool {
		return isOfCredential(g) && !g.IsSecondary && (g.Tie == advice.Named || link.IsRejection(k.problem.Root))
	}).leader()
}

// whyCredentialDecides objects to all steps with weaker evidence than such a credential.
func (k contest) whyCredentialDecides(r Repair) string {
	if decisive := k.decisiveCredential(); !decisive.IsEmpty() && r.Grounds.Basis >= advice.OfCheck && r.Grounds.Basis < decisive.Grounds.Basis {
		return "the run knows which credential is faulty, and has a repair for it"
	}
	return ""
}

// withoutNeedlessRenewal rejects a renewal on nodes whose certificates the run has read, and found to be valid.
// For example, the API server also logs the expired certificate of a worker or of a user.
func (c Case) withoutNeedlessRenewal(r Repair) (Repair, string) {
	if !c.problem.Root.Observation.Logged {
		return r, ""
	}
	isInDoubt := func(node string) bool {
		wasRead := slices.ContainsFunc(append(c.run.nodeViews(), c.run.Snapshot), func(view *collectors.Snapshot) bool {
			n, _ := host.Nodes.One(view)
			files, _ := host.Named.One(view)
			isUnread := func(f host.File) bool { return f.Unread != nil }
			return n.Name == node && len(files.PKI) > 0 && !slices.ContainsFunc(files.PKI, isUnread)
		})
		isFault := func(d drift.Drift) bool { return d.Kind == drift.Credential && d.IsOn(node) }
		return !wasRead || slices.ContainsFunc(c.run.Drifts, isFault)
	}
	return r.Without(func(s advice.Step) bool {
		isRenewal := s.Equivalent != nil && s.Equivalent.Kind == edit.Credentials
		return isRenewal && len(s.Place.Nodes) > 0 && !slices.ContainsFunc(s.Place.Nodes, isInDoubt)
	}), "the run has read the certificates of those nodes, and none has expired"
}
