package html

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

// causeTree lists what a problem causes, each finding under its cause. A problem without symptoms has no tree.
func causeTree(p report.Problem) markup {
	below := branches(p.Symptoms, []int{0})
	if below == "" {
		return ""
	}
	return el("ul", class("tree"), branch(report.Symptom{Target: p.Target, Status: p.Status, Summary: p.Summary, Description: p.Description}, len(p.Also), below))
}

// branches lists the symptoms of the causes, which are numbered as Symptom.Of.
// The findings of one check are folded into the worst of them.
func branches(symptoms []report.Symptom, causes []int) markup {
	var order []checks.ID
	numbers, worst := map[checks.ID][]int{}, map[checks.ID]report.Symptom{}
	for i, s := range symptoms {
		if !s.Status.Bad() || !slices.Contains(causes, s.Of) {
			continue
		}
		w, seen := worst[s.Check]
		if !seen {
			order = append(order, s.Check)
		}
		if !seen || s.Status.Severity() > w.Status.Severity() {
			worst[s.Check] = s
		}
		numbers[s.Check] = append(numbers[s.Check], i+1)
	}
	if len(order) == 0 {
		return ""
	}
	return el("ul", nl, each(order, func(id checks.ID) markup {
		return branch(worst[id], len(numbers[id])-1, branches(symptoms, numbers[id]))
	}))
}

func branch(s report.Symptom, others int, below markup) markup {
	more := when(others > 0, func() markup { return el("small", fmt.Sprintf(" (and %d more)", others)) })
	return el("li", badge(s.Status), " ", s.Headline(), more, below) + nl
}
