package machine

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/live/cri"
)

// runtimeSockets are where container runtimes listen, if the kubelet does not
// say which it uses: containerd, CRI-O, Docker's, that of k3s and RKE2.
var runtimeSockets = []string{"/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock", "/run/k3s/containerd/containerd.sock"}

// maxRuns is of how many of the latest runs of a component it is asked how
// they ended.
const maxRuns = 2

// containers asks the container runtime, on its socket only.
func (s *Source) containers(ctx context.Context) (host.ContainerRuntime, *collectors.Gap) {
	var r host.ContainerRuntime
	path, missing := s.socket()
	r.Socket = s.onNode(path)
	switch {
	case path == "":
		return r, collectors.Gapf(collectors.OutOfScope, "no container runtime socket found, such as %s", runtimeSockets[0])
	case missing: // a runtime that ends takes its socket away
		r.Failed = "the socket does not exist"
		return r, nil
	}
	// Dialled once by hand: gRPC does not tell a socket that may not be used
	// from one that nobody listens at.
	c, err := (&net.Dialer{}).DialContext(ctx, "unix", path)
	if errors.Is(err, fs.ErrPermission) {
		m := missed("the container runtime's socket", &fs.PathError{Op: "connect", Path: r.Socket, Err: fs.ErrPermission})
		return r, m.Gap()
	}
	if err != nil {
		r.Failed = err.Error()
		return r, nil
	}
	c.Close()
	conn, err := cri.Open(path)
	if err != nil {
		return r, collectors.Gapf(collectors.Bug, "%v", err)
	}
	defer conn.Close()
	call := func(method string, in []byte, read func([]byte) error) error {
		out, err := conn.Call(ctx, method, in)
		if err != nil {
			return err
		}
		return read(out)
	}
	err = call("Version", host.VersionRequest(), r.ReadVersion)
	if err == nil {
		err = call("ListContainers", host.ListRequest(), r.ReadList)
	}
	if err != nil {
		r.Failed = err.Error()
		return r, nil
	}
	r.Containers = withoutOtherEtcds(s.node(), r.Containers, func(c host.Container) (host.Role, string) { return c.Role, c.Pod })
	var keep []host.Container
	for _, role := range host.Components {
		for _, c := range first(r.Of(role), maxRuns) {
			// One that was taken away meanwhile is left as the list had it.
			_ = call("ContainerStatus", host.StatusRequest(c.ID), c.ReadStatus)
			keep = append(keep, c)
		}
	}
	r.Containers = keep
	return r, nil
}

// Describe returns what runs on a machine, and where this process finds the socket of its container runtime.
func Describe(c Config) (n host.Node, socket string) {
	s := newSource(c, nil)
	socket, _ = s.socket()
	return s.node(), socket
}

// DescribeFiles returns what is public of the files that a machine's components read.
func DescribeFiles(c Config) host.Files { return newSource(c, nil).files() }

func first[T any](all []T, most int) []T { return all[:min(len(all), most)] }

// socket finds that of the container runtime: the one that the kubelet is told to
// use, which may be missing, or else the first of the usual ones that is there.
func (s *Source) socket() (path string, missing bool) {
	there := func(p string) bool {
		st, err := os.Stat(s.at(p))
		return err == nil && st.Mode()&fs.ModeSocket != 0
	}
	if told := s.endpoint(); told != "" {
		return s.at(told), !there(told)
	}
	if i := slices.IndexFunc(runtimeSockets, there); i >= 0 {
		return s.at(runtimeSockets[i]), false
	}
	return "", false
}

// kubeletFiles are where kubeadm writes what the kubelet is to use, the first
// that says so.
var kubeletFiles = []string{"/var/lib/kubelet/instance-config.yaml", "/var/lib/kubelet/config.yaml", "/var/lib/kubelet/kubeadm-flags.env"}

// endpoint is the socket that the kubelet is told to use; empty if nobody says.
func (s *Source) endpoint() string { return s.endpointOf(s.node()) }

// endpointOf is endpoint for a node that is still being read.
func (s *Source) endpointOf(n host.Node) string {
	files := kubeletFiles
	for _, p := range n.Of(host.Kubelet) {
		if v, ok := p.Flag("container-runtime-endpoint"); ok {
			return strings.TrimPrefix(v, "unix://")
		}
		if config, ok := p.Flag("config"); ok {
			files = append([]string{config}, files...)
		}
	}
	for _, f := range files {
		b, err := readSome(s.at(f), smallFile)
		if err != nil {
			continue
		}
		v := host.Setting(b, "containerRuntimeEndpoint")
		if _, after, ok := strings.Cut(string(b), "--container-runtime-endpoint="); ok && v == "" {
			v, _, _ = strings.Cut(strings.TrimSpace(after), " ")
			v = strings.Trim(v, "\"'\n")
		}
		if v = strings.TrimPrefix(v, "unix://"); strings.HasPrefix(v, "/") {
			return v
		}
	}
	return ""
}
