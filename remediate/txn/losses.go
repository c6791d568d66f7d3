package txn

import (
	"context"
	"time"
)

// A LossReporter is a Target that can tell what a transaction has destroyed, such as a pod's emptyDir volume.
type LossReporter interface {
	// Losses describes what existed before the first write and cannot be brought back, in one sentence each.
	Losses(context.Context) []string
}

// lossTimeout bounds the last look at the target, which also follows Ctrl-C.
const lossTimeout = 20 * time.Second

// losses returns the lines that end the outcome of a transaction, each after a newline. It returns "" if nothing was lost.
func losses(ctx context.Context, t Target) (lines string) {
	reporter, ok := t.(LossReporter)
	if !ok {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lossTimeout)
	defer cancel()
	for _, loss := range reporter.Losses(ctx) {
		lines += "\nLOST: " + clean(loss)
	}
	return lines
}

// withLosses adds a reason if something was lost, so that such a write never counts as verified. n may be nil.
func (n *NotVerified) withLosses(lost string) *NotVerified {
	if lost == "" {
		return n
	}
	var reasons []string
	if n != nil {
		reasons = n.Reasons
	}
	return &NotVerified{Reasons: append(reasons, "something was lost meanwhile")}
}
