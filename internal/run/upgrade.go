package run

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/advise/upgrade"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/sibling"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/report"
)

// upgradeReport turns a diagnosis into the report on an upgrade. It collects nothing.
func (s Spec) upgradeReport(r Result, doc report.Run, diagnosis *report.Report) *report.Report {
	stored := r.Stored()
	fleet := sibling.Read(r.Entities())
	a := upgrade.Assess(upgrade.Run{
		Views: r.Viewpoints(), Findings: r.Findings, Diagnosis: r.Diagnosis,
		Stored: upgrade.Stored{Config: stored.Config, Kubelet: stored.Kubelet, Elsewhere: stored.Elsewhere},
		Overwritten: func(program condition.Program, node string) (drift.List, bool) {
			byKubeadm := stored
			byKubeadm.Elsewhere = false // the caller knows that kubeadm writes the manifests
			return fleet.Overwritten(program, node, byKubeadm)
		},
	}, s.UpgradeTo)
	var findings []checks.Finding
	for _, x := range a.Items {
		findings = append(findings, x.Finding)
	}
	doc.Suppressed, doc.Suppressions = judge.Suppress(findings, r.Suppressions, r.Snapshot.At)
	return report.ForUpgrade(diagnosis, doc, a)
}
