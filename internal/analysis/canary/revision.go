package canary

import "strings"

// Revision counts the changes in how the prober decides an outcome.
const Revision = 1

// migrate withdraws the failures that revision 0 also recorded on healthy clusters. Its captures have only the text of the last
// error, which in these cases does not tell a fault from a different setup.
func (r *Result) migrate() {
	if r.Revision > 0 {
		return
	}
	for i, s := range r.Steps {
		var doubt string
		switch {
		case s.Outcome != Failed:
			continue
		case s.Stage == Ready && waitedForInitContainer(s.Detail):
			doubt = "admission added an init container, whose state this capture lacks"
		case s.Stage == Reached && (strings.HasSuffix(s.Detail, "no route to host") || strings.HasSuffix(s.Detail, "operation not permitted")):
			doubt = "the port without endpoints was rejected as by Cilium, and this capture lacks the error of the pod's port"
		default:
			continue
		}
		r.Steps[i].Outcome, r.Steps[i].Detail = Skipped, doubt+"; it recorded: "+s.Detail
	}
}

// waitedForInitContainer reports whether the pod was initializing without a warning, which would have been quoted as its last Event.
func waitedForInitContainer(detail string) bool {
	_, event, _ := strings.Cut(detail, "is not Ready: PodInitializing; last Event: ")
	switch reason, _, _ := strings.Cut(event, ":"); reason {
	case "Scheduled", "Pulling", "Pulled", "Created", "Started":
		return !strings.Contains(event, "; a dry-run update")
	}
	return false
}
