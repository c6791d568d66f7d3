package report

import "github.com/ktriage/ktriage/internal/advise"

// A Proposal is a repair that the planner considered for a problem. It has no command, because it may be unsafe.
type Proposal struct {
	// Action starts with a verb.
	Action string `json:"action"`
	// Evidence says why it was proposed.
	Evidence string `json:"evidence"`
	// Outcome is "chosen", "outranked" or "rejected". An outranked repair is still among the problem's remedies.
	Outcome advise.Outcome `json:"outcome"`
	// Reason says why it was not chosen.
	Reason string `json:"reason,omitempty"`
}

// mostPerOutcome keeps a report with many problems small.
const mostPerOutcome = 6

func newProposals(candidates []advise.Candidate) []Proposal {
	var proposals []Proposal
	count := map[advise.Outcome]int{}
	for _, c := range candidates {
		count[c.Outcome]++
		if count[c.Outcome] <= mostPerOutcome {
			proposals = append(proposals, Proposal{
				Action:   c.Step.What,
				Evidence: c.Evidence,
				Outcome:  c.Outcome,
				Reason:   c.Reason,
			})
		}
	}
	return proposals
}

// proposalRows say which repairs were proposed, by what evidence, and what became of each.
func (p Problem) proposalRows() []Row {
	var rows []Row
	for _, x := range p.Proposals {
		text := x.Action + ". Proposed because " + x.Evidence
		if x.Reason != "" {
			text += ". Not chosen because " + x.Reason
		}
		rows = append(rows, Row{Label: RowLabel(x.Outcome) + " repair", Text: text})
	}
	return rows
}
