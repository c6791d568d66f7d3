package published

import (
	"cmp"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// Operators interprets the conditions of OpenShift's ClusterOperators with the error catalogue, like those in files.
var Operators = only("ClusterOperators",
	func(p *distro.Profile, _ cluster.Identity) bool { return p.Operators },
	&collectors.Fact[logs.Tally]{
		ID:      "published.operators",
		Doc:     "the errors in the conditions of degraded or unavailable ClusterOperators",
		Targets: collectors.Single(cluster.Self),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.List, URL: "kube:/apis/config.openshift.io/v1/clusteroperators"}}
		},
		Fold: foldOperators,
	})

func foldOperators(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[logs.Tally] {
	const name = string(interpret.ClusterOperators)
	r, conditions := logs.NewReader("conditions"), 0
	return collectors.Folder[logs.Tally]{
		Add: func(_ int, o objects.Object) {
			for _, c := range o.(*objects.ClusterOperator).Status.Conditions {
				conditions++
				if (c.Type == "Degraded" && c.Status == "True") || (c.Type == "Available" && c.Status == "False") {
					r.AddLine(conditionLine(o.GetName(), c))
				}
			}
		},
		Done: func(rs []collectors.Answered) (logs.Tally, error) {
			failing := r.Log()
			failing.Emitters, failing.Role = nil, "" // a condition is no program's log
			failing.At = cmp.Or(rs[0].Date, s.At)
			failing.Until = failing.At
			// The second log lets the check pass if no condition fails.
			return logs.Tally{Logs: []logs.Log{failing, {Name: name, Lines: conditions, Emitters: []string{name}}}}, nil
		},
	}
}

func conditionLine(operator string, c objects.Condition) logline.Line {
	state := logline.State{
		Kind: "clusteroperator", Name: operator, Condition: c.Type, Status: c.Status,
		Reason: logline.ClipMessage(c.Reason), Message: logline.ClipMessage(c.Message),
	}
	object := state.Kind + "/" + operator
	return logline.Line{
		Format: logline.Status, Level: logline.Warning, Reason: state.Reason, Text: object + " " + state.ConditionText(),
		Object: object, State: &state, Holds: true,
	}
}
