package recovery

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/lab/build"
)

// privateEnv is set once the test runs in its own network and mount namespaces.
const privateEnv = "KTRIAGE_RECOVERY_PRIVATE"

func versions() []string { return []string{build.Default.OldEtcd, build.EarlyEtcd} }

func TestMain(m *testing.M) {
	var err error
	switch flag.Parse(); {
	case filepath.Base(os.Args[0]) == "kubelet":
		runKubelet()
	case os.Getenv(privateEnv) != "":
		err = syscall.Mount("run", "/run", "tmpfs", 0, "mode=755") // for the names of network namespaces
	case os.Geteuid() == 0 && os.Getenv("KTRIAGE_BIN") != "":
		if err = rerunInPrivate(); err == nil {
			return
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	m.Run()
}

// rerunInPrivate builds etcd while there is a network, then runs the tests where
// their bridges and mounts are invisible to the host and end with the process.
func rerunInPrivate() error {
	ctx := context.Background()
	lab, err := build.ModuleDir(ctx)
	if err != nil {
		return err
	}
	for _, v := range versions() {
		if _, err := build.EnsureEtcdTools(ctx, lab, v, os.Stderr); err != nil {
			return err
		}
	}
	self, err := os.Executable()
	ktriage, absErr := filepath.Abs(os.Getenv("KTRIAGE_BIN"))
	if err := errors.Join(err, absErr); err != nil {
		return err
	}
	runtime.LockOSThread() // Pdeathsig follows the thread
	// The runs mostly wait, so more of them than CPUs is the default.
	cmd := exec.Command(self, append([]string{"-test.parallel=6"}, os.Args[1:]...)...)
	cmd.Env = append(os.Environ(), privateEnv+"=1", "KTRIAGE_BIN="+ktriage)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	return cmd.Run()
}

func needLab(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("needs root: it makes network namespaces")
	}
	if os.Getenv("KTRIAGE_BIN") == "" {
		t.Skip("KTRIAGE_BIN names no program to test")
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
