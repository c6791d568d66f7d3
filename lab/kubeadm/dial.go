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
	err = m.InNetwork(func() error {
		conn, err = new(net.Dialer).DialContext(ctx, network, address)
		return err
	})
	return conn, err
}

// InNetwork calls do on a thread in the machine's network namespace. The sockets that it opens stay there.
func (m Machine) InNetwork(do func() error) error {
	pid, err := m.initPID()
	if err != nil {
		return err
	}
	space, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
	if err != nil {
		return err
	}
	defer space.Close()
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread ends with the goroutine
		if err := unix.Setns(int(space.Fd()), unix.CLONE_NEWNET); err != nil {
			done <- err
			return
		}
		done <- do()
	}()
	return <-done
}
