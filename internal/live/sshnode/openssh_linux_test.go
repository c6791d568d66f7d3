package sshnode

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/dev/testport"
	"github.com/ktriage/ktriage/internal/dev/tier"
)

// noSuchName has a label that is too long for DNS, so it fails to resolve without a query.
var noSuchName = strings.Repeat("n", 64)

// A site is a node behind real OpenSSH servers. Keys and configuration are in the node's directory.
type site struct {
	node
	sockets string
}

func newSite(t *testing.T) site {
	tier.Need(t, tier.SSH)
	sockets, err := os.MkdirTemp("", "mux") // the path of a socket has at most 107 bytes
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(sockets) })
	s := site{newNode(t), sockets}
	os.Remove(s.path("bin/ssh"))
	for _, key := range []string{"host", "user"} {
		s.must(exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", s.path(key)))
	}
	s.write("known_hosts", "* "+s.read("host.pub"))
	s.write("banner", "Idle sessions are timed out.\nNote: Permission denied (by law) to others.\n")
	was := options
	options = append(slices.Clone(options), "-F", s.path("config"))
	t.Cleanup(func() { options = was })
	return s
}

func (s site) must(cmd *exec.Cmd) {
	s.Helper()
	if out, err := cmd.CombinedOutput(); err != nil {
		s.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

// configure writes the client's configuration.
func (s site) configure(format string, args ...any) {
	s.write("config", fmt.Sprintf(format, args...)+fmt.Sprintf(`
Host *
User ops
IdentityFile %s
IdentitiesOnly yes
IdentityAgent none
UserKnownHostsFile %s
GlobalKnownHostsFile none
UpdateHostKeys no
ControlPath %s/%%h-%%p
`, s.path("user"), s.path("known_hosts"), s.sockets))
}

func (s site) freePort() string {
	addr, err := testport.Addr()
	if err != nil {
		s.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(addr)
	return port
}

// sshd starts a server with a Banner, and returns its port. It runs unprivileged, in namespaces with an /etc/passwd of
// its own, whose only user has the shell. The settings take precedence.
func (s site) sshd(shell string, settings ...string) string {
	s.Helper()
	sshd, err := exec.LookPath("sshd")
	if err != nil {
		sshd, err = exec.LookPath("/usr/sbin/sshd")
	}
	if err != nil {
		s.Fatalf("OpenSSH's sshd is not in PATH or /usr/sbin: %v", err)
	}
	port := s.freePort()
	s.write(port+".passwd", fmt.Sprintf("ops:x:1000:1000::%s:%s\n", s.dir, shell))
	s.write(port+".conf", strings.Join(append(settings,
		"ListenAddress 127.0.0.1:"+port, "HostKey "+s.path("host"), "AuthorizedKeysFile "+s.path("user.pub"), "Banner "+s.path("banner"),
		"PidFile none", "StrictModes no", "PasswordAuthentication no", "KbdInteractiveAuthentication no",
		fmt.Sprintf("SetEnv NODE=%s TMPDIR=%s PATH=%s:/usr/bin:/bin\n", s.dir, s.path("tmp"), s.path("bin"))), "\n"))
	cmd := exec.Command("unshare", "--map-user=1000", "--map-group=1000", "--keep-caps", "--mount",
		"sh", "-c", `mount --bind "$1.passwd" /etc/passwd && exec "$0" -D -e -f "$1.conf"`, sshd, s.path(port))
	log, err := os.Create(s.path(port + ".log"))
	if err != nil {
		s.Fatal(err)
	}
	defer log.Close()
	cmd.Stderr, cmd.SysProcAttr = log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		s.Fatal(err)
	}
	s.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if s.Failed() {
			s.Logf("sshd on port %s:\n%s", port, s.read(port+".log"))
		}
	})
	s.until("sshd to listen", func() bool { return strings.Contains(s.read(port+".log"), "Server listening") })
	return port
}

// behindJumpHost configures a jump host for every host, as the way says, and returns the node's port.
func (s site) behindJumpHost(way string, jumpSettings ...string) string {
	port := s.sshd("/bin/sh", "MaxStartups 100")
	s.configure("Host jump outer\nHostName 127.0.0.1\nPort %s\nHost cp-*\nHostName 127.0.0.1\nHost * !jump !outer\nPort %s\n%s",
		s.sshd("/usr/sbin/nologin", jumpSettings...), port, way)
	return port
}

// operator opens a session as a person would, and returns a test of whether it still works.
func (s site) operator(host string) (works func() bool) {
	s.Helper()
	cmd := exec.Command("ssh", "-F", s.path("config"), host, "cat")
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		s.Fatal(err)
	}
	s.Cleanup(func() {
		in.Close()
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	lines := bufio.NewReader(out)
	works = func() bool {
		fmt.Fprintln(in, "ping")
		got, _ := lines.ReadString('\n')
		return got == "ping\n"
	}
	if !works() {
		s.Fatal("the operator cannot log in")
	}
	return works
}

func TestOpenSSHCaptures(t *testing.T) {
	s := newSite(t)
	port := s.sshd("/bin/sh")
	s.configure("")
	for _, host := range []string{"127.0.0.1:" + port, "ssh://ops@127.0.0.1:" + port, "[::ffff:127.0.0.1]:" + port, "ssh://[::ffff:127.0.0.1]:" + port} {
		if got, gap := s.capture(t.Context(), host); gap != nil || got.Meta.Tool != "node" {
			t.Errorf("%s: got %v, %v", host, got, gap)
		}
	}
}

func TestOpenSSHSessionsOfTheOperatorSurvive(t *testing.T) {
	for _, way := range []string{"ProxyJump none", "ProxyJump jump", "ProxyJump outer,jump", "ProxyCommand ssh -F $NODE/config -W %h:%p jump"} {
		t.Run(strings.Join(strings.Fields(way)[:2], " "), func(t *testing.T) {
			s := newSite(t)
			s.behindJumpHost(way + "\nHost *\nControlMaster auto\nControlPath " + s.sockets + "/%n")
			s.write("binary", "#!/bin/sh\ncat")
			var works func() bool
			exit, gap := s.client("capture").Run(t.Context(), "cp-1", func(io.WriteCloser, io.Reader) error {
				if masters, _ := filepath.Glob(s.sockets + "/*"); len(masters) > 0 {
					t.Errorf("ktriage's ssh became the master of %s", masters)
				}
				works = s.operator("cp-1")
				return nil
			})
			if gap != nil || exit != (Exit{}) || !works() {
				t.Fatalf("got %+v, %v, and the operator's session must still work", exit, gap)
			}

			s.write("user.pub", "") // as if a login took a second factor
			if _, gap := s.client("capture").Run(t.Context(), "cp-1", silent); gap != nil || !works() {
				t.Errorf("through the operator's master: %v", gap)
			}
		})
	}
}

// Each of the sessions waits until all have started, so a limit on whole sessions would fail.
func TestOpenSSHTwentyNodesBehindOneJumpHost(t *testing.T) {
	s := newSite(t)
	s.behindJumpHost("ProxyJump jump\nHost *\nControlMaster auto", "MaxStartups 10")
	c := s.client("capture")
	c.Logins = NewGate()
	var started, ended sync.WaitGroup
	started.Add(20)
	for i := range 20 {
		ended.Go(func() {
			arrive := sync.OnceFunc(started.Done)
			defer arrive()
			_, gap := c.Run(t.Context(), fmt.Sprint("cp-", i), func(io.WriteCloser, io.Reader) error {
				arrive()
				started.Wait()
				return nil
			})
			if gap != nil {
				t.Error(gap)
			}
		})
	}
	ended.Wait()
	logs, _ := filepath.Glob(s.path("*.log"))
	for _, log := range logs {
		if strings.Contains(strings.ToLower(s.read(filepath.Base(log))), "maxstartups") {
			t.Error("sshd dropped logins")
		}
	}
}

func TestOpenSSHADroppedLoginIsRepeated(t *testing.T) {
	s := newSite(t)
	port := s.sshd("/bin/sh", "MaxStartups 1")
	s.configure("")
	busy, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	got := make(chan *collectors.Gap, 1)
	go func() {
		_, gap := s.capture(t.Context(), "127.0.0.1:"+port)
		got <- gap
	}()
	s.until("a dropped login", func() bool { return strings.Contains(s.read(port+".log"), "drop connection") })
	busy.Close()
	if gap := <-got; gap != nil {
		t.Error(gap)
	}
}

func TestOpenSSHTheAddressWorksWhereTheJumpHostCannotResolveTheName(t *testing.T) {
	for _, tt := range []struct{ name, settings, master, want string }{
		{"plain", "", "", "jump host: channel 0: open failed: connect failed: "},
		{"quiet and persistent", "ControlMaster auto\nControlPersist 1\nLogLevel QUIET", "", "jump host: channel 0: open failed: connect failed: "},
		{"open master", "ControlMaster auto", "cp-1", "jump host: Stdio forwarding request failed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newSite(t)
			s.behindJumpHost("ProxyJump jump\nHost *\nControlPath " + s.sockets + "/%C\n" + tt.settings)
			if tt.master != "" {
				s.operator(tt.master)
			}
			if _, gap := s.capture(t.Context(), noSuchName); !TryAddress(gap) || !strings.Contains(gap.Detail, tt.want) {
				t.Errorf("got %#v, want %q and a try of the address", gap, tt.want)
			}
			if _, gap := s.capture(t.Context(), "127.0.0.1"); gap != nil {
				t.Error(gap)
			}
		})
	}
}

func TestOpenSSHRefusals(t *testing.T) {
	direct := func(shell string, settings ...string) func(site) {
		return func(s site) { s.configure("HostName 127.0.0.1\nPort %s", s.sshd(shell, settings...)) }
	}
	for _, tt := range []struct {
		name         string
		setUp        func(site)
		reason       collectors.Reason
		detail, hint string
	}{
		{"nologin", direct("/usr/sbin/nologin"), collectors.Forbidden, "no shell: This account is currently not available.", "--ssh=USER@HOST"},
		{"a silent shell", direct("/bin/false"), collectors.Forbidden, "no shell: exit code 1", "--ssh=USER@HOST"},
		{"a cloud image's root key", func(s site) {
			s.write("user.pub", `command="echo 'Please login as the user \"ubuntu\" rather than the user \"root\".';echo;exit 142" `+s.read("user.pub"))
			direct("/bin/sh")(s)
		}, collectors.Forbidden, `Please login as the user "ubuntu"`, "--ssh=USER@HOST"},
		{"no key", direct("/bin/sh", "AuthorizedKeysFile none"), collectors.Unauthorized, "Permission denied (publickey)", "ssh-add"},
		{"an unknown host key", func(s site) {
			s.write("known_hosts", "")
			direct("/bin/sh")(s)
		}, collectors.Unauthorized, "Host key verification failed", "accept the host key: ssh cp-1"},
		{"a changed host key", func(s site) {
			s.write("known_hosts", "* "+s.read("user.pub"))
			direct("/bin/sh")(s)
		}, collectors.Unauthorized, "has changed", "find out why"},
		{"no sshd", func(s site) { s.configure("HostName 127.0.0.1\nPort %s", s.freePort()) }, collectors.Unreachable, "Connection refused", "sshd runs on cp-1"},
		{"no sshd behind a jump host", func(s site) {
			s.behindJumpHost("ProxyJump jump")
			s.write("config", "Host cp-1\nPort "+s.freePort()+"\n"+s.read("config"))
		}, collectors.Unreachable, "jump host: channel 0: open failed: connect failed: Connection refused", "reach cp-1"},
		{"no forwarding", func(s site) { s.behindJumpHost("ProxyJump jump", "AllowTcpForwarding no") },
			collectors.Unreachable, "administratively prohibited", "jump host"},
		{"no key for the jump host", func(s site) { s.behindJumpHost("ProxyJump jump", "AuthorizedKeysFile none") },
			collectors.Unauthorized, "jump host: ops@127.0.0.1: Permission denied (publickey)", "check the jump host"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newSite(t)
			tt.setUp(s)
			_, gap := s.capture(t.Context(), "cp-1")
			if gap == nil || gap.Reason != tt.reason || !strings.Contains(gap.Detail, tt.detail) || !strings.Contains(gap.Remedy, tt.hint) {
				t.Errorf("got %#v, want %s with %q and the hint %q", gap, tt.reason, tt.detail, tt.hint)
			}
		})
	}
}

func TestOpenSSHARollbackEndsWhateverHappensToTheSession(t *testing.T) {
	// The node's sshd is the parent of the shell that reads remote.sh.
	signal := func(s site, sig syscall.Signal) {
		var pid int
		if _, err := fmt.Sscan(s.read("sshd"), &pid); err != nil || syscall.Kill(pid, sig) != nil {
			s.Fatalf("cannot signal the session's sshd %q", s.read("sshd"))
		}
	}
	for _, tt := range []struct {
		name  string
		event func(site, context.CancelFunc)
		lost  bool
	}{
		{"an interrupt", func(_ site, interrupt context.CancelFunc) { interrupt() }, false},
		{"a closed connection", func(s site, _ context.CancelFunc) { signal(s, syscall.SIGKILL) }, true},
		{"a silent connection", func(s site, _ context.CancelFunc) { signal(s, syscall.SIGSTOP) }, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newSite(t)
			s.configure("HostName 127.0.0.1\nPort %s", s.sshd("/bin/sh", `ForceCommand echo $PPID >"$NODE/sshd"; exec sh`))
			if tt.lost {
				options[slices.Index(options, "ServerAliveInterval=10")] = "ServerAliveInterval=1"
			}
			s.write("binary", "#!/bin/sh\n"+`cat; seq 99999 && seq 99999 >&2 && echo done >"$NODE/rollback"; exit 5`)
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			exit, gap := s.client("fix manifest").Run(ctx, "cp-1", func(_ io.WriteCloser, out io.Reader) error {
				tt.event(s, interrupt)
				_, err := io.Copy(io.Discard, out)
				return err
			})
			if tt.lost && (gap == nil || !strings.Contains(gap.Detail, "the connection was lost")) || !tt.lost && (gap != nil || exit.Code != 5) {
				t.Errorf("got exit code %d and %v", exit.Code, gap)
			}
			if tt.name == "a silent connection" {
				signal(s, syscall.SIGCONT)
			}
			s.until("the rollback, and the removal of the copy", func() bool {
				left, _ := os.ReadDir(s.path("tmp"))
				return s.read("rollback") != "" && len(left) == 0
			})
		})
	}
}
