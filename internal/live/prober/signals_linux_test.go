package prober

import (
	"os"
	"os/signal"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

func TestAHangupCleansUp(t *testing.T) {
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP) // the tests run under nohup
	}
	c := &cluster{pod: `spec: {schedulerName: default-scheduler}`, noCollector: true}
	hangUp := sync.OnceFunc(func() { syscall.Kill(os.Getpid(), syscall.SIGHUP) })
	c.before = func(string) {
		if len(c.posted) == 3 {
			hangUp()
		}
	}
	p := c.prober(t)
	p.Patience = time.Minute
	if s := p.Run(t.Context()).Step(canary.Scheduled); s.Outcome != canary.Skipped {
		t.Errorf("got %+v, want it interrupted", s)
	}
	if left := c.left(); len(left) > 0 {
		t.Errorf("left %v", left)
	}
}
