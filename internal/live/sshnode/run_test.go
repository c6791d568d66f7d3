//go:build unix

package sshnode

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

func silent(io.WriteCloser, io.Reader) error { return nil }

func TestADialogue(t *testing.T) {
	n := newNode(t)
	n.write("binary", "#!/bin/sh\n"+`echo "$#: $*?"; read -r answer; echo "got $answer"; echo 'ktriage: run it with sudo' >&2; exit 1`)
	var question, rest string
	exit, gap := n.client("fix manifest", "it's", "--set=a=$b").Run(t.Context(), "cp-1", func(in io.WriteCloser, out io.Reader) error {
		lines := bufio.NewReader(out)
		question, _ = lines.ReadString('\n')
		fmt.Fprintln(in, "yes")
		b, err := io.ReadAll(lines)
		rest = string(b)
		return err
	})
	if question != "4: fix manifest it's --set=a=$b?\n" || rest != "got yes\n" {
		t.Errorf("read %q and %q", question, rest)
	}
	if want := (Exit{1, "ktriage: run it with sudo\n"}); gap != nil || exit != want {
		t.Errorf("got %+v, %v, want %+v", exit, gap, want)
	}
}

func TestARollbackOutlastsTheInterrupt(t *testing.T) {
	n := newNode(t)
	n.write("binary", fmt.Sprintf("#!/bin/sh\ncat; sleep %.0f; echo rolled back; exit 5", exitLimit.Seconds()+1))
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var said []byte
	exit, gap := n.client("fix manifest").Run(ctx, "cp-1", func(_ io.WriteCloser, out io.Reader) (err error) {
		interrupt()
		said, err = io.ReadAll(out)
		return err
	})
	if gap != nil || exit.Code != 5 || string(said) != "rolled back\n" {
		t.Errorf("got %q, %+v, %v", said, exit, gap)
	}
}

func TestARollbackOutlastsTheConnection(t *testing.T) {
	n := newNode(t)
	n.write("binary", "#!/bin/sh\n"+`cat; seq 99999 && seq 99999 >&2 && echo done >"$NODE/rollback"`)
	n.program("ssh", `exec 3<&0; sh <&3 & wait`)
	c := n.client("fix manifest")
	c.Limit = 200 * time.Millisecond
	_, gap := c.Run(t.Context(), "cp-1", func(_ io.WriteCloser, out io.Reader) error {
		_, err := io.ReadAll(out)
		return err
	})
	if gap == nil || gap.Reason != collectors.Timeout {
		t.Errorf("got %v, want a timeout", gap)
	}
	n.until("the rollback", func() bool { return n.read("rollback") != "" })
}

func (n node) until(what string, done func() bool) {
	n.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			n.Fatalf("gave up waiting for %s", what)
		}
	}
}

func TestNothingStartsAfterAnInterrupt(t *testing.T) {
	n := newNode(t)
	n.program("ktriage", sends)
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	if _, gap := n.client("capture").Run(ctx, "cp-1", silent); gap == nil || gap.Reason != collectors.Canceled || n.read("ran") != "" {
		t.Errorf("got %v, and ran %q", gap, n.read("ran"))
	}
}

func TestOnlyAKtriageThatKnowsTheCommandIsUsed(t *testing.T) {
	for _, tt := range []struct{ name, help, want string }{
		{"the parent's help", `echo '  ktriage fix [RECIPE] [flags]'`, "tmp/ktriage."},
		{"an unknown flag", `echo '  ktriage fix manifest NAME'; exit 64`, "tmp/ktriage."},
		{"its own help", `echo '  ktriage fix manifest NAME'`, "bin/ktriage"},
		{"a plugin's help", `echo '  kubectl ktriage fix manifest'`, "bin/ktriage"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			n := newNode(t)
			n.program("ktriage", `if [ "$*" = 'fix manifest --help --set=a -- b' ]; then `+tt.help+`; exit; fi; `+sends)
			_, gap := n.client("fix manifest", "--set=a", "--", "b").Run(t.Context(), "cp-1", silent)
			if gap != nil || !strings.HasPrefix(n.read("ran"), n.path(tt.want)) {
				t.Errorf("ran %q, want %s; %v", n.read("ran"), tt.want, gap)
			}
		})
	}
}

func TestAnExitCodeThatIsNotKtriagesIsAGap(t *testing.T) {
	for _, tt := range []struct {
		program, script string
		want            collectors.Reason
	}{
		{"sudo", "echo 'sudo: a password is required' >&2; exit 1", collectors.Forbidden},
		{"ssh", "sh; echo 'Timeout, server cp-1 not responding.' >&2; exit 255", collectors.Unreachable},
	} {
		t.Run(tt.program, func(t *testing.T) {
			n := newNode(t)
			n.program("ktriage", sends)
			n.program(tt.program, tt.script)
			if _, gap := n.client("capture").Run(t.Context(), "cp-1", silent); gap == nil || gap.Reason != tt.want {
				t.Errorf("got %v, want %s", gap, tt.want)
			}
		})
	}
}
