package nodetest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// AuditPolicy is the file that the API server of a control plane reads.
const AuditPolicy = "/etc/kubernetes/audit.yaml"

// StartControlPlane is Start for a node that ktriage doctor finds healthy. Every port that doctor connects to is one of the node's own.
func StartControlPlane(root string) (*Node, error) {
	n, err := Start(root, "etcd")
	if err != nil {
		return nil, err
	}
	port := fmt.Sprint("--secure-port=", n.api.Listener.Addr().(*net.TCPAddr).Port)
	for name, flag := range map[string]string{
		"kube-apiserver": "--audit-policy-file=" + AuditPolicy, "kube-controller-manager": port, "kube-scheduler": port,
	} {
		err = errors.Join(err, n.Write("/etc/kubernetes/manifests/"+name+".yaml", n.Manifest(name, flag)))
	}
	err = errors.Join(err, n.Write(AuditPolicy, "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n"))
	return n, errors.Join(err, n.WriteProcesses())
}

// WriteProcesses fills the node's /proc with the kubelet and the pods that can run, as if they had just started.
func (n *Node) WriteProcesses() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sync()
	commands := [][]string{{"containerd"}, {"kubelet", "--config=/var/lib/kubelet/config.yaml", fmt.Sprint("--healthz-port=", n.port())}}
	for _, name := range slices.Sorted(maps.Keys(n.pods)) {
		if p := n.pods[name]; !p.has("--crash") {
			commands = append(commands, p.Args())
		}
	}
	const uptime, tick = 24 * time.Hour, 10 * time.Millisecond
	err := errors.Join(os.RemoveAll(filepath.Join(n.Root, "proc")), n.Write("/proc/stat", fmt.Sprintln("btime", time.Now().Add(-uptime).Unix())))
	for i, args := range commands {
		pid := 100 + i
		stat := fmt.Sprintf("%d (%s) S %s%d\n", pid, args[0], strings.Repeat("0 ", 18), uptime/tick)
		dir := fmt.Sprint("/proc/", pid)
		err = errors.Join(err, n.Write(dir+"/stat", stat), n.Write(dir+"/cmdline", strings.Join(args, "\x00")))
	}
	return err
}

// Version implements the runtime service.
func (*Node) Version(context.Context, *runtimeapi.VersionRequest) (*runtimeapi.VersionResponse, error) {
	return &runtimeapi.VersionResponse{RuntimeName: "containerd", RuntimeVersion: "v2.1.0", RuntimeApiVersion: "v1"}, nil
}

// Status implements the runtime service.
func (*Node) Status(context.Context, *runtimeapi.StatusRequest) (*runtimeapi.StatusResponse, error) {
	conditions := []*runtimeapi.RuntimeCondition{{Type: runtimeapi.RuntimeReady, Status: true}, {Type: runtimeapi.NetworkReady, Status: true}}
	return &runtimeapi.StatusResponse{Status: &runtimeapi.RuntimeStatus{Conditions: conditions}}, nil
}
