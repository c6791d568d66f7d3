package fileedit

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A view has the parts of a node by name: static pods, etcd members elsewhere, API access with each kubeconfig, and
// these.
type view map[string]part

const (
	kubelet = "the kubelet"
	runtime = "the container runtime"
)

func access(kubeconfig string) string { return "API access with " + kubeconfig }

func isAccess(name string) bool { return strings.HasPrefix(name, access("")) }

// A part is something that works or does not.
type part struct {
	seen    bool
	problem string
	process string // changes when it restarts
	unit    string // of a container runtime whose service is edited
	exits   int    // of a systemd service, since its last restart on request
	// isStopped says that systemd will not start the service again by itself.
	isStopped bool

	// Of a static pod's own container:
	pod     *content.Pod
	sandbox string
	running bool
	args    []string
	runs    []cri.Container
	// wasOOMKilled is about its latest run.
	wasOOMKilled bool
}

func (p part) ok() bool { return p.seen && p.problem == "" }

func (p part) hasExited() bool { return len(p.runs) > 0 && p.runs[0].Exited }

func (p part) ran(id string) bool {
	return slices.ContainsFunc(p.runs, func(c cri.Container) bool { return c.ID == id })
}

func (v view) names() []string { return slices.Sorted(maps.Keys(v)) }

func (v view) healthy() []string {
	return slices.DeleteFunc(v.names(), func(name string) bool { return !v[name].ok() })
}

// askWithin is how long one question may take; a part that works needs milliseconds.
const askWithin = 5 * time.Second

// A watchlist says what observe asks, beside the kubelet, the runtime and the other etcd members.
type watchlist struct {
	manifests   []manifest
	pods        map[string]*content.Pod
	kubeconfigs map[string]bool // beside those of the pods
	runtimeUnit string          // set if systemd is asked about the runtime too
}

func (e *Edit) watchlist(d txn.Direction) *watchlist {
	w := &watchlist{pods: map[string]*content.Pod{}, kubeconfigs: map[string]bool{e.node.kubelet: true}}
	w.manifests, _ = e.node.readManifests(e.node.manifests) // an unreadable one shows as a missing pod
	for _, m := range w.manifests {
		if m.pod != nil {
			w.pods[m.pod.Name] = m.pod
		}
	}
	e.kind.watch(d, w)
	return w
}

// observe asks all parts at once.
func (e *Edit) observe(ctx context.Context, d txn.Direction) view {
	n := e.node
	v := view{}
	var wg sync.WaitGroup
	var mu sync.Mutex
	check := func(name string, p part, ask func(*part) error) {
		wg.Go(func() {
			if err := ask(&p); err != nil {
				p.problem = err.Error()
			}
			p.seen = true
			mu.Lock()
			defer mu.Unlock()
			v[name] = p
		})
	}
	w := e.watchlist(d)
	instances, err := n.instances(ctx, slices.Collect(maps.Values(w.pods))...)
	check(runtime, part{unit: w.runtimeUnit}, func(p *part) error {
		if p.unit != "" {
			return cmp.Or(n.probeUnit(ctx, p.unit, p), err)
		}
		return err
	})
	for _, in := range instances {
		if err != nil && len(probes(in.pod)) > 0 { // containers outlive their runtime
			in.running = true
			in.running = in.probe(ctx) == nil
		}
		check(in.pod.Name, in, func(*part) error {
			return n.hanging.ask(ctx, fmt.Sprint(in.pod.Name, " ", in.process, " ", in.running), in.probe)
		})
		if file := in.pod.OnNode(in.pod.Flag("kubeconfig")); file != "" {
			w.kubeconfigs[file] = true
		}
		if in.pod.Role() == host.Etcd && in.running {
			wg.Go(func() {
				members, _ := n.members(ctx, in.pod) // then they count as not healthy
				for _, m := range members {
					if !m.self {
						check(m.label(in.pod), part{}, func(*part) error { return n.memberHealth(ctx, in.pod, m) })
					}
				}
			})
		}
	}
	for file := range w.kubeconfigs {
		check(access(file), part{}, func(*part) error {
			return n.hanging.ask(ctx, access(file), func(ctx context.Context) error {
				_, err := n.askAPI(ctx, file, "/api")
				return err
			})
		})
	}
	check(kubelet, part{}, func(p *part) error { return n.probeKubelet(ctx, p) })
	wg.Wait()
	return v
}

// instances returns what the runtime knows of each pod.
func (n *Node) instances(ctx context.Context, pods ...*content.Pod) ([]part, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*askWithin)
	defer cancel()
	parts := make([]part, len(pods))
	for i, p := range pods {
		parts[i].pod = p
	}
	return parts, n.runtime(func(conn cri.Conn) error {
		sandboxes, err := conn.Pods(ctx)
		for _, s := range sandboxes {
			i := slices.IndexFunc(pods, func(p *content.Pod) bool {
				hasName := s.Name == p.Name+"-"+n.nodeName(sandboxes)
				return s.Static && hasName && s.Namespace == cmp.Or(p.Namespace, "default")
			})
			if i < 0 || parts[i].sandbox != "" {
				continue
			}
			in := &parts[i]
			in.sandbox = s.ID
			isSidecar := func(c cri.Container) bool { return c.Name != in.pod.Container().Name }
			in.runs = slices.DeleteFunc(s.Containers, isSidecar)
			if len(in.runs) > 0 {
				status, _ := conn.Status(ctx, in.runs[0].ID) // it may be gone already
				in.process = in.runs[0].ID
				in.running = in.runs[0].Running
				in.args = status.Args
				in.wasOOMKilled = status.Reason == oomKilled
			}
		}
		return err
	})
}

// sandboxes returns all pods that run on the node.
func (n *Node) sandboxes(ctx context.Context) (all []cri.Sandbox, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*askWithin)
	defer cancel()
	err = n.runtime(func(conn cri.Conn) (err error) {
		all, err = conn.Pods(ctx)
		return err
	})
	return all, err
}

// RuntimeSocket returns the path of the container runtime's socket, or "".
func (n *Node) RuntimeSocket() string { return n.socket }

// SandboxIDs returns the IDs of all sandboxes that the node's container runtime knows.
func (n *Node) SandboxIDs(ctx context.Context) (ids []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*askWithin)
	defer cancel()
	err = n.runtime(func(conn cri.Conn) (err error) {
		ids, err = conn.SandboxIDs(ctx)
		return err
	})
	return ids, err
}

// nodeName returns what the kubelet appends to the names of static pods. A prefix would take etcd-events for etcd.
func (n *Node) nodeName(sandboxes []cri.Sandbox) string {
	sandboxes = slices.DeleteFunc(slices.Clone(sandboxes), func(s cri.Sandbox) bool { return !s.Static })
	name := strings.ToLower(n.kubeletFlag("hostname-override", n.found.Name))
	for _, s := range sandboxes {
		if strings.HasSuffix(s.Name, "-"+name) {
			return name
		}
	}
	for _, s := range sandboxes {
		for _, role := range []host.Role{host.APIServer, host.Controllers, host.Scheduler} {
			if rest, ok := strings.CutPrefix(s.Name, string(role)+"-"); ok {
				return rest
			}
		}
	}
	return name
}

// startedWith reports whether a process has a pod's arguments, as far as they are known. The image may add its
// entrypoint.
func startedWith(args []string, pod *content.Pod) bool {
	want := pod.Args()
	if len(pod.Container().Command) == 0 {
		args = args[max(0, len(args)-len(want)):]
	}
	matches := func(arg, wanted string) bool { return arg == wanted || strings.Contains(wanted, "$") }
	return args == nil || slices.EqualFunc(args, want, matches)
}

// probes returns the HTTP requests of the kubelet's startup, liveness and readiness probes.
func probes(pod *content.Pod) (requests []*http.Request) {
	c := pod.Container()
	for _, p := range []*corev1.Probe{c.LivenessProbe, c.ReadinessProbe, c.StartupProbe} {
		if p == nil || p.HTTPGet == nil || !pod.Spec.HostNetwork {
			continue
		}
		get := p.HTTPGet
		port := p.HTTPGet.Port.String()
		if i := slices.IndexFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == port }); i >= 0 {
			port = fmt.Sprint(c.Ports[i].ContainerPort)
		}
		scheme := strings.ToLower(cmp.Or(string(get.Scheme), "http"))
		address := net.JoinHostPort(cmp.Or(get.Host, "localhost"), port)
		url := scheme + "://" + address + "/" + strings.TrimPrefix(get.Path, "/")
		if r, err := http.NewRequest(http.MethodGet, url, nil); err == nil {
			for _, h := range get.HTTPHeaders {
				r.Header.Add(h.Name, h.Value)
			}
			requests = append(requests, r)
		}
	}
	return requests
}

func (p *part) probe(ctx context.Context) error {
	if !p.running {
		return errors.New("it is not running")
	}
	for _, r := range probes(p.pod) {
		if _, err := send(ctx, direct(nil), r); err != nil {
			return err
		}
	}
	return nil
}

// probeUnit fails only if systemd says that a service has no process.
func (n *Node) probeUnit(ctx context.Context, unit string, p *part) error {
	if n.systemctl == nil {
		return nil
	}
	out, _ := n.systemctl(ctx, "show", "--property=MainPID,NRestarts,ActiveState", unit) // the program's own answer decides then
	properties := []byte(strings.ReplaceAll(out, "=", ": "))
	p.exits, _ = strconv.Atoi(host.Setting(properties, "NRestarts"))
	p.isStopped = host.Setting(properties, "ActiveState") == "inactive"
	process := host.Setting(properties, "MainPID")
	if process == "0" {
		return errors.New("it is not running")
	}
	p.process = process
	return nil
}

func (n *Node) probeKubelet(ctx context.Context, p *part) error {
	if err := n.probeUnit(ctx, kubeletUnit, p); err != nil {
		return err
	}
	config, _ := n.read(n.kubeletConfig) // without it, the defaults hold
	port := n.kubeletFlag("healthz-port", cmp.Or(host.Setting(config, "healthzPort"), "10248"))
	if port == "0" {
		return nil
	}
	address := cmp.Or(host.Setting(config, "healthzBindAddress"), "127.0.0.1")
	_, err := get(ctx, direct(nil), "http://"+net.JoinHostPort(address, port)+"/healthz")
	return err
}

func (n *Node) restConfig(kubeconfig string) (*rest.Config, error) {
	text, err := os.ReadFile(n.resolve(kubeconfig))
	if err != nil {
		return nil, err
	}
	return n.parseKubeconfig(kubeconfig, text)
}

// parseKubeconfig reads a text as the content of a file of the node.
func (n *Node) parseKubeconfig(kubeconfig string, text []byte) (*rest.Config, error) {
	file, err := clientcmd.Load(text)
	if err != nil {
		return nil, err
	}
	for _, ref := range clientcmd.GetConfigFileReferences(file) {
		if *ref != "" && !path.IsAbs(*ref) {
			*ref = path.Join(path.Dir(kubeconfig), *ref)
		}
		if *ref != "" {
			*ref = n.resolve(*ref)
		}
	}
	return clientcmd.NewDefaultClientConfig(*file, &clientcmd.ConfigOverrides{}).ClientConfig()
}

// askAPI reads from the API server with a kubeconfig of the node. /api needs valid credentials and no role.
func (n *Node) askAPI(ctx context.Context, kubeconfig, path string) ([]byte, error) {
	config, err := n.restConfig(kubeconfig)
	if err != nil {
		return nil, err
	}
	tlsConfig, err := rest.TLSConfigFor(config)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{TLSClientConfig: tlsConfig, Proxy: config.Proxy, DisableKeepAlives: true}
	t, err := rest.HTTPWrappersForConfig(config, transport)
	if err != nil {
		return nil, err
	}
	return get(ctx, t, strings.TrimSuffix(config.Host, "/")+path)
}

// otherAPIServer reports whether another endpoint of the kubernetes Service is ready.
func (n *Node) otherAPIServer(ctx context.Context, own *content.Pod) bool {
	var endpoints struct { // a node may read Endpoints, but not EndpointSlices
		Subsets []struct {
			Addresses []struct{ IP string }
			Ports     []struct{ Port int }
		}
	}
	b, _ := n.askAPI(ctx, n.kubelet, "/api/v1/namespaces/default/endpoints/kubernetes")
	_ = json.Unmarshal(b, &endpoints) // the warning says only that none was found
	for _, s := range endpoints.Subsets {
		for _, a := range s.Addresses {
			if len(s.Ports) > 0 && a.IP != own.Flag("advertise-address") && !slices.Contains(n.found.Addresses, a.IP) {
				address := net.JoinHostPort(a.IP, fmt.Sprint(s.Ports[0].Port))
				if _, err := get(ctx, direct(nil), "https://"+address+"/readyz"); err == nil {
					return true
				}
			}
		}
	}
	return false
}

// direct returns a transport that, like the kubelet's probes, takes no proxy and does not verify the server.
func direct(certificates []tls.Certificate) http.RoundTripper {
	config := &tls.Config{InsecureSkipVerify: true, Certificates: certificates}
	return &http.Transport{DisableKeepAlives: true, TLSClientConfig: config}
}

func get(ctx context.Context, t http.RoundTripper, url string) ([]byte, error) {
	r, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	return send(ctx, t, r)
}

// A statusError is a server's own answer, unlike a failure to reach it.
type statusError struct{ error }

func send(ctx context.Context, t http.RoundTripper, r *http.Request) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	resp, err := t.RoundTrip(r.WithContext(ctx))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.URL.Redacted(), err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if resp.StatusCode >= http.StatusBadRequest {
		_, failed, _ := strings.Cut(string(body), "[-]") // the first failed check
		failed, _, _ = strings.Cut(failed, "\n")
		var etcdHealth struct{ Health, Reason string }
		if json.Unmarshal(body, &etcdHealth) == nil && etcdHealth.Health != "" {
			failed = etcdHealth.Reason
		}
		return nil, statusError{fmt.Errorf("%s returns %s%s", r.URL.Redacted(), resp.Status, prefixed(": ", failed))}
	}
	return body, err
}
