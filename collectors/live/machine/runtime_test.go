package machine

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

// A runtimeServer is a container runtime of the interface's own, generated code,
// so that what is read and written by hand is held against it.
type runtimeServer struct {
	runtimeapi.UnimplementedRuntimeServiceServer
	list   []*runtimeapi.Container
	status map[string]*runtimeapi.ContainerStatus
	asked  *runtimeapi.ContainerFilter
	broken error
}

func (r *runtimeServer) Version(_ context.Context, in *runtimeapi.VersionRequest) (*runtimeapi.VersionResponse, error) {
	if r.broken != nil {
		return nil, r.broken
	}
	return &runtimeapi.VersionResponse{Version: in.Version, RuntimeName: "containerd", RuntimeVersion: "v2.1.4", RuntimeApiVersion: "v1"}, nil
}

func (r *runtimeServer) ListContainers(_ context.Context, in *runtimeapi.ListContainersRequest) (*runtimeapi.ListContainersResponse, error) {
	r.asked = in.Filter
	return &runtimeapi.ListContainersResponse{Containers: r.list}, nil
}

func (r *runtimeServer) ContainerStatus(_ context.Context, in *runtimeapi.ContainerStatusRequest) (*runtimeapi.ContainerStatusResponse, error) {
	s, ok := r.status[in.ContainerId]
	if !ok {
		return nil, errors.New("no such container")
	}
	return &runtimeapi.ContainerStatusResponse{Status: s}, nil
}

// serve listens at a socket of a root folder.
func serve(t *testing.T, root, path string, r *runtimeServer) {
	t.Helper()
	path = filepath.Join(root, path)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "unix", path)
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer()
	runtimeapi.RegisterRuntimeServiceServer(s, r)
	go s.Serve(l)
	t.Cleanup(s.Stop)
}

func TestContainersOfTheRuntime(t *testing.T) {
	onLinux(t)
	at := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	labels := func(ns, name string) map[string]string {
		return map[string]string{"io.kubernetes.pod.namespace": ns, "io.kubernetes.container.name": name, "io.kubernetes.pod.name": name + "-cp-1"}
	}
	r := &runtimeServer{
		list: []*runtimeapi.Container{
			{Id: "new", Metadata: &runtimeapi.ContainerMetadata{Name: "kube-apiserver", Attempt: 7}, State: runtimeapi.ContainerState_CONTAINER_RUNNING, CreatedAt: at.Add(time.Minute).UnixNano(), Labels: labels("kube-system", "kube-apiserver"), Image: &runtimeapi.ImageSpec{Image: "x"}},
			{Id: "old", Metadata: &runtimeapi.ContainerMetadata{Name: "kube-apiserver", Attempt: 6}, State: runtimeapi.ContainerState_CONTAINER_EXITED, CreatedAt: at.UnixNano(), Labels: labels("kube-system", "kube-apiserver")},
			{Id: "older", State: runtimeapi.ContainerState_CONTAINER_EXITED, CreatedAt: at.Add(-time.Minute).UnixNano(), Labels: labels("kube-system", "kube-apiserver")},
			{Id: "user", State: runtimeapi.ContainerState_CONTAINER_EXITED, CreatedAt: at.UnixNano(), Labels: labels("shop", "etcd")},
			{Id: "dns", State: runtimeapi.ContainerState_CONTAINER_RUNNING, CreatedAt: at.UnixNano(), Labels: labels("kube-system", "coredns")},
			{Id: "gone", Metadata: &runtimeapi.ContainerMetadata{Name: "etcd"}, State: runtimeapi.ContainerState_CONTAINER_CREATED, CreatedAt: at.UnixNano(), Labels: labels("kube-system", "etcd")},
		},
		status: map[string]*runtimeapi.ContainerStatus{
			"new": {Id: "new", State: runtimeapi.ContainerState_CONTAINER_RUNNING, StartedAt: at.Add(time.Minute).UnixNano()},
			"old": {Id: "old", State: runtimeapi.ContainerState_CONTAINER_EXITED, StartedAt: at.UnixNano(), FinishedAt: at.Add(5 * time.Second).UnixNano(), ExitCode: 137, Reason: "OOMKilled", Message: "it took too much", LogPath: "/var/log/pods/x/6.log"},
		},
	}
	root := rootOf(t, "node.txtar")
	serve(t, root, "run/other/runtime.sock", r) // as the kubelet's configuration says
	serve(t, root, "run/containerd/containerd.sock", &runtimeServer{broken: errors.New("not this one")})
	got := answer[host.ContainerRuntime](t, newSource(Config{Root: root}, nil), host.ContainersURL)
	want := host.ContainerRuntime{Socket: "/run/other/runtime.sock", Name: "containerd", Version: "v2.1.4", Containers: []host.Container{
		{Role: host.Etcd, Pod: "etcd-cp-1", ID: "gone", State: host.Created, Created: at},
		{Role: host.APIServer, Pod: "kube-apiserver-cp-1", ID: "new", Attempt: 7, State: host.Running, Created: at.Add(time.Minute), Started: at.Add(time.Minute)},
		{Role: host.APIServer, Pod: "kube-apiserver-cp-1", ID: "old", Attempt: 6, State: host.Exited, Created: at, Started: at, Finished: at.Add(5 * time.Second), Exit: 137, Reason: "OOMKilled", Message: "it took too much", Log: "/var/log/pods/x/6.log"},
	}}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	if r.asked.GetLabelSelector()["io.kubernetes.pod.namespace"] != "kube-system" {
		t.Errorf("it was asked for %v", r.asked)
	}
}

func TestARuntimeThatDoesNotAnswer(t *testing.T) {
	onLinux(t)
	root := rootOf(t, "node.txtar")
	if err := os.Remove(filepath.Join(root, "var/lib/kubelet/config.yaml")); err != nil { // which names another
		t.Fatal(err)
	}
	serve(t, root, "run/crio/crio.sock", &runtimeServer{broken: errors.New("the store is locked")})
	got := answer[host.ContainerRuntime](t, newSource(Config{Root: root}, nil), host.ContainersURL)
	if got.Socket != "/run/crio/crio.sock" || got.Failed != "Version: the store is locked" {
		t.Errorf("%+v", got)
	}

	// One that ended has left its socket behind.
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: filepath.Join(root, "run/other.sock")})
	if err != nil {
		t.Fatal(err)
	}
	l.SetUnlinkOnClose(false)
	l.Close()
	if err := os.MkdirAll(filepath.Join(root, "run/containerd"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(root, "run/other.sock"), filepath.Join(root, "run/containerd/containerd.sock")); err != nil {
		t.Fatal(err)
	}
	got = answer[host.ContainerRuntime](t, newSource(Config{Root: root}, nil), host.ContainersURL)
	if got.Socket != "/run/containerd/containerd.sock" || got.Failed == "" {
		t.Errorf("%+v", got)
	}

	// One that ended well has taken it away; kubeadm has written where it was.
	root = t.TempDir()
	write(t, filepath.Join(root, "var/lib/kubelet/kubeadm-flags.env"), []byte("KUBELET_KUBEADM_ARGS=\"--pod-infra-container-image=x --container-runtime-endpoint=unix:///run/containerd/containerd.sock\"\n"))
	got = answer[host.ContainerRuntime](t, newSource(Config{Root: root}, nil), host.ContainersURL)
	if got.Socket != "/run/containerd/containerd.sock" || got.Failed != "the socket does not exist" {
		t.Errorf("%+v", got)
	}

	var gap *collectors.Gap
	if _, err := newSource(Config{Root: t.TempDir()}, nil).Fetch(t.Context(), collectors.Request{Verb: collectors.Get, URL: host.ContainersURL}); !errors.As(err, &gap) || gap.Reason != collectors.OutOfScope {
		t.Errorf("without a socket: %v", err)
	}
}
