// Package annotate adds evidence and origins to the problems of a diagnosis. It changes no status, cause, order or remedy.
// What the planner needs of that evidence is attached to the findings.
package annotate

import (
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/model/activity"
)

// A result is one that the judge has decided, and that gains details.
type result struct {
	judge.Result
	onNode       bool // the input is a node, not the API
	oneOfSeveral bool // the result will be combined with those of other viewpoints
}

// annotations run in this order. Each sees the problems with what the earlier ones have added.
var annotations = []func(result) result{
	rewordReached,
	nameUsers,
	nameThresholds,
	nameEditedFiles,
	nameOtherNodes,
	noteRefusals,
	noteLostQuorum,
	describeSuspects,
	nameRelatedChanges,
}

// Problems annotates the problems of a result that the judge has decided.
func Problems(j judge.Judge, r judge.Result) judge.Result {
	for _, annotate := range annotations {
		r = annotate(result{j.Diagnose(r), j.OnNode, j.OneOfSeveral}).Result
	}
	r.Activities = activity.Merge(r.Activities)
	return j.Diagnose(r)
}
