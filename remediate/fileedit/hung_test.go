package fileedit

import (
	"context"
	"testing"
)

func TestOnlyAPartThatHasJustHungGetsLessTime(t *testing.T) {
	var hung hungParts
	isHurried := func(name string, answer error) (hasDeadline bool) {
		_ = hung.ask(t.Context(), name, func(ctx context.Context) error {
			_, hasDeadline = ctx.Deadline()
			return answer
		})
		return hasDeadline
	}
	for i, look := range []struct {
		name      string
		answer    error
		isWritten bool
		want      bool
	}{
		{name: "etcd", answer: context.DeadlineExceeded},
		{name: kubelet},
		{name: "etcd", want: true},
		{name: "etcd", answer: context.DeadlineExceeded},
		{name: "etcd", isWritten: true},
	} {
		hung.isWritten = look.isWritten
		if got := isHurried(look.name, look.answer); got != look.want {
			t.Errorf("look %d at %s has less time: %t", i+1, look.name, got)
		}
	}
}
