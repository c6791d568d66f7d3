// Package threshold builds the checks that compare one number per target with thresholds: a [Gauge], the growth of a
// [Counter], the [Share] of one counter in another, or a [Latency] histogram. The check's Needs, Thresholds and Run, and
// each finding's status and measurement, are derived from the one declaration, so a limit cannot be reported with another
// threshold's source.
package threshold

import (
	"iter"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// An Input is a fact, and the targets whose answers are judged.
type Input[T any] struct {
	Fact *collectors.Fact[T]
	// Each yields the answers to judge, and reports the other targets itself.
	Each func(*checks.Pass) iter.Seq2[collectors.Target, T]
	// Needs lists the other facts that Each reads.
	Needs []collectors.Any
}

// Each returns the input that consists of every target of a fact.
func Each[T any](f *collectors.Fact[T]) Input[T] {
	return Input[T]{Fact: f, Each: func(p *checks.Pass) iter.Seq2[collectors.Target, T] { return checks.Each(p, f) }}
}

// complete returns c with a Run that judges each answer. It adds to c's Needs and Thresholds, skipping nil thresholds.
func (in Input[T]) complete(c checks.Check, judge func(*checks.Pass, collectors.Target, T), thresholds ...*checks.Threshold) *checks.Check {
	c.Needs = slices.Concat([]collectors.Any{in.Fact}, in.Needs, c.Needs)
	c.Thresholds = slices.DeleteFunc(slices.Concat(thresholds, c.Thresholds), func(t *checks.Threshold) bool { return t == nil })
	c.Run = func(p *checks.Pass) {
		for target, answer := range in.Each(p) {
			judge(p, target, answer)
		}
	}
	return &c
}
