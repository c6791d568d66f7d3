package drift

import (
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/pki"
)

// A CredentialProblem says what is wrong with a credential.
type CredentialProblem int

// The problems.
const (
	LostCA         CredentialProblem = iota // a CA was changed, and the earlier one was not found
	RotatingCA                              // the operator must finish or abandon the rotation of a CA
	ReplacedCA                              // a CA was changed, and the earlier one can be put back
	BadCertificate                          // a certificate or kubeconfig can be issued again
	Unrepairable                            // a certificate or kubeconfig is faulty, and ktriage cannot issue it
	MissingKeys                             // the API server lacks the public key of tokens that are in use
	NeedsSigner                             // a worker's certificate has expired, and the cluster can sign it again
)

func (p CredentialProblem) clause() string {
	switch p {
	case LostCA, ReplacedCA:
		return "is not the CA that has issued the node's certificates"
	case RotatingCA:
		return "is in an unfinished rotation"
	case MissingKeys:
		return "lacks a public key of ServiceAccount tokens"
	}
	return "is faulty"
}

// A CredentialFault describes the drift of a credential.
type CredentialFault struct {
	Problem CredentialProblem
	// Files are those that its repair concerns.
	Files []string
	// Visited are the kubeadm nodes that the run has read.
	Visited []string

	// Plan repairs all credentials of the node. The faults of one node share it. It is nil for MissingKeys.
	Plan *pki.Plan
	// Authority is set for a fault of a CA.
	Authority *pki.Authority
	// Issue is set for a BadCertificate and for NeedsSigner.
	Issue *pki.Issue
	// Obstacle says why an Unrepairable credential cannot be issued.
	Obstacle string
	// Trust is set for MissingKeys.
	Trust *pki.Trust
}

// OfCredentials returns a drift for each fault in the plan of one node.
func OfCredentials(plan pki.Plan, visited []string) List {
	var all List
	add := func(fault CredentialFault, programs ...condition.Program) {
		fault.Plan = &plan
		fault.Visited = visited
		all = append(all, ofFault(fault, []string{plan.Node.Name}, programs))
	}
	for _, ca := range plan.Lost {
		add(CredentialFault{Problem: LostCA, Files: []string{ca.Path}, Authority: ca})
	}
	for _, ca := range plan.Rotating {
		files := slices.Concat([]string{ca.Path}, ca.Rotation.Done, ca.Rotation.Pending)
		add(CredentialFault{Problem: RotatingCA, Files: files, Authority: ca})
	}
	for _, ca := range plan.PutBack {
		add(CredentialFault{Problem: ReplacedCA, Files: []string{ca.Path, pki.KeyOf(ca.Path)}, Authority: ca})
	}
	for _, issue := range plan.Issues {
		files := []string{issue.Path, issue.KeyPath}
		add(CredentialFault{Problem: BadCertificate, Files: files, Issue: &issue}, condition.Program(issue.Reader))
	}
	for _, refusal := range plan.Refused {
		files := []string{refusal.Path, refusal.KeyPath}
		if refusal.ClusterCanSign(plan.Node) {
			add(CredentialFault{Problem: NeedsSigner, Files: files, Issue: &pki.Issue{Fault: refusal.Fault}}, condition.Kubelet)
		} else {
			add(CredentialFault{Problem: Unrepairable, Files: files, Obstacle: refusal.Reason})
		}
	}
	return all
}

// OfTrust returns the drift of the API servers that lack a public key of ServiceAccount tokens.
func OfTrust(trust pki.Trust, visited []string) Drift {
	var nodes []string
	for _, n := range trust.Nodes {
		nodes = append(nodes, n.Name)
	}
	fault := CredentialFault{Problem: MissingKeys, Files: []string{trust.File}, Visited: visited, Trust: &trust}
	return ofFault(fault, nodes, []condition.Program{condition.APIServer})
}

func ofFault(fault CredentialFault, nodes []string, programs []condition.Program) Drift {
	file := fault.Files[0]
	return Drift{
		Kind:    Credential,
		Address: Address{Programs: programs, Nodes: nodes, File: file, Setting: file},
		Changed: true,
		Fault:   &fault,
	}
}
