package live

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// A Budget bounds what a run asks for altogether. What is left of it goes to
// what most depends on; a zero bounds nothing.
type Budget struct {
	Requests int           // that are sent, pages and other ways counted
	Bytes    int64         // that are received, as they come over the wire; what is under way when they are spent comes on top, up to 4 MiB a reply
	Time     time.Duration // from the first request on, until the last one is sent
}

// A spentError says which bound of the budget a request would have exceeded.
type spentError struct{ of string }

func (e *spentError) Error() string { return "skipped: the budget of " + e.of + " is spent" }

func (e *spentError) failure() failure {
	return failure{reason: collectors.NotAsked, kind: collectors.OverBudget, words: e.Error(), remedy: "raise --budget, or run fewer checks with --only", how: ourselves}
}

// A purse is what is left of a budget. A first look is paid for together with
// its second, as one without the other is worth little. Its methods are called
// with the limiter's lock held.
type purse struct {
	Budget
	began time.Time
	asked int
	owed  map[string]int64 // bytes that second looks will take, by what both looks have in common
}

// pay takes a request out of the budget, or says why it cannot be had.
func (p *purse) pay(r collectors.Request, received int64) error {
	if p.began.IsZero() {
		p.began = time.Now()
	}
	if p.Time > 0 && time.Since(p.began) >= p.Time {
		return &spentError{p.Time.String()}
	}
	key := bothLooks(r)
	_, reserved := p.owed[key]
	if r.Sample == collectors.Last && reserved {
		delete(p.owed, key)
		p.asked++
		return nil
	}
	more := 1
	if r.Sample == collectors.First && !reserved {
		more++
	}
	if p.Requests > 0 && p.asked+len(p.owed)+more > p.Requests {
		return &spentError{fmt.Sprintf("%d requests", p.Requests)}
	}
	if p.overdrawn(r, received) {
		return p.tooMany()
	}
	if r.Sample == collectors.First {
		p.owed[key] += 0
	}
	p.asked++
	return nil
}

// overdrawn reports whether a reply may not go on.
func (p *purse) overdrawn(r collectors.Request, received int64) bool {
	if p.Bytes == 0 {
		return false
	}
	if r.Sample != collectors.Last {
		for _, n := range p.owed {
			received += n
		}
	}
	return received >= p.Bytes
}

func (p *purse) tooMany() *spentError { return &spentError{fmt.Sprintf("%d bytes", p.Bytes)} }

// owes notes how much the first of two looks has brought: so will the second.
func (p *purse) owes(r collectors.Request, n int64) {
	if _, ok := p.owed[bothLooks(r)]; ok && r.Sample == collectors.First {
		p.owed[bothLooks(r)] = n
	}
}

// bothLooks is what the two looks of a request have in common.
func bothLooks(r collectors.Request) string {
	r.Sample = collectors.Once
	return r.Key()
}
