package kubeadm

import (
	"context"
	"fmt"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// WorkloadImage is on every node. It sleeps, and has BusyBox at /busybox.
const WorkloadImage = pauseImage

// Dial connects to an IP address and port from the machine's network.
func (m Machine) Dial(ctx context.Context, network, address string) (conn net.Conn, err error) {
	pid, err := m.initPID()
	if err != nil {
		return nil, err
	}
	space, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
	if err != nil {
		return nil, err
	}
	defer space.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // never unlocked, so the thread ends with the goroutine
		if err = unix.Setns(int(space.Fd()), unix.CLONE_NEWNET); err == nil {
			conn, err = new(net.Dialer).DialContext(ctx, network, address)
		}
	}()
	<-done
	return conn, err
}
