package live

import (
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// describesLoad reports whether a request asks an API server what it is busy with.
// Those answers are slowest when they are needed most, so they go first and get more time.
func describesLoad(r collectors.Request) bool {
	return r.IsAPIServerScrape() || strings.Contains(r.URL, sample.DumpPath)
}

// busyServers are the servers that have answered a request slowly. Unlike a server that hangs, they are worth waiting for.
type busyServers struct{ addresses sync.Map }

// observe notes how long a server took to begin an answer.
func (b *busyServers) observe(addr string, elapsed time.Duration, c Config) {
	if elapsed > c.RequestTimeout/5 {
		b.addresses.Store(addr, true)
	}
}

// limitFor returns how long a request that has reached a stage may take in all, until its answer begins.
func (b *busyServers) limitFor(addr string, a attempt, at stage, c Config) time.Duration {
	if _, isBusy := b.addresses.Load(addr); isBusy && at == stageWaiting && describesLoad(a.Request) {
		return max(a.within, c.BusyTimeout)
	}
	return a.within
}

// A deadline is a timer whose limit may grow while it runs.
type deadline struct {
	mu        sync.Mutex
	timer     *time.Timer
	limit     time.Duration
	isOver    bool // stopped or expired
	isExpired bool
}

// newDeadline calls expire after the first limit, unless the limit has grown by then.
func newDeadline(first time.Duration, limit func() time.Duration, expire func(after time.Duration)) *deadline {
	d := &deadline{limit: first}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.timer = time.AfterFunc(first, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		switch longer := limit(); {
		case d.isOver:
		case longer > d.limit:
			d.timer.Reset(longer - d.limit)
			d.limit = longer
		default:
			d.isOver, d.isExpired = true, true
			expire(d.limit)
		}
	})
	return d
}

// stop ends the timer, and returns its last limit.
func (d *deadline) stop() (limit time.Duration, isExpired bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.timer.Stop()
	d.isOver = true
	return d.limit, d.isExpired
}
