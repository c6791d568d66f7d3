//go:build unix

package sshnode

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
)

// A node is a directory that a stand-in for ssh runs the session in.
type node struct {
	*testing.T
	dir string
}

const (
	login = `printf '%s\n' "$@" >"$NODE/args"; printf 'Welcome, no newline'; exec sh`
	helps = `case "$*" in *--help*) printf 'Usage:\n  ktriage capture [flags]\n'; exit ;; esac; `
	// sends is a ktriage that supports --ssh.
	sends = helps + `echo "$0 $*" >"$NODE/ran"; cat "$NODE/capture"`
)

func newNode(t *testing.T) node {
	n := node{t, t.TempDir()}
	for _, dir := range []string{"bin", "tmp"} {
		if err := os.Mkdir(n.path(dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	var archive bytes.Buffer
	if err := capture.NewRecorder(&archive).Close(capture.Meta{Tool: "node", StartedAt: time.Now().Add(-time.Hour)}); err != nil {
		t.Fatal(err)
	}
	n.write("capture", archive.String())
	n.write("binary", "#!/bin/sh\n"+sends)
	n.program("ssh", login)
	n.program("id", "echo 1000")
	n.program("sudo", `[ "$1" = -n ] || exit 9; shift; touch "$NODE/sudo"; exec "$@"`)
	n.program("ktriage", "exit 64") // a release without --ssh
	t.Setenv("NODE", n.dir)
	t.Setenv("TMPDIR", n.path("tmp"))
	t.Setenv("PATH", n.path("bin")+":"+os.Getenv("PATH"))
	return n
}

func (n node) path(name string) string { return filepath.Join(n.dir, name) }

func (n node) write(name, text string) {
	if err := os.WriteFile(n.path(name), []byte(text), 0o700); err != nil {
		n.Fatal(err)
	}
}

func (n node) program(name, script string) { n.write("bin/"+name, "#!/bin/sh\n"+script+"\n") }

func (n node) read(name string) string {
	b, _ := os.ReadFile(n.path(name))
	return string(b)
}

func (n node) client(command string, args ...string) Client {
	return Client{Binary: BinaryAt(n.path("binary"), runtime.GOOS+"/"+runtime.GOARCH), Command: command, Args: args, Limit: time.Minute}
}

// capture also requires that the session leaves no file behind.
func (n node) capture(ctx context.Context, host string) (Capture, *collectors.Gap) {
	n.Helper()
	got, gap := n.client("capture", "a b").Capture(ctx, host)
	if left, _ := os.ReadDir(n.path("tmp")); len(left) > 0 {
		n.Errorf("%s was left on the node", left[0].Name())
	}
	return got, gap
}

func TestTheNodesKtriageIsUsed(t *testing.T) {
	n := newNode(t)
	n.program("ktriage", sends)
	got, gap := n.capture(t.Context(), "admin@cp-1")
	if gap != nil || got.Meta.Tool != "node" {
		t.Fatalf("got %v, %v", got, gap)
	}
	if want := n.path("bin/ktriage") + " capture a b\n"; n.read("ran") != want {
		t.Errorf("ran %q, want %q", n.read("ran"), want)
	}
	if args := n.read("args"); !strings.HasSuffix(args, "\n--\nadmin@cp-1\nsh\n") || !strings.Contains(args, "\n-a\n-x\n") {
		t.Errorf("ssh got %q", args)
	}
	if _, err := os.Stat(n.path("sudo")); err != nil {
		t.Error("it ran without sudo -n")
	}
	if got.Ahead.Round(time.Hour) != -time.Hour {
		t.Errorf("the node's clock is %s ahead, want -1h", got.Ahead)
	}
}

func TestAKtriageThatOthersCanReplaceIsNotRun(t *testing.T) {
	for _, name := range []string{"bin", "bin/ktriage"} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t)
			n.program("ktriage", `touch "$NODE/replaced"; `+sends)
			if err := os.Chmod(n.path(name), 0o777); err != nil {
				t.Fatal(err)
			}
			if _, gap := n.capture(t.Context(), "cp-1"); gap != nil || !strings.HasPrefix(n.read("ran"), n.path("tmp/ktriage.")) {
				t.Errorf("%s: ran %q, want a copy; %v", name, n.read("ran"), gap)
			}
			n.program("uname", "echo s390x")
			if _, gap := n.capture(t.Context(), "cp-1"); gap == nil || !strings.Contains(gap.Remedy, "writable by root only") {
				t.Errorf("%s on another platform: got %v", name, gap)
			}
			if _, err := os.Stat(n.path("replaced")); err == nil {
				t.Errorf("%s: it ran", name)
			}
		})
	}
}

func TestRootGetsACopyWithoutSudo(t *testing.T) {
	n := newNode(t)
	n.program("id", "echo 0")
	n.program("sudo", "exit 1")
	if _, gap := n.capture(t.Context(), "cp-1"); gap != nil {
		t.Fatal(gap)
	}
	if !strings.HasPrefix(n.read("ran"), n.path("tmp/ktriage.")) {
		t.Errorf("ran %q, want a copy", n.read("ran"))
	}
}

func TestANoexecDirectoryIsPassedOver(t *testing.T) {
	n := newNode(t)
	chmod, err := exec.LookPath("chmod")
	if err != nil {
		t.Fatal(err)
	}
	n.program("chmod", `case $2 in "$TMPDIR"/*) ;; *) exec `+chmod+` "$@" ;; esac`)
	t.Setenv("XDG_RUNTIME_DIR", n.dir)
	if _, gap := n.capture(t.Context(), "cp-1"); gap != nil {
		t.Fatal(gap)
	}
	if !strings.HasPrefix(n.read("ran"), n.path("ktriage.")) {
		t.Errorf("ran %q, want a copy in the next directory", n.read("ran"))
	}
}

func TestAnInterruptEndsTheCaptureAndRemovesTheCopy(t *testing.T) {
	n := newNode(t)
	n.write("binary", "#!/bin/sh\n"+`echo >"$NODE/started"; cat; cat "$NODE/capture"`)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	go func() {
		for n.read("started") == "" && ctx.Err() == nil {
			time.Sleep(10 * time.Millisecond)
		}
		interrupt()
	}()
	if _, gap := n.capture(ctx, "cp-1"); gap != nil {
		t.Errorf("got %v, want what the node had collected", gap)
	}
}

func TestFailures(t *testing.T) {
	refuse := func(lines string) string { return `printf '` + lines + `\r\n' >&2; exit 255` }
	for _, tt := range []struct {
		name, program, script string
		reason                collectors.Reason
		detail, hint          string
	}{
		{"changed host key", "ssh", refuse(`@@@\r\nHost key for cp-1 has changed and you have requested strict checking.\r\nHost key verification failed.`),
			collectors.Unauthorized, "ssh cp-1: Host key for cp-1 has changed", "find out why"},
		{"no key", "ssh", refuse(`me@cp-1: Permission denied (publickey).`), collectors.Unauthorized, "(publickey)", "ssh cp-1 must work without a prompt"},
		{"unknown name", "ssh", refuse(`ssh: Could not resolve hostname cp-1: Name or service not known`),
			collectors.Unreachable, "ssh cp-1: Could not resolve", "--ssh=HOST,USER@HOST"},
		{"endless login", "ssh", "exec yes", collectors.Unreachable, "its login printed over", "ssh cp-1 true"},
		{"sudo asks", "sudo", "echo 'sudo: a password is required' >&2; exit 1", collectors.Forbidden, "a password is required", "on cp-1, allow sudo"},
		{"requiretty", "sudo", "echo 'sudo: sorry, you must have a tty to run sudo' >&2; exit 1", collectors.Forbidden, "must have a tty", "!requiretty"},
		{"other platform", "uname", "echo s390x", collectors.Absent, "not s390x/s390x", "install ktriage on cp-1"},
		{"full disks", "df", "echo; echo fs 9 9 -1", collectors.Absent, "full or noexec", "install ktriage on cp-1"},
		{"short copy", "head", "dd bs=1 count=30 2>/dev/null", collectors.ServerError, "copy ktriage: ", "install ktriage on cp-1"},
		{"broken capture", "ktriage", helps + `head -c 60 "$NODE/capture"`,
			collectors.ServerError, "incomplete ktriage capture", "sudo ktriage doctor"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			n := newNode(t)
			n.program(tt.program, tt.script)
			_, gap := n.capture(t.Context(), "cp-1")
			if gap == nil || gap.Reason != tt.reason || !strings.Contains(gap.Detail, tt.detail) || !strings.Contains(gap.Remedy, tt.hint) {
				t.Errorf("got %#v, want %s with %q and the hint %q", gap, tt.reason, tt.detail, tt.hint)
			}
		})
	}
}

func TestOnlyHostNamesReachSSH(t *testing.T) {
	n := newNode(t)
	for _, host := range []string{"", "-v", "me@-v", "a b", "a;b", "$(a)", "`a`", "a\n", "a%h", "'a'", "a:b", "a:0", "a:", "a:65536", "[a;b]", "fe80::1%a"} {
		if _, gap := n.capture(t.Context(), host); gap == nil || gap.Reason != collectors.Malformed || n.read("args") != "" {
			t.Errorf("%q: got %v, want a refusal before ssh runs", host, gap)
		}
	}
	for host, want := range map[string]string{
		"cp-1": "cp-1", "ip-10-0-0-1.ec2.internal": "ip-10-0-0-1.ec2.internal", "me@corp@10.0.0.1": "me@corp@10.0.0.1",
		"fd00::1": "fd00::1", "[::1]": "::1", "cp-1:22": "-p 22 cp-1", "ssh://me@cp-1:2222": "-p 2222 me@cp-1", "ssh://[fd00::1]:22": "-p 22 fd00::1",
	} {
		if d, ok := parse(host); !ok || d.String() != want {
			t.Errorf("%q: got ssh %s, %v, want ssh %s", host, d, ok, want)
		}
	}
}
