package recovery

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/lab/netns"
)

// Paths on a node.
const (
	manifestDir     = "/etc/kubernetes/manifests"
	etcdManifest    = manifestDir + "/etcd.yaml"
	stoppedManifest = "/etc/kubernetes/ktriage-stopped-etcd.yaml"
	memberDir       = "/var/lib/etcd/member"
	database        = memberDir + "/snap/db"
	backupFile      = "/root/backup.db"
)

const nodeEnv = "PATH=/run/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root TZ=UTC LC_ALL=C"

// A node is a machine with its own network, mount, PID and UTS namespaces.
type node struct {
	t              *testing.T
	name, ip, root string
	pid            int // of its init, as the host sees it
}

func (n *node) boot(space string, programs []string) {
	cmd := exec.Command("bash", append([]string{"testdata/boot.sh", filepath.Dir(n.root), n.name}, programs...)...)
	cmd.Env = strings.Fields(nodeEnv)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS}
	power, err := cmd.StdinPipe()
	must(n.t, err)
	console, err := cmd.StdoutPipe()
	must(n.t, err)
	cmd.Stderr = cmd.Stdout
	must(n.t, netns.Do(space, cmd.Start))
	n.pid = cmd.Process.Pid
	n.t.Cleanup(func() { must(n.t, errors.Join(power.Close(), cmd.Wait())) })
	if line, _ := bufio.NewReader(console).ReadString('\n'); line != "ready\n" {
		n.t.Fatalf("boot %s: %s", n.name, line)
	}
}

type output struct {
	stdout, stderr string
	exit           int
}

// bash pastes a script into a root shell on the node.
func (n *node) bash(script string) output {
	cmd := exec.Command("nsenter", "--target", strconv.Itoa(n.pid), "--mount", "--uts", "--net", "--pid", "--wd", "timeout", "10m", "bash")
	var stdout, stderr strings.Builder
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.Fields(nodeEnv), strings.NewReader(script+"\n"), &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		n.t.Fatal(err)
	}
	return output{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

// do runs commands of the harness, which must succeed.
func (n *node) do(format string, a ...any) {
	n.t.Helper()
	script := fmt.Sprintf(format, a...)
	if out := n.bash("set -eu\n" + script); out.exit != 0 {
		n.t.Fatalf("harness: %s: %s: exit %d\n%s%s", n.name, script, out.exit, out.stdout, out.stderr)
	}
}

// path returns where the host finds a file of the node.
func (n *node) path(file string) string { return filepath.Join(n.root, file) }

func (n *node) write(file string, content []byte) {
	must(n.t, os.MkdirAll(filepath.Dir(n.path(file)), 0o755))
	must(n.t, os.WriteFile(n.path(file), content, 0o600))
}

func (n *node) peerURL() string { return "http://" + n.ip + ":2380" }

func (n *node) stop()  { n.do("systemctl stop kubelet; crictl stop $(crictl ps -q)") }
func (n *node) start() { n.do("systemctl start kubelet") }

func (n *node) kubeletRuns() bool { return n.bash("systemctl is-active kubelet").exit == 0 }

// peerRules adds or deletes the rules that drop the peer traffic that the node sends. What it
// receives still arrives until the sender's TCP window is full.
func (n *node) peerRules(verb string) {
	n.do("for end in sport dport; do ip rule %s ipproto tcp $end 2380 blackhole; done", verb)
}

func (n *node) isolated() bool { return strings.Contains(n.bash("ip rule").stdout, "blackhole") }

// etcdLog returns the last lines of the newest etcd container.
func (n *node) etcdLog() string {
	return n.bash(`tail -n 6 "$(ls -t /var/log/pods/*/etcd/*.log | head -n 1)" | cut -c 1-500`).stdout
}
