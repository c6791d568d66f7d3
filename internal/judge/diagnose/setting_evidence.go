package diagnose

import (
	"slices"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/drift"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// loadedWithin is how long after an edit the earlier process may still serve (heuristic).
const loadedWithin = time.Minute

// isInnocent reports whether a change that no error names cannot be the cause of a root, wherever and whenever it was made.
// For example, --oidc-issuer-url does not keep the API server from reaching etcd.
func (t *topology) isInnocent(x settingCandidate, root *observation, here bool) bool {
	isBlamed := x.blame != nil // its restart has further effects
	if isBlamed || x.proven() || x.reached || !x.suspect.ActsOnlyOnItsFunctions(x.programs) {
		return false
	}
	cause := root.cause()
	if x.located && root.Logged && slices.Contains(unreachable, cause) { // the program has accepted its settings, and tries to connect
		return true
	}
	_, isAnswer := answeredBy[cause]
	ofServer := slices.ContainsFunc(servers(root, here), func(p c.Program) bool { return x.includes(p) })
	mayAnswer := isAnswer && ofServer && mayAnswerWith(x.suspect, cause)
	mayReject := isRejectedByPlugin(root) && x.configuresAdmission()
	if x.served || mayAnswer || mayReject {
		return false
	}
	return !x.upstream || t.hasWorkedWith(x, root)
}

// hasWorkedWith reports whether every function that a setting serves was seen to work after the change.
func (t *topology) hasWorkedWith(x settingCandidate, root *observation) bool {
	served := slices.DeleteFunc(slices.Clone(function.All), func(f function.Function) bool {
		return !slices.Contains(x.suspect.Serves, f.Failure())
	})
	until, works := t.workSince(served, t.subject(root))
	return works && !x.suspect.At.IsZero() && until.Sub(x.suspect.At) > loadedWithin
}

// isInSameFile reports whether two different settings are in one file of one program.
func (a settingCandidate) isInSameFile(b settingCandidate) bool {
	areSettings := a.suspect.Object == "" && b.suspect.Object == "" && a.suspect.Edit != setup.Touched && b.suspect.Edit != setup.Touched
	isSameFile := a.suspect.File == b.suspect.File && slices.Equal(a.programs, b.programs) && compatible(a.node, b.node)
	return areSettings && isSameFile && a.suspect.Setting != b.suspect.Setting
}

// markSuperseded marks the changes that a backup shows to be older than another in their file.
func markSuperseded(candidates []settingCandidate) {
	for i, x := range candidates {
		candidates[i].superseded = slices.ContainsFunc(candidates, func(y settingCandidate) bool {
			return x.isInSameFile(y) && y.suspect.At.Sub(x.suspect.At) > drift.ClockSkew
		})
	}
}

// equals returns the other changes of a file against which there is as much evidence as against this one.
// One of them may be deliberate.
func (a settingCandidate) equals(others []settingCandidate) (equal []*observation) {
	if a.explainsFailure() || a.reached {
		return nil
	}
	for _, b := range others {
		hasSameEvidence := a.served == b.served && a.deliberate == b.deliberate && a.superseded == b.superseded
		if a.isInSameFile(b) && hasSameEvidence {
			equal = append(equal, b.observation)
		}
	}
	return equal
}
