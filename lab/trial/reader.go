package trial

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/matrix"
)

// A reader is what the operator knows from doctor's reports.
type reader struct {
	access Access
	// report is the latest. noReport is set if doctor printed none.
	report   matrix.Report
	noReport error
	// usual has the problems from before the fault, and treated the others for which a repair was pasted.
	usual, treated []problemKey
}

// A problemKey finds a problem in a later report. Releases before the problem's ID have only its check and target.
type problemKey struct{ id, check, target string }

func keyOf(p matrix.Problem) problemKey { return problemKey{p.ID, p.Check, p.Target} }

// matches reports whether a problem is the same, even if another check has noticed it.
func (k problemKey) matches(p matrix.Problem) bool {
	if k.id != "" {
		return k.id == p.ID
	}
	return k.check == p.Check && k.target == p.Target
}

func isAmong(p matrix.Problem, keys []problemKey) bool {
	return slices.ContainsFunc(keys, func(k problemKey) bool { return k.matches(p) })
}

func headline(p matrix.Problem) string { return p.Target + ": " + p.Summary }

func (r *reader) noteUsualProblems(healthy Diagnosis) {
	report, _ := healthy.Report() // without a report, no problem counts as usual
	for _, p := range report.Problems {
		r.usual = append(r.usual, keyOf(p))
	}
}

func (r *reader) isNew(p matrix.Problem) bool { return !isAmong(p, r.usual) }

// remaining returns a problem that shows that the incident is not over: one that was treated, or a new critical one.
func (r *reader) remaining() (matrix.Problem, bool) {
	for _, p := range r.report.Problems {
		isNewAndCritical := r.isNew(p) && p.Status == "critical"
		if isNewAndCritical || isAmong(p, r.treated) {
			return p, true
		}
	}
	return matrix.Problem{}, false
}

// whyUnresolved is empty if doctor no longer reports the problem.
func (r *reader) whyUnresolved() string {
	if r.noReport != nil {
		return Shorten(r.noReport.Error(), textLimit)
	}
	if p, ok := r.remaining(); ok {
		return "doctor still reports " + headline(p)
	}
	return ""
}

// saysAllIsWell reports whether the latest report is no worse than the one before the fault.
func (r *reader) saysAllIsWell() bool {
	canTell := r.noReport == nil && r.report.Status != "unknown"
	return canTell && !slices.ContainsFunc(r.report.Problems, r.isNew)
}

func (r *reader) reports(key problemKey) bool {
	return slices.ContainsFunc(r.report.Problems, key.matches)
}

var (
	// A command of this form succeeds only if its problem is gone.
	fixOfProblem = regexp.MustCompile(`\bktriage fix .*--problem\b`)
	fixedLine    = regexp.MustCompile(`(?im)^fixed\b`)
	sshRequest   = regexp.MustCompile(`\bktriage .*--ssh\b`)
)

// claimsFixed reports whether a command says that its problem is gone. An edit that is "verified" claims less.
func claimsFixed(p Pasted) bool {
	return p.Succeeded() && (fixOfProblem.MatchString(p.Command) || fixedLine.MatchString(p.Output))
}

// asksForSSH reports whether a problem's steps ask for SSH access. first is set if they do so by their first repair.
func asksForSSH(p matrix.Problem) (asks, first bool) {
	request := slices.IndexFunc(p.Steps, func(s matrix.Remedy) bool { return sshRequest.MatchString(s.Command) })
	repair := slices.IndexFunc(p.Steps, func(s matrix.Remedy) bool { return s.Role == matrix.Repair })
	return request >= 0, request >= 0 && request <= repair
}

func stepText(s matrix.Remedy) string { return s.Title + "\n" + s.Command + "\n" + s.GivesUp }

// stepsOf returns the steps from which the lines were taken.
func stepsOf(p matrix.Problem, lines []Line) []matrix.Remedy {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(s matrix.Remedy) bool {
		return !slices.ContainsFunc(lines, func(l Line) bool { return l.Command == s.Command })
	})
}

// actionIn returns the index of the step that names the person's action, or -1 unless the problem names cause and action.
func (h *HandOver) actionIn(p matrix.Problem) int {
	if h == nil {
		return -1
	}
	texts := []string{headline(p)}
	for _, origin := range p.Origins {
		texts = append(texts, origin.Summary)
	}
	if !h.Cause.In(strings.Join(texts, "\n")) {
		return -1
	}
	isRepair := func(s matrix.Remedy) bool { return s.Role == matrix.Repair }
	action := slices.IndexFunc(p.Steps, func(s matrix.Remedy) bool { return isRepair(s) && h.Action.In(stepText(s)) })
	if h.IsOfSource && action >= 0 && (action != slices.IndexFunc(p.Steps, isRepair) || p.Steps[action].Command != "") {
		return -1
	}
	return action
}
