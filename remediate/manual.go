package remediate

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// An etcdctl writes the commands with which an operator can do a step by hand.
type etcdctl struct {
	exec    string   // runs a program in etcd's container; empty to run it here
	flags   []string // endpoint and TLS
	dataDir string   // a directory that the container shares with its node
	where   string   // a shell comment, if the command is for another machine
}

const kubeadmPKI = "/etc/kubernetes/pki/etcd/"

// etcdctl addresses one member as this run does. kubeadm installs no etcdctl
// on its nodes, so there the command runs in etcd's container.
func (p *planner) etcdctl(member string) etcdctl {
	m, _ := p.State.Member(member)
	access, _ := etcd.HowReached.One(p.snap)
	endpoint := "https://" + m.Client
	if len(access.Endpoints) > 0 && strings.HasPrefix(access.Endpoints[0], "http://") {
		endpoint = "http://" + m.Client
	}
	if pod, ok := p.podOf(member); ok && access.Origin != etcd.Named && access.User == "" {
		if wrapper, flags, ok := etcd.PodEtcdctl(pod, endpoint); ok {
			exec := []string{"kubectl", "-n", command.Quote(pod.Namespace), "exec", command.Quote(pod.Pod), "--"}
			return etcdctl{
				exec:    strings.Join(append(exec, wrapper...), " ") + " ",
				flags:   flags,
				dataDir: pod.Flag("data-dir", "/var/lib/etcd"),
			}
		}
	}
	c := etcdctl{flags: append([]string{"--endpoints=" + endpoint}, access.Etcdctl...)}
	mounted := slices.ContainsFunc(c.flags, func(f string) bool { return strings.HasPrefix(f, "--key="+kubeadmPKI) })
	if (access.Origin == etcd.FromNode || p.Recipe == edit.ReplaceMember) && mounted && access.User == "" {
		c.exec, c.dataDir = "crictl exec $(crictl ps -q "+distro.Containers(distro.System, "etcd")+") ", etcd.DataDir(p.snap, target(member)).Hint()
		if p.Recipe == edit.ReplaceMember { // the local container is the dead one
			c.where = "   # on the node of " + member
		}
	}
	return c
}

// stopContainer returns the command that stops a component's container on its node.
func (p *planner) stopContainer(role cluster.Role) string {
	namespace := distro.System
	if pods, _ := cluster.InRole(p.snap, role); len(pods) > 0 {
		namespace = command.Quote(pods[0].Namespace)
	}
	return "crictl stop $(crictl ps -q " + distro.Containers(namespace, string(role)) + ")"
}

// podOf returns the pod of a member.
func (p *planner) podOf(member string) (cluster.Instance, bool) {
	members, _ := etcd.Members.One(p.snap)
	pods, _ := cluster.Instances.One(p.snap)
	for _, m := range members.Members {
		for _, pod := range pods {
			if m.Name == member && m.Pod == pod.Namespace+"/"+pod.Pod {
				return pod, true
			}
		}
	}
	return cluster.Instance{}, false
}

// longTimeout replaces etcdctl's 5s, after which it gives up while the member continues.
const longTimeout = "--command-timeout=600s"

func (c etcdctl) command(args ...string) string {
	line := c.exec + "etcdctl"
	for _, arg := range slices.Concat(args, c.flags) {
		line += " " + command.Quote(arg)
	}
	return line + c.where
}

// nodeFile is where a snapshot goes that is saved inside the container.
func (c etcdctl) nodeFile(file string) string { return path.Join(c.dataDir, filepath.Base(file)) }

func (c etcdctl) snapshot(file string) string {
	if c.exec == "" {
		return c.command("snapshot", "save", file, longTimeout)
	}
	return c.command("snapshot", "save", c.nodeFile(file), longTimeout) + "   # the file stays on the node"
}
