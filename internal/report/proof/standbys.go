package proof

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/controllers"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
)

var electedComponents = map[condition.Program]collectors.Component{
	condition.Scheduler: collectors.Scheduler, condition.Controllers: collectors.Controllers,
}

// addStandbys adds the other instances of a component whose Lease had expired. They ran and did not take it, so they have
// a fault too. A repair on one node ends the outage, and leaves that fault on the nodes that the run has not seen from within.
func (x *Proof) addStandbys(rep *report.Report, p report.Problem) {
	component, isElected := electedComponents[p.Subject.Program]
	i := slices.IndexFunc(rep.Components, func(c report.ComponentStatus) bool { return c.Component == component })
	hasExpired := func(s report.Symptom) bool {
		return s.Condition == condition.LeaseNotRenewed && s.Status == checks.Critical
	}
	if !isElected || i < 0 || p.Subject.Node == "" || !slices.ContainsFunc(p.Symptoms, hasExpired) {
		return
	}
	examined := append([]string{p.Subject.Node}, rep.Viewpoints...)
	for _, part := range p.Parts {
		examined = append(examined, part.Owner.Node)
	}
	for _, instance := range rep.Components[i].Instances {
		if instance.State == report.Responding && instance.Node != "" && !slices.Contains(examined, instance.Node) {
			x.Standbys = append(x.Standbys, Standby{p.Subject.Program, instance.Node, instance.Target})
			x.NeedsWindow = true // a standby asks for the Lease every 2 seconds
		}
	}
}

// A Standby is an instance that did not take over.
type Standby struct {
	Program condition.Program `json:"program"`
	Node    string            `json:"node"`
	Target  collectors.Target `json:"target"`
}

// works reports whether the instance's API requests are seen to succeed. Its /healthz passes as long as it does not lead.
func (s Standby) works(rep *report.Report) bool {
	return slices.ContainsFunc(rep.Findings, func(f report.Finding) bool {
		return f.Check == controllers.ClientErrors.ID && f.Target.Is(s.Target) && f.Status == checks.OK
	})
}

func (x Proof) testStandbys(seen Observation) []Test {
	var nodes []string
	for _, s := range x.Standbys {
		if !s.works(seen.Report) {
			nodes = append(nodes, s.Node)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	slices.Sort(nodes)
	text := string(x.Standbys[0].Program) + " did not take over on " + checks.List(nodes, maxNodes) + " during the outage, and nothing shows that it works there now"
	return []Test{{Kind: OfState, State: Better, Text: text, otherNode: nodes[0]}}
}
