// Package usererr annotates errors for the user: as usage errors, and with hints.
package usererr

import (
	"errors"
	"fmt"
)

type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

// Usage marks err as a mistake in the flags, arguments or configuration.
func Usage(err error) error { return usageError{err} }

// Usagef formats a usage error.
func Usagef(format string, a ...any) error { return Usage(fmt.Errorf(format, a...)) }

// IsUsage reports whether err is or wraps a usage error.
func IsUsage(err error) bool { return errors.As(err, new(usageError)) }

type hinted struct {
	error
	hint string
}

func (e hinted) Unwrap() error { return e.error }

// Hint attaches to err what the user can do about it.
func Hint(err error, hint string) error { return hinted{err, hint} }

// HintOf returns the outermost hint of err, or "" if it has none.
func HintOf(err error) string {
	h, _ := errors.AsType[hinted](err)
	return h.hint
}
