package sshnode

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/command"
)

// hopOptions are for every connection, including those to jump hosts.
var hopOptions = []string{
	"-o", "BatchMode=yes", "-o", "ConnectTimeout=10",
	// An existing master is used. A new one would cut off every session that joined it when this one ends.
	"-o", "ControlMaster=no",
	"-o", "ControlPersist=no", // with it, ssh discards the messages of a jump host's ssh
	"-o", "LogLevel=INFO", // at which ssh says why a connection ended
}

// options make a session fit for a program. They leave authentication, jump hosts and host key checks to the user's
// configuration. The cluster chooses the hosts, so none gets the user's agent or display.
var options = []string{
	"-T", "-a", "-x", "-o", "RemoteCommand=none", "-o", "ClearAllForwardings=yes",
	"-o", "ServerAliveInterval=10", "-o", "ServerAliveCountMax=6", // a node that is short of memory can stall for tens of seconds
}

// shell returns the command that starts sh on a host. Call loggedIn when it has, or has failed to.
func shell(ctx context.Context, d destination) (cmd *exec.Cmd, loggedIn func()) {
	cmd = exec.CommandContext(ctx, "ssh", slices.Concat(hopOptions, options, d.flags(), []string{"--", d.login, "sh"})...)
	cmd.Env = append(cmd.Environ(), "SSH_ASKPASS_REQUIRE=never")
	cmd.SysProcAttr = detached()
	cmd.WaitDelay = time.Second // a ControlMaster or ProxyCommand may keep the pipes open
	dir, ok := hopWrapper(cmd.Path)
	if !ok {
		return cmd, func() {}
	}
	cmd.Env = append(cmd.Env, "PATH="+dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	return cmd, func() { os.RemoveAll(dir) }
}

// hopWrapper returns a private directory with an "ssh" that adds hopOptions. ssh passes no -o option to the ssh that
// it starts for ProxyJump or ProxyCommand, but finds that in PATH, under the name that it was called by itself. Hence
// "exec -a", for a chain of jump hosts. If the user's ssh is a script, it might find the wrapper in turn and loop.
func hopWrapper(ssh string) (dir string, ok bool) {
	bash, err := exec.LookPath("bash")
	if err != nil || isScript(ssh) {
		return "", false
	}
	if dir, err = os.MkdirTemp("", "ktriage-ssh"); err != nil {
		return "", false
	}
	text := fmt.Sprintf("#!%s\nexec -a ssh %s %s \"$@\"\n", bash, command.Quote(ssh), strings.Join(hopOptions, " "))
	syscall.ForkLock.RLock() // a process that is forked while the file is open would make it fail with ETXTBSY
	defer syscall.ForkLock.RUnlock()
	if os.WriteFile(filepath.Join(dir, "ssh"), []byte(text), 0o700) != nil {
		os.RemoveAll(dir)
		return "", false
	}
	return dir, true
}

func isScript(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	start, _ := bufio.NewReader(f).Peek(2)
	return string(start) == "#!"
}
