package fileedit

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestAHangingPartIsWaitedForTwiceAndSeenToRecover(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var h hangList
		recovered := make(chan struct{})
		const slowAnswer = askWithin - time.Second
		question := func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, askWithin)
			defer cancel()
			select {
			case <-recovered:
				time.Sleep(slowAnswer)
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		expect := func(want error, wait time.Duration) {
			t.Helper()
			began := time.Now()
			if err := h.ask(t.Context(), "etcd", question); !errors.Is(err, want) || time.Since(began) != wait {
				t.Errorf("got %v after %s, want %v after %s", err, time.Since(began), want, wait)
			}
		}
		expect(context.DeadlineExceeded, askWithin)
		expect(context.DeadlineExceeded, askWithin) // the first may have been a stall
		time.Sleep(2 * askWithin)
		expect(context.DeadlineExceeded, 0)

		close(recovered)
		time.Sleep(askWithin)
		expect(nil, slowAnswer)
	})
}
