package recovery

import (
	"encoding/json"
	"regexp"
	"slices"
)

const unfinishedCheck = "host-recovery-unfinished"

type problem struct {
	Check, Summary string
	Remedies       []struct{ Title, Command string }
}

func (p problem) String() string { return p.Check + ": " + p.Summary }

func (n *node) doctor() []problem {
	var report struct {
		Problems []problem
		Findings []object
	}
	out := n.bash("ktriage doctor --node -o json")
	if err := json.Unmarshal([]byte(out.stdout), &report); err != nil {
		n.t.Fatalf("doctor on %s: %v\n%s", n.name, err, out.stderr)
	}
	for _, f := range report.Findings {
		if f["check"] == unfinishedCheck {
			n.t.Logf("%s$ ktriage doctor --node: %s is %v: %v", n.name, unfinishedCheck, f["status"], f["summary"])
		}
	}
	return report.Problems
}

var snapshotPlaceholder = regexp.MustCompile(`(?i)<snapshot[^>]*>`)

// doctorAdvice returns the commands with which doctor says to continue a recovery.
func (o *operator) doctorAdvice(n *node) (options []option) {
	for _, p := range n.doctor() {
		for _, r := range p.Remedies {
			if p.Check == unfinishedCheck {
				options = append(options, option{r.Title, []command{{n.name, snapshotPlaceholder.ReplaceAllString(r.Command, "SNAPSHOT")}}})
			}
		}
	}
	return options
}

// wantUnfinished checks that doctor names an unfinished recovery first, or not at all.
func (o *operator) wantUnfinished(n *node, want bool) {
	o.t.Helper()
	problems := n.doctor()
	i := slices.IndexFunc(problems, func(p problem) bool { return p.Check == unfinishedCheck })
	if want && i != 0 {
		o.t.Errorf("doctor on %s does not name %s first: %q", n.name, unfinishedCheck, problems)
	} else if !want && i >= 0 {
		o.t.Errorf("doctor on %s names a recovery that has finished: %q", n.name, problems[i])
	}
}
