package integration

import (
	"context"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/cli"
)

func TestARunInProcessLeavesSIGTERMToItsHost(t *testing.T) {
	t.Parallel()
	const asHost = "KTRIAGE_TEST_HOST"
	if os.Getenv(asHost) != "" {
		cli.Main(cli.Invocation{Args: []string{"ktriage", "version"}, Stdout: io.Discard, Stderr: io.Discard, Getenv: os.Getenv, Now: time.Now})
		if err := syscall.Kill(os.Getpid(), syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		select {}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	host := exec.CommandContext(ctx, os.Args[0], "-test.run", "^"+t.Name()+"$")
	host.Env = append(os.Environ(), asHost+"=1")
	out, err := host.CombinedOutput()
	if host.ProcessState == nil || host.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGTERM {
		t.Errorf("got %v, want an end by SIGTERM\n%s", err, out)
	}
}
