// Package provenance keeps a value together with how it became known. A value that was assumed or redacted can say
// where to look. It supports no cause, no OK and no repair.
package provenance

import "github.com/ktriage/ktriage/collectors/redact"

// A Kind says how a value became known.
type Kind int

// The kinds.
const (
	Unknown  Kind = iota // there is no value
	Observed             // read from the cluster or the node
	Assumed              // a default, or made up from incomplete data
	Redacted             // all or part of it was replaced by a stand-in
)

// A Value can be read only as Evidence or as a Hint, so its reader has to say which it needs. The zero Value is unknown.
type Value[T any] struct {
	value T
	kind  Kind
}

// Observe returns a value that was read.
func Observe[T any](v T) Value[T] { return Value[T]{v, Observed} }

// Assume returns a value that was not read, or only in part.
func Assume[T any](v T) Value[T] { return Value[T]{v, Assumed} }

// legacyStandIn is what captures of early releases have for the value of any flag with "token", "secret" or "password" in its name.
const legacyStandIn = "…"

// OfSetting returns the value of a setting that was read, and may have been redacted since.
func OfSetting(v string) Value[string] {
	if v == legacyStandIn {
		v = "redacted-" + string(redact.Token)
	}
	if redact.HasStandIn(v) {
		return Value[string]{v, Redacted}
	}
	return Observe(v)
}

// Kind says how the value became known.
func (v Value[T]) Kind() Kind { return v.kind }

// Evidence returns the value if it was observed, and otherwise the zero value and false.
func (v Value[T]) Evidence() (value T, ok bool) {
	if v.kind != Observed {
		return value, false
	}
	return v.value, true
}

// Hint returns the value whatever its kind. It is for deciding where to look.
func (v Value[T]) Hint() T { return v.value }

// A Comparison is the result of comparing values.
type Comparison int

// The results.
const (
	Undecided Comparison = iota
	Same
	Different
)

// Compare returns Different if two observed values differ, and Same if all were observed and are equal.
func Compare[T comparable](values ...Value[T]) Comparison {
	result, distinct := Same, map[T]bool{}
	for _, v := range values {
		if value, ok := v.Evidence(); ok {
			distinct[value] = true
		} else {
			result = Undecided
		}
	}
	if len(distinct) > 1 {
		return Different
	}
	return result
}
