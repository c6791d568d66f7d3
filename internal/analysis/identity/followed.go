package identity

import "github.com/ktriage/ktriage/checks"

// Followed is attached to a finding whose trouble was followed to another owner, as from a pod without a volume to the
// provisioner that is down. From is the finding as its check made it.
type Followed struct{ From checks.Finding }

// FormerOf returns the earlier states of some findings that had another identity then. They count as effects, so that
// a later run which sees only the waiting pod has the same incident.
func FormerOf(findings []checks.Finding) (former []checks.Finding) {
	for _, f := range findings {
		if followed, found := checks.Attachment[Followed](f); found && Of(followed.From) != Of(f) {
			former = append(former, followed.From)
		}
	}
	return former
}
