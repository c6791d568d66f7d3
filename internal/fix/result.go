package fix

import (
	"cmp"
	"errors"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/session"
	"github.com/ktriage/ktriage/remediate/txn"
)

// ErrNothingOnNode says that the far end of --ssh has nothing to do.
var ErrNothingOnNode = errors.New("there is nothing to do on this node")

// nothingOnNode is ErrNothingOnNode with its own message.
type nothingOnNode string

func (e nothingOnNode) Error() string { return string(e) }
func (nothingOnNode) Unwrap() error   { return ErrNothingOnNode }

// A SourceError says that the cluster or the capture could not be opened, so nothing is known about it.
type SourceError struct{ error }

func (e SourceError) Unwrap() error { return e.error }

// ResultOf says how a change has ended.
func ResultOf(err error) sequence.Result {
	isOneOf := func(targets ...error) bool {
		return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
	}
	failure, hasFailed := errors.AsType[*txn.Failure](err)
	halt, hasHalted := errors.AsType[*remediate.Halt](err)
	switch {
	case err == nil:
		return sequence.Changed
	case hasFailed && failure.Restored:
		return sequence.Restored
	case hasFailed, hasHalted && (halt.Touched || halt.Unsure):
		return sequence.Stopped
	case isOneOf(txn.ErrAbsent, txn.ErrPartNoChange, errNoChange):
		return sequence.Inapplicable
	case isOneOf(txn.ErrNoChange, remoteedit.ErrNothingToDo, session.ErrCarriedOut, errNoEdit):
		return sequence.Unneeded
	}
	return sequence.Refused
}

// WithHint gives the refusal of a recipe the hint of its guard or of its missing data.
func WithHint(err error) error {
	var hint string
	if refusal, ok := errors.AsType[*remediate.Refusal](err); ok {
		hint = refusal.Hint
	}
	if denied, ok := errors.AsType[*remediate.Denied](err); ok && denied.Finding.Gap != nil {
		hint = cmp.Or(hint, denied.Finding.Gap.Remedy)
	}
	if gap, ok := errors.AsType[*collectors.Gap](err); ok {
		hint = cmp.Or(hint, gap.Remedy)
	}
	if hint == "" {
		return err
	}
	return usererr.Hint(err, hint)
}
