package dialogue

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/report"
)

// sequelPatience is how long a person waits for a problem to pass by itself, once it has a new plan.
const sequelPatience = 45 * time.Second

// A sequel is a plan that the remaining problem has got since the repair.
type sequel struct {
	earlier []report.PlanID // the plans before the repair
	id      report.PlanID
	since   time.Time
}

func newSequel(before *report.Report) *sequel {
	s := &sequel{}
	if before != nil {
		for _, p := range before.Problems {
			for _, plan := range p.Plans {
				s.earlier = append(s.earlier, planOf(plan.ID))
			}
		}
	}
	return s
}

// isDue takes the remaining problem of each diagnosis.
func (s *sequel) isDue(p *report.Problem, now time.Time) bool {
	var id report.PlanID
	if len(p.Plans) > 0 && !slices.Contains(s.earlier, planOf(p.Plans[0].ID)) {
		id = planOf(p.Plans[0].ID)
	}
	if id != s.id {
		s.id, s.since = id, now
	}
	return id.Problem != "" && now.Sub(s.since) >= sequelPatience
}
