package answer

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
)

// ofWorkload is the answer of a report that is narrowed to one workload.
func ofWorkload(r *report.Report, depth Depth) Answer {
	scope := r.Scope
	a := Answer{Statement: Statement{r.Status, readiness(scope), Rows{}}, Context: context(r, depth), More: more(r, depth)}
	if len(r.Problems) > 0 {
		cause := OfProblem(r, r.Problems[0], depth)
		if a.Rows = cause.Rows; len(consequences(r, r.Problems[0])) == 0 && !r.Problems[0].CauseEnded {
			delete(a.Rows, Cause)
			delete(a.Rows, Certainty)
			a.Rows.addCause(r.Problems[0])
		}
	}
	if len(r.Problems) > 0 && scope.Gap == nil && scope.Workload.Settled {
		a.Headline += ", but has a problem"
	}
	w := writer{r, depth, a.Rows}
	if depth == Brief {
		w.otherProblems()
	}
	w.young()
	if len(r.Problems) == 0 && r.Status == checks.Warning {
		w.waiting()
		w.unexplained(*scope.Workload)
	}
	if scope.Gap != nil {
		w.say(Unknown, scope.Gap.Detail)
	}
	if r.Status != checks.OK {
		w.unknown()
	}
	w.ignored()
	if scope.Others > 0 {
		text := fmt.Sprintf("The cluster has %s (%s). To see the whole report:", checks.Count(scope.Others, "other problem"), scope.OthersStatus)
		w.add(Note, Line{Text: text, Command: r.WithFlags("ktriage doctor")})
	}
	return a
}

func readiness(scope *report.Scope) string {
	w := scope.Workload
	switch {
	case scope.Gap != nil && w.Kind == workload.Service:
		return w.Ref.String() + " or its endpoints could not be read"
	case scope.Gap != nil:
		return w.Ref.String() + " could not be read"
	case w.Kind == workload.Pod && w.Settled:
		return w.Ref.String() + " is ready or has completed"
	case w.Kind == workload.Pod:
		return w.Ref.String() + " is not ready"
	case w.Kind == workload.Node && w.Ready == 0:
		return w.Ref.String() + " is not Ready"
	case w.Kind == workload.Node && !w.Settled:
		return w.Ref.String() + " is cordoned"
	case w.Kind == workload.Node:
		return w.Ref.String() + " is Ready"
	case w.Kind == workload.Claim && w.Settled:
		return w.Ref.String() + " is bound"
	case w.Kind == workload.Claim:
		return w.Ref.String() + " is not bound"
	case w.Kind == workload.Service && w.Settled && w.Desired == 0:
		return w.Ref.String() + " is an alias for an external name, which is not checked"
	case w.Kind == workload.Service:
		return w.Ref.String() + " has " + checks.Count(w.Ready, "ready endpoint")
	case w.Kind == workload.Job:
		return fmt.Sprintf("%s has %d of %d pods ready or completed", w.Ref, w.Ready, w.Desired)
	}
	unfinished := ""
	if !w.Settled && w.Ready >= w.Desired {
		unfinished = "its last change is not rolled out"
	}
	return fmt.Sprintf("%s has %d of %d pods ready%s", w.Ref, w.Ready, w.Desired, phrase.Prefixed(", but ", unfinished))
}

// unexplained says where to look if no problem of the cluster explains why a workload waits.
func (w writer) unexplained(state workload.State) {
	w.say(Cause, "no problem of the control plane explains that")
	if len(w.r.Waiting) > 0 {
		w.add(Next, Line{Text: "See what its pods wait for:", Command: w.r.WithFlags("ktriage pending " + state.Args())})
	} else {
		w.add(Next, Line{Text: "Read its status and Events:", Command: w.r.WithFlags("kubectl describe " + state.Args())})
	}
}

// namespace says so if the problems of a report are all elsewhere.
func (w writer) namespace() {
	if s := w.r.Scope; s != nil && s.Others > 0 && s.Others == len(w.r.Problems) {
		w.say(Note, "no problem is specific to namespace "+s.Namespace)
	}
}
