//go:build !linux

package machine

import (
	"context"
	"errors"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

func (s *Source) kernel(context.Context) host.Kernel {
	return host.Kernel{Missed: []host.Missed{{What: "the kernel's log", Reason: collectors.OutOfScope, Detail: "not a Linux machine"}}}
}

func clock() (*host.Clock, error) { return nil, errors.New("not a Linux machine") }

func eachConnection(func(tcpConnection)) error { return errors.New("not a Linux machine") }

func give(int) {}

func birthTime(string) time.Time { return time.Time{} }
