package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// correctConfigFile proposes to correct a component's configuration file, or the mount of its audit log. It reads the
// symptoms too, because the diagnosis may blame the flag that names the file.
func (c Case) correctConfigFile() []Repair {
	grounds := advice.Grounds{Basis: advice.FaultInConfig, Evidence: "the component's configuration file has a known fault"}
	return c.coverFindings(grounds, func(x situation.Situation, of repair.Subject) []checks.Remedy {
		f := x.Finding
		if len(f.Values(condition.RejectedAPI))+len(f.Values(condition.MissingProfile)) > 0 {
			return repair.ComponentConfig(x.Snapshot, f, of)
		}
		return repair.ReadOnlyAuditLog(x.Snapshot, f, of)
	})
}

// whyConfigEditSuffices objects to adding a scheduler's profile by hand.
func (k contest) whyConfigEditSuffices(r Repair) string {
	isByHand := r.IsChange() && r.Grounds.Basis == advice.OfCheck && r.First().Line.Text == ""
	if isByHand && len(k.problem.Root.Values(condition.MissingProfile)) > 0 && len(k.ranked.of(advice.FaultInConfig)) > 0 {
		return hasSameChange
	}
	return ""
}

// setUsualValue proposes to correct a setting of a node without knowing its earlier value. For example, a new package
// of the kubelet rejects a flag. It is a last resort, because the revert of a change knows more.
func (c Case) setUsualValue() []Repair {
	grounds := advice.Grounds{Basis: advice.UsualValue, Evidence: "the error points to a setting of the node's files"}
	return c.coverFindings(grounds, func(x situation.Situation, of repair.Subject) []checks.Remedy {
		views := append(slices.Clone(x.NodeViews), x.Snapshot)
		if remedies := repair.AfterUpgrade(x.Finding, of.Node, views); remedies != nil || !repair.IsConnectionFault(c.problem.Root) {
			return remedies
		}
		return repair.StrayServer(x.Finding, of, views)
	})
}

// whyUsualValueSuffices objects to the check's steps, which would find and correct that setting by hand.
func (k contest) whyUsualValueSuffices(r Repair) string {
	if r.Grounds.Basis == advice.OfCheck && len(k.ranked.of(advice.UsualValue)) > 0 {
		return hasSameChange
	}
	return ""
}

// coverFindings joins the commands for the problem's present findings into one repair.
func (c Case) coverFindings(g advice.Grounds, remediesFor func(situation.Situation, repair.Subject) []checks.Remedy) (repairs []Repair) {
	for _, f := range c.problem.Findings() {
		if !f.Status.Bad() || f.Observation.Over() {
			continue
		}
		x := c.subject.Of(f)
		of := repair.Subject{Component: x.At.Value("component"), Node: x.At.Value("node")}
		switch own := fitRemedies(x, g, remediesFor(x, of)...); {
		case !own.hasCommand():
		case len(repairs) == 0:
			repairs = own
		default:
			repairs = advice.Cover(c.subject.At, repairs, own)
		}
	}
	return repairs
}
