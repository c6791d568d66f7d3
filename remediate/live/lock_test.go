package live

import (
	"context"
	"testing"
	"time"
)

// A memoryLease is a Lease that never expires.
type memoryLease struct{ holder string }

func (m *memoryLease) Acquire(_ context.Context, holder string, _ time.Duration) (string, error) {
	if m.holder != "" {
		return m.holder, nil
	}
	m.holder = holder
	return "", nil
}

func (m *memoryLease) Renew(context.Context, string) error { return nil }

func (m *memoryLease) Release(_ context.Context, holder string) error {
	if m.holder != holder {
		return errGone
	}
	m.holder = ""
	return nil
}

func TestALeaseIsTakenOverOnlyFromThisRunOrAKilledOne(t *testing.T) {
	const own, killed = "ops@laptop pid 12, plan b", "ops@laptop pid 7, plan a"
	for _, c := range []struct {
		heldBy              string
		isRecovery, isTaken bool
	}{
		{"ops@laptop pid 12", false, true},
		{"ops@laptop pid 1", true, false},
		{killed, true, true},
		{killed, false, false},
	} {
		lease := &memoryLease{holder: c.heldBy}
		var kube KubeLock = lease
		if c.isRecovery {
			kube = optionalLease{lease}
		}
		l := &Lock{dead: killed}
		var ctx context.Context
		ctx, l.stop = context.WithCancel(t.Context())
		err := l.takeKube(ctx, kube, own, false)
		if (err == nil) != c.isTaken || (lease.holder == own) != c.isTaken {
			t.Errorf("%+v: got %v, and the holder %q", c, err, lease.holder)
		}
		l.Release()
	}
}
