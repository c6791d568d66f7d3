// Package safety decides what happens when a guard gets no answer.
//
// A guard has three results. It passes, it fails, or it cannot tell, which is an [Unknown]. The change then goes on
// only if a failure can cost neither data nor quorum, and its preview says what was not checked.
package safety

// A Cost is the worst that can happen if the change goes on, and the guard would have failed.
type Cost int

// The costs. The zero value stops the change.
const (
	Data Cost = iota
	Quorum
	// Recoverable means neither. For example, one of three etcd members restarts with its data.
	Recoverable
)

// An Unknown is the result of a guard that has tried every route, and has no answer.
type Unknown struct {
	// Subject completes "... is unknown". An example is "free disk space".
	Subject string
	Cause   error
	Cost    Cost
	// Worst describes the cost, such as "the member restarts if its disk fills".
	Worst string
	// Access tells the operator how to give the guard its answer.
	Access string
}

// Stops reports whether the change must be refused.
func (u *Unknown) Stops() bool { return u.Cost != Recoverable }

// Note is what a preview says about a change that goes on.
func (u *Unknown) Note() string { return u.Subject + " is unknown; " + u.Worst }

// Error is what a refusal says.
func (u *Unknown) Error() string {
	return u.Subject + " is unknown (" + u.Cause.Error() + "); " + u.Worst
}

// Unwrap returns the cause.
func (u *Unknown) Unwrap() error { return u.Cause }
