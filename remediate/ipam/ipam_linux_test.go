package ipam

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func reserve(t *testing.T, r *Release, name, content string, age time.Duration) {
	t.Helper()
	file := filepath.Join(r.Dir, name)
	if err := errors.Join(os.WriteFile(file, []byte(content), 0o644), os.Chtimes(file, time.Time{}, time.Now().Add(-age))); err != nil {
		t.Fatal(err)
	}
}

func network(t *testing.T) *Release {
	r := &Release{
		Dir:       t.TempDir(),
		Sandboxes: func(context.Context) ([]string, error) { return []string{"known"}, nil },
		InUse:     func() ([]netip.Addr, error) { return []netip.Addr{netip.MustParseAddr("10.244.0.3")}, nil },
	}
	for name, content := range map[string]string{
		"lock": "", "last_reserved_ip.0": "10.244.0.7", "10.244.0.2": "known\r\neth0", "10.244.0.3": "podman\r\neth0",
		"10.244.0.4": "gone\r\neth0", "10.244.0.5": "", "10.244.0.6": "gone", "fd00::4": "gone\r\neth0",
	} {
		reserve(t, r, name, content, time.Hour)
	}
	reserve(t, r, "10.244.0.7", "starting\r\neth0", 0)
	return r
}

func TestOnlyAddressesWithoutAUserAreFreed(t *testing.T) {
	r := network(t)
	if _, err := r.Preview(t.Context()); err != nil {
		t.Fatal(err)
	}
	reserve(t, r, "10.244.0.6", "later\r\neth0", 0)
	if _, err := r.Do(t.Context()); err != nil {
		t.Fatal(err)
	}
	var got []string
	entries, _ := os.ReadDir(r.Dir)
	for _, entry := range entries {
		got = append(got, entry.Name())
	}
	if want := []string{"10.244.0.2", "10.244.0.3", "10.244.0.6", "10.244.0.7", "last_reserved_ip.0", "lock"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNothingIsFreedWithoutEvidence(t *testing.T) {
	for name, change := range map[string]func(*Release){
		"another directory":     func(r *Release) { os.Remove(filepath.Join(r.Dir, "lock")) },
		"an empty runtime":      func(r *Release) { r.Sandboxes = func(context.Context) ([]string, error) { return nil, nil } },
		"unreadable namespaces": func(r *Release) { r.InUse = func() ([]netip.Addr, error) { return nil, os.ErrPermission } },
	} {
		r := network(t)
		change(r)
		if lines, err := r.Preview(t.Context()); err == nil {
			t.Errorf("%s: got %q, want a refusal", name, lines)
		}
	}
}

func TestAReleaseWaitsForThePluginsLock(t *testing.T) {
	r := network(t)
	held, err := lock(t.Context(), filepath.Join(r.Dir, "lock"))
	if err != nil {
		t.Fatal(err)
	}
	defer held.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.Do(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want it to wait until the context ends", err)
	}
}

// The test starts itself again in a PID namespace, as a container would run it.
func TestAContainerCannotTellWhichAddressesAreInUse(t *testing.T) {
	const variable = "KTRIAGE_TEST_RUNTIME_SOCKET"
	if socket := os.Getenv(variable); socket != "" {
		if _, err := AddressesInUse(socket); err == nil || !strings.Contains(err.Error(), "cannot see") {
			t.Errorf("got %v, want a refusal", err)
		}
		return
	}
	t.Chdir(t.TempDir()) // its whole path is too long for a socket
	l, err := net.Listen("unix", "runtime.sock")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := checkSeesRuntime("runtime.sock"); err != nil {
		t.Errorf("on the node: %v", err)
	}
	inside := exec.Command("/proc/self/exe", "-test.run=^"+t.Name()+"$")
	inside.Env = append(os.Environ(), variable+"=runtime.sock")
	inside.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER | syscall.CLONE_NEWPID}
	out, err := inside.CombinedOutput()
	if inside.ProcessState == nil {
		t.Skipf("cannot create a PID namespace: %v", err)
	}
	if err != nil {
		t.Errorf("in a container: %v\n%s", err, out)
	}
}
