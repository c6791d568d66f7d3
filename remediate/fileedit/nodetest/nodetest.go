// Package nodetest runs the static pods of a directory tree as a kubelet and its container runtime would, without processes.
//
// A pod's flags script it: with --crash its container exits (on --first, if it has that too), with --unready its probe fails, with --break=POD that
// pod's probe fails, and with --ignored the kubelet keeps the earlier pod. With --fill, etcd raises NOSPACE for good.
// With --outage=POD, that pod exits when this one starts, and stays in back-off until its container is removed.
// With --lingers, a replaced pod stays, and fails its probe, until its container is stopped.
// The API server follows a few real settings: see serveAPI.
package nodetest

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/ktriage/ktriage/internal/edit/content"
)

// A Node is named cp-1.
type Node struct {
	runtimeapi.UnimplementedRuntimeServiceServer
	Root  string
	Close func()

	web, api *httptest.Server
	mu       sync.Mutex
	serial   int
	pods     map[string]*pod
	members  []bool                       // the health of the other etcd members
	stored   map[string][]json.RawMessage // by the path of their collection
	objects  map[string]string            // of SetObject, by path
	leader   string
	alarm    bool
	isStuck  bool
	stopped  []string // sandboxes
	alterPod func(*corev1.Pod)

	clientPorts []*member
	standings   map[int]Standing
	manifests   map[string]manifest // by their text
}

// A manifest is a parsed file. It has no pod if the file is invalid.
type manifest struct {
	*content.Pod
	canonical string
}

type pod struct {
	*content.Pod
	source, sandbox, container string
	backsOff, isLeaving        bool
}

func (p *pod) has(flag string) bool { return slices.Contains(p.Args(), flag) }

// Start writes a node's files below root, with a healthy pod for each name, and serves it.
func Start(root string, names ...string) (*Node, error) {
	n := &Node{Root: root, pods: map[string]*pod{}, objects: map[string]string{}, stored: map[string][]json.RawMessage{}, leader: "cp-1"}
	if err := n.Write("/run/containerd/config", ""); err != nil {
		return nil, err
	}
	l, err := net.Listen("unix", filepath.Join(root, "run/containerd/containerd.sock"))
	if err != nil {
		return nil, err
	}
	if n.api, err = startTLS(http.HandlerFunc(n.serveAPI)); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	server := grpc.NewServer()
	runtimeapi.RegisterRuntimeServiceServer(server, n)
	go server.Serve(l)
	n.web = httptest.NewServer(n)
	n.Close = func() { server.Stop(); n.web.Close(); n.api.Close(); n.closeClientPorts() }
	n.standings, n.manifests = map[int]Standing{}, map[string]manifest{}
	kubeconfig := "clusters:\n- name: c\n  cluster:\n    insecure-skip-tls-verify: true\n    server: " + n.api.URL +
		"\ncontexts:\n- {name: c, context: {cluster: c, user: u}}\ncurrent-context: c\nusers:\n- {name: u, user: {token: hunter2}}\n"
	for file, text := range map[string]string{
		"/etc/hostname": "cp-1", "/var/lib/etcd/member/wal/0.wal": "",
		"/etc/kubernetes/kubelet.conf": kubeconfig, "/etc/kubernetes/scheduler.conf": kubeconfig,
		"/etc/kubernetes/admin.conf": strings.Replace(kubeconfig, "hunter2", adminToken, 1),
		"/var/lib/kubelet/pods/web-uid/volumes/kubernetes.io~projected/kube-api-access-x/token": podToken,
		"/var/lib/kubelet/config.yaml": fmt.Sprintf("kind: KubeletConfiguration\nhealthzPort: %d\n", n.port()),
		"/var/log/first.log":           "2026-01-02T03:04:05.000000000Z stderr F Error: unknown flag: --first\n",
		"/var/log/crash.log":           "2026-01-02T03:04:05.000000000Z stderr F Error: unknown flag: --crash\n",
	} {
		err = errors.Join(err, n.Write(file, text))
	}
	for _, name := range names {
		err = errors.Join(err, n.Write("/etc/kubernetes/manifests/"+name+".yaml", n.Manifest(name)))
	}
	return n, err
}

func (n *Node) port() int { return n.web.Listener.Addr().(*net.TCPAddr).Port }

// API returns the URL of the API server, which also serves below /right, and fails below /wrong.
func (n *Node) API() string { return n.api.URL }

// CA returns the certificate that verifies the API server, as PEM.
func (n *Node) CA() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: n.api.Certificate().Raw}))
}

// Write writes a file of the node.
func (n *Node) Write(file, text string) error {
	file = filepath.Join(n.Root, file)
	return errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o640))
}

// Manifest returns that of a healthy pod with more flags.
func (n *Node) Manifest(name string, flags ...string) string {
	program := strings.TrimSuffix(name, "-events")
	switch program {
	case "etcd":
		flags = append(flags, "--name=cp-1", "--data-dir=/var/lib/etcd", "--initial-advertise-peer-urls="+n.web.URL,
			"--listen-client-urls="+n.web.URL, "--listen-metrics-urls="+n.web.URL)
	case "kube-apiserver":
		flags = append(flags, "--etcd-servers="+n.web.URL, fmt.Sprint("--secure-port=", n.api.Listener.Addr().(*net.TCPAddr).Port))
	case "kube-scheduler":
		flags = append(flags, "--kubeconfig=/etc/kubernetes/scheduler.conf")
	}
	return fmt.Sprintf(`apiVersion: v1
kind: Pod
metadata: {name: %s, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: %s
    image: example
    command:
    - %s
    readinessProbe: {httpGet: {host: 127.0.0.1, port: %d, path: /pod/%[1]s}}
    volumeMounts: [{name: etc, mountPath: /etc/kubernetes}, {name: data, mountPath: /var/lib/etcd}]
  volumes: [{name: etc, hostPath: {path: /etc/kubernetes}}, {name: data, hostPath: {path: /var/lib/etcd}}]
`, name, program, strings.Join(append([]string{program, "--v=1"}, flags...), "\n    - "), n.port())
}

// SetMembers gives etcd other members, healthy or not.
func (n *Node) SetMembers(healthy ...bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.members = healthy
}

// Crash makes a pod's container exit, and stay in back-off until it is removed.
func (n *Node) Crash(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.pods[name].backsOff = true
}

// SetStuck makes the kubelet keep its pods when their manifests change, as one does that has never reached the API server.
func (n *Node) SetStuck(isStuck bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sync()
	n.isStuck = isStuck
}

// Container returns the ID of a pod's container.
func (n *Node) Container(name string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sync()
	return n.pods[name].container
}

func (n *Node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	kind, name, _ := strings.Cut(r.URL.Path[1:], "/")
	failed := kind == "wrong" || kind == "false"
	for _, p := range n.pods {
		failed = failed || kind == "pod" && (p.has("--break="+name) || p.Name == name && (p.has("--unready") || p.isLeaving))
		failed = failed || (kind == "members" && p.has("--break=members"))
	}
	members := []map[string]any{{"name": "cp-1", "peerURLs": []string{n.web.URL}, "clientURLs": []string{n.clientURL(0)}}}
	for i := range n.members {
		members = append(members, map[string]any{"name": fmt.Sprint("cp-", i+2), "clientURLs": []string{n.clientURL(i + 1)}})
	}
	if kind == "health" && n.alarm {
		http.Error(w, `{"health":"false","reason":"ALARM NOSPACE"}`, http.StatusServiceUnavailable)
	} else if failed {
		http.Error(w, "[-]ping failed", http.StatusInternalServerError)
	} else if kind == "members" {
		json.NewEncoder(w).Encode(members)
	}
}

func (n *Node) id() string { n.serial++; return fmt.Sprint("id", n.serial) }

func (n *Node) sync() {
	files, _ := filepath.Glob(filepath.Join(n.Root, "etc/kubernetes/manifests/[^.]*"))
	wanted := map[string]*pod{}
	for _, file := range files {
		b, _ := os.ReadFile(file)
		m, isParsed := n.manifests[string(b)]
		if !isParsed {
			if p, err := content.ParsePod(b); err == nil {
				m = manifest{p, p.String()}
			}
			n.manifests[string(b)] = m
		}
		if m.Pod != nil {
			wanted[m.Name] = &pod{Pod: m.Pod, source: file + m.canonical}
		}
	}
	for name, p := range wanted {
		old := n.pods[name]
		if old != nil {
			old.isLeaving = old.source != p.source && old.has("--lingers") && old.container != ""
		}
		if old != nil && (old.source == p.source || p.has("--ignored") || n.isStuck || old.isLeaving) {
			p, wanted[name] = old, old
		} else {
			p.sandbox = n.id()
			if other := n.pods[p.Flag("outage")]; other != nil {
				other.backsOff = true
			}
		}
		n.alarm = n.alarm || p.Flag("fill") != ""
		if p.container == "" || p.has("--crash") {
			p.container = n.id()
		}
	}
	n.pods = wanted
}

// ListPodSandbox first brings the pods in line with the files.
func (n *Node) ListPodSandbox(context.Context, *runtimeapi.ListPodSandboxRequest) (*runtimeapi.ListPodSandboxResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sync()
	out := &runtimeapi.ListPodSandboxResponse{Items: []*runtimeapi.PodSandbox{
		{Id: "web", Metadata: &runtimeapi.PodSandboxMetadata{Name: "web", Namespace: "shop", Uid: "web-uid"}},
	}}
	for _, p := range n.pods {
		out.Items = append(out.Items, &runtimeapi.PodSandbox{
			Id: p.sandbox, Metadata: &runtimeapi.PodSandboxMetadata{Name: p.Name + "-cp-1", Namespace: p.Namespace, Uid: p.Name + "-uid"},
			Annotations: map[string]string{"kubernetes.io/config.source": "file"},
		})
	}
	return out, nil
}

// ListContainers implements the runtime service.
func (n *Node) ListContainers(context.Context, *runtimeapi.ListContainersRequest) (*runtimeapi.ListContainersResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	out := new(runtimeapi.ListContainersResponse)
	for _, p := range n.pods {
		c := &runtimeapi.Container{Id: p.container, PodSandboxId: p.sandbox, Metadata: &runtimeapi.ContainerMetadata{Name: p.Container().Name}}
		if c.State = runtimeapi.ContainerState_CONTAINER_RUNNING; p.has("--crash") || p.backsOff {
			c.State = runtimeapi.ContainerState_CONTAINER_EXITED
		}
		out.Containers = append(out.Containers, c)
	}
	return out, nil
}

// ContainerStatus implements the runtime service.
func (n *Node) ContainerStatus(_ context.Context, in *runtimeapi.ContainerStatusRequest) (*runtimeapi.ContainerStatusResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.pods {
		if p.container == in.ContainerId {
			args, err := json.Marshal(p.Args())
			status := new(runtimeapi.ContainerStatus)
			if p.has("--crash") {
				status.ExitCode, status.Reason, status.LogPath = 1, "Error", "/var/log/crash.log"
			}
			if p.backsOff {
				status.LogPath = "/var/log/pods/" + p.Name + "/0.log"
			}
			if p.has("--first") {
				status.LogPath = "/var/log/first.log"
			}
			return &runtimeapi.ContainerStatusResponse{Status: status, Info: map[string]string{"info": `{"runtimeSpec":{"process":{"args":` + string(args) + "}}}"}}, err
		}
	}
	return nil, errors.New("no such container")
}

// ContainerStats gives every container a working set of 300 MiB.
func (n *Node) ContainerStats(context.Context, *runtimeapi.ContainerStatsRequest) (*runtimeapi.ContainerStatsResponse, error) {
	memory := &runtimeapi.MemoryUsage{WorkingSetBytes: &runtimeapi.UInt64Value{Value: 300 << 20}}
	return &runtimeapi.ContainerStatsResponse{Stats: &runtimeapi.ContainerStats{Memory: memory}}, nil
}

// StopContainer implements the runtime service.
func (n *Node) StopContainer(_ context.Context, in *runtimeapi.StopContainerRequest) (*runtimeapi.StopContainerResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.pods {
		if p.container == in.ContainerId {
			p.container = ""
		}
	}
	return new(runtimeapi.StopContainerResponse), nil
}

// StopPodSandbox implements the runtime service. The node lists no replaced sandbox, so it only notes the call.
func (n *Node) StopPodSandbox(_ context.Context, in *runtimeapi.StopPodSandboxRequest) (*runtimeapi.StopPodSandboxResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.stopped = append(n.stopped, in.PodSandboxId)
	return new(runtimeapi.StopPodSandboxResponse), nil
}

// StoppedSandboxes returns the IDs that StopPodSandbox was called with.
func (n *Node) StoppedSandboxes() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stopped
}

// RemoveContainer implements the runtime service.
func (n *Node) RemoveContainer(_ context.Context, in *runtimeapi.RemoveContainerRequest) (*runtimeapi.RemoveContainerResponse, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.pods {
		if p.container == in.ContainerId && p.backsOff {
			p.container, p.backsOff = "", false
			if err := os.RemoveAll(filepath.Join(n.Root, "var/log/pods", p.Name)); err != nil {
				return nil, err
			}
		}
	}
	return new(runtimeapi.RemoveContainerResponse), nil
}
