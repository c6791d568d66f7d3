package nodes

import (
	"cmp"
	_ "embed"
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

//go:embed csr_pending.md
var csrPendingDoc string

// CSRPending checks that kubelet CSRs are approved and signed.
var CSRPending = &checks.Check{
	ID:        "node-csr-pending",
	Component: collectors.Nodes,
	Title:     "kubelet CSRs are approved and signed",
	Doc:       csrPendingDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{nodes.Requests, cluster.Instances, functions.Kubelets, scheduler.Forwarded},
	Remedies: []checks.Remedy{
		{
			Title:   "list the CSRs and their requestors",
			Command: `kubectl get certificatesigningrequests`,
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "inspect the CSR",
			Command: `kubectl describe certificatesigningrequest {name}`,
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "approve the CSR after verifying its requestor and SANs; an issued certificate cannot be revoked",
			Command: `kubectl certificate approve {name}`,
			Risk:    checks.Disruptive,
		},
	},
	Run: csrPending,
}

func csrPending(p *checks.Pass) {
	r, gap := checks.One(p, nodes.Requests)
	if gap != nil {
		p.Unknown(nodes.All, gap)
		return
	}
	pending, reported := 0, false
	for _, q := range r.By {
		pending += q.Pending
		if q.Signer == nodes.ServingSigner && servingCSRsBlock(p, r.Serving) {
			reported = true
			continue
		}
		isOfKubelet := q.Signer == nodes.ServingSigner || q.Signer == nodes.ClientSigner
		isYoung := q.Late == 0 && isOfKubelet && q.Oldest >= chrono.Noticeable
		if q.Late == 0 && !isYoung {
			continue
		}
		reported = reported || !isYoung
		s, of, kind := checks.Warning, "", condition.Hazard
		switch q.Signer {
		case nodes.ServingSigner:
			of = "kubectl logs and exec need these kubelet serving certificates"
		case nodes.ClientSigner:
			if of = "nodes need these client certificates to join and stay Ready"; nodes.KubeletWaits(q.Signer, q.Who, q.Oldest) {
				kind = condition.ClientCSRPending
			}
		default:
			s, of = checks.Info, "the signer is "+q.Signer
		}
		t := collectors.Target{Component: collectors.Nodes, Name: q.Example}
		count := cmp.Or(q.Late, q.Pending)
		v := p.Judge(t, s, "%s, and the requestor is %s", csrsHaveBeen(count, q.Example, "Pending", q.Oldest), q.Who).Note(checks.NoteReason, "%s", of).
			About(condition.Ref{Kind: "CertificateSigningRequest", Name: q.Example}).
			Saw(nodes.Requests, q.Signer, fmt.Sprint(count), checks.Span(nodes.Undecided), "project default").Observes(kind)
		if isYoung {
			timeline.Grace{Age: q.Oldest, Wait: nodes.Undecided}.Apply(v)
		}
	}
	if u := r.Waiting; u.Count > 0 && noSigningKey(p) {
		p.Warn(nodes.All, "kube-controller-manager cannot act as the CSR signer, because --cluster-signing-key-file is empty or not set").
			With(condition.FlagName, "cluster-signing-key-file").
			WithEffect("%s", csrsHaveBeen(u.Count, u.Example, "approved but not signed", u.Oldest)).
			Saw(cluster.Instances, "--cluster-signing-key-file", "not set", "", "").
			Observes(condition.ControllerDisabled).On(condition.Controllers, "").With(condition.Queue, "certificate").
			Flag(condition.Inferred). // an external signer may be meant to do it
			OnlyRemedy(checks.Remedy{
				Title: "show the controller manager's flags", Command: "{args kube-controller-manager --cluster-signing- --controllers}", Risk: checks.ReadOnly,
			}, checks.Remedy{
				Title:   "set the signing CA",
				Command: "{flags kube-controller-manager --cluster-signing-cert-file, --cluster-signing-key-file}",
				Risk:    checks.Disruptive,
				Unless:  "an external signer is used", Where: effect.EachControlPlaneNode,
			})
	} else if u := r.Unsigned; u.Count > 0 {
		p.Warn(nodes.All, "%s",
			csrsHaveBeen(u.Count, u.Example, "approved but not signed by kube-controller-manager", u.Oldest)).
			Saw(nodes.Requests, "not signed", fmt.Sprint(u.Count), checks.Span(nodes.Unfinished), "project default").
			Mark("lag", "queue=certificate").Observes(condition.NotReconciled).On(condition.Controllers, "")
	} else if !reported && r.Undated > 0 {
		p.Unknown(nodes.All, collectors.Gapf(collectors.Absent, "%s Pending, of unknown age", checks.Count(r.Undated, "CSR")))
	} else if !reported {
		p.OK(nodes.All, "%s, %d Pending, none for more than %s",
			checks.Count(r.All, "CSR"), pending, checks.Span(nodes.Undecided)).
			SawAmount(nodes.Requests, "pending", checks.CountOf(pending), checks.NoLimit, "")
	}
}

// noSigningKey reports whether the flags of the controller managers are visible and none names a signing key.
func noSigningKey(p *checks.Pass) bool {
	instances, _ := checks.One(p, cluster.Instances)
	seen := false
	for _, i := range instances {
		if i.Role != cluster.RoleControllers {
			continue
		}
		if i.Flag("kubeconfig", "") == "" { // a wrapper or a configuration file hides its flags
			return false
		}
		for name, value := range i.Flags {
			if strings.HasPrefix(name, "cluster-signing-") && strings.HasSuffix(name, "-file") && value != "" {
				return false
			}
		}
		seen = true
	}
	return seen
}

// csrsHaveBeen says for how long some CSRs have been in a state.
func csrsHaveBeen(count int, example, state string, oldest time.Duration) string {
	if count == 1 {
		return fmt.Sprintf("CertificateSigningRequest %s has been %s for %s", example, state, checks.Span(oldest))
	}
	return fmt.Sprintf("%d CSRs, such as CertificateSigningRequest %s, have been %s for up to %s", count, example, state, checks.Span(oldest))
}
