package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/advise/upgrade"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// Upgrade is the answer of doctor --upgrade-to.
type Upgrade struct {
	From string `json:"from,omitempty"` // the minor version of the oldest control-plane component, if it is known
	To   string `json:"to"`
	// Result is "go", "no-go" or "unknown".
	Result Readiness `json:"result"`
	// Hops has each minor version on the way, in order.
	Hops []UpgradeHop `json:"hops"`
}

// An UpgradeHop is the upgrade to one minor version.
type UpgradeHop struct {
	To string `json:"to"`
	// Result assumes that the blockers of earlier hops are fixed. What is unknown for one hop is unknown for the later ones.
	Result Readiness `json:"result"`
	// Problems are indexes into the report's problems. The critical ones are the hop's blockers.
	Problems []int `json:"problems"`
}

// A Readiness says whether to upgrade.
type Readiness string

// The values of a Readiness.
const (
	Go        Readiness = "go"
	NoGo      Readiness = "no-go"
	Undecided Readiness = "unknown"
)

func readiness(blocked, unknown bool) Readiness {
	switch {
	case blocked:
		return NoGo
	case unknown:
		return Undecided
	}
	return Go
}

// UpgradeLine states the answer in one line. It is empty for a diagnosis.
func (r *Report) UpgradeLine() string {
	u := r.Upgrade
	if u == nil {
		return ""
	}
	var hops []string
	for _, h := range u.Hops {
		hops = append(hops, h.To+" "+string(h.Result))
	}
	line := fmt.Sprintf("%s for the upgrade from %s to %s: %s, %s, %d unknown", u.Result, cmp.Or(u.From, "an unknown version"), u.To,
		checks.Count(r.Totals.Critical, "blocker"), checks.Count(r.Totals.Warning, "warning"), r.Totals.Unknown)
	if len(hops) > 1 {
		line += "; hops: " + strings.Join(hops, ", ")
	}
	return line
}

// ForUpgrade returns the report on an upgrade, given the diagnosis of the same run. r.Suppressed is by index of the items.
func ForUpgrade(diagnosis *Report, r Run, a upgrade.Assessment) *Report {
	rep := *diagnosis
	rep.Problems, rep.Findings, rep.Totals, rep.Vitals, rep.Suppressions = []Problem{}, []Finding{}, Totals{}, []vitals.Vital{}, r.Suppressions
	rep.Components, rep.Waiting, rep.Ended, rep.Timeline, rep.LookBack, rep.LastHealthy = nil, nil, nil, nil, nil, nil
	rep.Victims = pending.Victims{}
	rep.Revisions, rep.Young = nil, nil
	var counted []*upgrade.Item
	var all []checks.Finding
	for i, x := range a.Items {
		f := x.Finding
		if r.Suppressed[i] != nil {
			revise.Suppress(&f, r.Suppressed[i].Reason)
		} else {
			counted = append(counted, x)
		}
		all = append(all, f)
		rep.Totals.add(f.Status)
		rep.Findings = append(rep.Findings, Finding{
			Check: f.Check, Component: f.Target.Component, Target: f.Target, Status: f.Status, Summary: f.Summary, Gap: f.Gap, Suppressed: r.Suppressed[i],
		})
	}
	slices.SortStableFunc(counted, func(x, y *upgrade.Item) int { return cmp.Or(y.Status.Severity()-x.Status.Severity(), x.Hop-y.Hop) })
	rep.Status = checks.Worst(all)
	incomplete := rep.Input != nil && rep.Input.Incomplete
	if (incomplete || rep.Sources.Unreached) && rep.Status != checks.Critical {
		rep.Status = checks.Unknown
	}
	u := &Upgrade{Result: readiness(rep.Status == checks.Critical, rep.Status == checks.Unknown)}
	if rep.Upgrade = u; a.From != 0 {
		u.From = fmt.Sprintf("1.%d", a.From)
	}
	for _, hop := range a.Hops {
		u.To = fmt.Sprintf("1.%d", hop)
		u.Hops = append(u.Hops, UpgradeHop{To: u.To, Problems: []int{}, Result: readiness(
			slices.ContainsFunc(counted, func(x *upgrade.Item) bool { return x.Status == checks.Critical && x.Hop == hop }),
			incomplete || slices.ContainsFunc(counted, func(x *upgrade.Item) bool { return x.Status == checks.Unknown && x.Hop <= hop }))})
	}
	var obstacles []identity.Problem
	for _, x := range counted {
		if x.Status.Bad() {
			obstacles = append(obstacles, identity.Problem{Root: x.Finding})
			h := &u.Hops[x.Hop-a.Hops[0]]
			h.Problems, rep.Problems = append(h.Problems, len(rep.Problems)), append(rep.Problems, obstacle(diagnosis, r, x))
		}
	}
	for i, id := range identity.Assign(obstacles, nil) {
		rep.Problems[i].setIdentity(identities{whole: id})
	}
	rep.Problems, rep.Findings = redact.Output(rep.Problems), redact.Output(rep.Findings)
	rep.connect(r.Connection)
	return &rep
}

// obstacle makes the problem of a blocker or a warning.
func obstacle(diagnosis *Report, r Run, x *upgrade.Item) Problem {
	steps := r.forPlanner(r.Findings, nil).StepsFor(x.Finding, x.Remedies)
	p := Problem{
		Check: x.Check, Component: x.Target.Component, Target: x.Target, Status: x.Status, Summary: x.Summary, Doc: "ktriage explain " + string(x.Check),
		Description: x.Described(),
		Evidence:    []checks.Evidence{}, Symptoms: []Symptom{}, AlsoPossible: []Also{}, Remedies: newRemedies(steps), Chosen: newRemedies(steps),
	}
	for _, d := range diagnosis.Problems {
		if d.Check == x.Problem.Check && d.Target.Is(x.Problem.Target) {
			p.Evidence, p.Remedies, p.Chosen, p.NoRepair, p.Doc = d.Evidence, d.Remedies, d.Chosen, d.NoRepair, d.Doc
			p.Description = checks.Description{Cause: d.Headline(), Effect: d.Description.Effect}
			var others []string
			for _, a := range d.Also {
				name := diagnosis.TargetName(a.Target)
				if _, node, ok := strings.Cut(name, " on "); ok && len(others) > 0 && a.Target.Component == d.Target.Component {
					name = node
				}
				if a.Check == d.Check && !slices.Contains(others, name) {
					others = append(others, name)
				}
			}
			if len(others) > 0 {
				p.Description.Notes = []checks.Note{{Role: checks.NoteDetail, Text: "this also affects " + checks.List(others, 6)}}
			}
		}
	}
	return p
}
