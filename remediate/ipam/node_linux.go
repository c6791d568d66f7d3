package ipam

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// lock waits for a flock, which lasts until the file is closed.
func lock(ctx context.Context, name string) (*os.File, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	for !journal.TryLock(f, true) {
		select {
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), f.Close())
		case <-time.After(50 * time.Millisecond):
		}
	}
	return f, nil
}

// namespaceFiles match the network namespaces of processes, and those that container runtimes keep without one.
var namespaceFiles = []string{"/proc/[0-9]*/ns/net", "/run/netns/*", "/run/docker/netns/*", "/run/containerd/*/netns/*"}

// checkSeesRuntime refuses if the processes of pods are hidden, as they are from a container without hostPID.
// The kernel reports the PID 0 for a peer outside this PID namespace.
func checkSeesRuntime(socket string) error {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	if err := unix.Connect(fd, &unix.SockaddrUnix{Name: socket}); err != nil {
		return fmt.Errorf("connect to %s: %w", socket, err)
	}
	peer, err := unix.GetsockoptUcred(fd, unix.SOL_SOCKET, unix.SO_PEERCRED)
	if err == nil && peer.Pid == 0 {
		return usererr.Hint(errors.New("this process cannot see those of the container runtime"), "run it on the node itself, or in a pod with hostPID")
	}
	return err
}

// AddressesInUse lists the addresses of this machine's network namespaces. It needs root, and the container runtime's socket.
func AddressesInUse(socket string) (all []netip.Addr, _ error) {
	if err := checkSeesRuntime(socket); err != nil {
		return nil, err
	}
	seen := map[uint64]bool{}
	for _, pattern := range namespaceFiles {
		files, _ := filepath.Glob(pattern) // the pattern is valid
		for _, file := range files {
			var st unix.Stat_t
			if unix.Stat(file, &st) == nil && seen[st.Ino] {
				continue
			}
			addresses, err := addressesIn(file)
			switch {
			case errors.Is(err, fs.ErrNotExist), errors.Is(err, unix.ESRCH), errors.Is(err, unix.EINVAL): // it is gone, or unmounted
			case err != nil:
				return nil, fmt.Errorf("enter %s: %w", file, err)
			default:
				seen[st.Ino] = true
				all = append(all, addresses...)
			}
		}
	}
	return all, nil
}

func addressesIn(namespace string) (all []netip.Addr, _ error) {
	f, err := os.Open(namespace)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var found []net.Addr
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // it stays locked, so that no other goroutine runs in that namespace
		var own *os.File
		if own, err = os.Open("/proc/thread-self/ns/net"); err != nil {
			return
		}
		defer own.Close()
		if err = unix.Setns(int(f.Fd()), unix.CLONE_NEWNET); err == nil {
			found, err = net.InterfaceAddrs()
			err = errors.Join(err, unix.Setns(int(own.Fd()), unix.CLONE_NEWNET)) // /proc/net shows that of the main thread
		}
	}()
	<-done
	for _, address := range found {
		if prefix, err := netip.ParsePrefix(address.String()); err == nil {
			all = append(all, prefix.Addr())
		}
	}
	return all, err
}
