package scheduler

import (
	"iter"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

// ofLeader selects the answers of the leading scheduler.
func ofLeader[T any](f *collectors.Fact[T]) threshold.Input[T] {
	return threshold.Input[T]{
		Fact:  f,
		Needs: []collectors.Any{scheduler.Elected.Leads},
		Each: func(p *checks.Pass) iter.Seq2[collectors.Target, T] {
			return leases.EachLeader(p, scheduler.Elected, f)
		},
	}
}

// ofRunning selects the answers of the schedulers that have a running container.
func ofRunning[T any](f *collectors.Fact[T]) threshold.Input[T] {
	return threshold.Input[T]{
		Fact:  f,
		Needs: []collectors.Any{scheduler.Elected.Instances},
		Each: func(p *checks.Pass) iter.Seq2[collectors.Target, T] {
			return leases.EachRunning(p, scheduler.Elected, f)
		},
	}
}
