package generate

import (
	"archive/tar"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const (
	manifestDir   = "/etc/kubernetes/manifests"
	cniDir        = "/etc/cni/net.d"
	runtimeConfig = "/etc/containerd/config.toml"
	adminConfig   = "/root/.kube/config"
	// superAdminConfig is kubeadm's. Without kubeadm, the administrator is in system:masters.
	superAdminConfig = "/etc/kubernetes/super-admin.conf"
	// firstEphemeralPort starts the range from which containerd takes a new port on each start.
	firstEphemeralPort = 32768
)

// An Inventory is how a healthy cluster is set up.
type Inventory struct {
	Nodes []Node
	// NodeMemory is each node's capacity in bytes.
	NodeMemory int64
	// Roles and Bindings include those of namespaces, which have the same fields.
	Roles    []rbacv1.ClusterRole
	Bindings []rbacv1.ClusterRoleBinding
	// These are the objects in kube-system.
	Deployments     []appsv1.Deployment
	DaemonSets      []appsv1.DaemonSet
	Services        []corev1.Service
	ConfigMaps      []corev1.ConfigMap
	ServiceAccounts []corev1.ServiceAccount
	// Resources has each resource and subresource once, with the group that serves it.
	Resources []metav1.APIResource
}

// A Node is how one control-plane node is set up.
type Node struct {
	Name, IP string
	Files    map[string]NodeFile
	Pods     []StaticPod
	// Services are in the order in which they start.
	Services []Service
	// Listeners maps TCP ports to programs.
	Listeners map[int]string
}

// A StaticPod is a manifest.
type StaticPod struct {
	Path string
	Pod  *corev1.Pod
}

func (p StaticPod) program() string { return p.Pod.Spec.Containers[0].Name }

// A Service is a program that systemd runs.
type Service struct {
	Name string
	// Args are those of the running process, and Files the unit's own, its drop-ins and its environment files.
	Args, Files []string
}

// service returns the zero value for a program that is not one.
func (n Node) service(name string) Service {
	if i := slices.IndexFunc(n.Services, func(s Service) bool { return s.Name == name }); i >= 0 {
		return n.Services[i]
	}
	return Service{}
}

func flagValue(args []string, name string) string {
	for _, arg := range args {
		if value, ok := strings.CutPrefix(arg, name+"="); ok {
			return value
		}
	}
	return ""
}

func (n Node) kubeletConfig() string { return flagValue(n.service(kubelet).Args, "--config") }

func readNode(ctx context.Context, m kubeadm.Machine, layout kubeadm.Layout) (Node, error) {
	n := Node{Name: m.Name, IP: m.IP}
	paths := []string{"/etc/kubernetes", "/etc/etcd", "/var/lib/kubernetes", "/var/lib/kube-proxy", "/var/lib/kubelet/kube*", cniDir, runtimeConfig, adminConfig, k0sConfig}
	for _, name := range layout.Services() {
		unit, err := m.Output(ctx, "systemctl show --value -p FragmentPath -p DropInPaths -p EnvironmentFiles "+name)
		if err != nil {
			return n, err
		}
		files := slices.DeleteFunc(strings.Fields(unit), func(s string) bool { return !path.IsAbs(s) })
		n.Services, paths = append(n.Services, Service{Name: name, Files: files}), append(paths, files...)
	}
	processes, noProcesses := m.Output(ctx, "ps -ewwo pid=,args=")
	sockets, noSockets := m.Output(ctx, "ss -Hltnp")
	if err := errors.Join(noProcesses, noSockets); err != nil {
		return n, err
	}
	n.setProcesses(processes, sockets)
	paths = append(paths, n.kubeletConfig())
	var err error
	if n.Files, err = readFiles(ctx, m, paths); err != nil {
		return n, err
	}
	return n, n.parseManifests()
}

// readFiles reads the regular files at and below the paths, which may be shell patterns and need not exist.
func readFiles(ctx context.Context, m kubeadm.Machine, paths []string) (map[string]NodeFile, error) {
	archive, err := m.Command(ctx, "sh", "-c", "tar --create --absolute-names --hard-dereference --ignore-failed-read "+strings.Join(paths, " ")).Output()
	if err != nil {
		return nil, fmt.Errorf("read %s on %s: %w", paths, m.Name, err)
	}
	all := map[string]NodeFile{}
	for files := tar.NewReader(strings.NewReader(string(archive))); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return nil, err
		}
		content, err := io.ReadAll(files)
		if err != nil {
			return nil, err
		}
		if header.Typeflag == tar.TypeReg {
			all[header.Name] = NodeFile{string(content), fs.FileMode(header.Mode).Perm(), header.Uid, header.Gid, header.ModTime}
		}
	}
}

var listener = regexp.MustCompile(`(?m)^LISTEN +\d+ +\d+ +\S+:(\d+) .*?pid=(\d+)`)

// setProcesses reads the output of ps and ss.
func (n *Node) setProcesses(processes, sockets string) {
	programs := map[string]string{}
	for line := range strings.Lines(processes) {
		if words := strings.Fields(line); len(words) > 1 {
			programs[words[0]] = path.Base(words[1])
			if i := slices.IndexFunc(n.Services, func(s Service) bool { return s.Name == programs[words[0]] }); i >= 0 {
				n.Services[i].Args = words[2:]
			}
		}
	}
	n.Listeners = map[int]string{}
	for _, match := range listener.FindAllStringSubmatch(sockets, -1) {
		port, _ := strconv.Atoi(match[1])
		if program := programs[match[2]]; port < firstEphemeralPort && !strings.HasPrefix(program, "sshd") {
			n.Listeners[port] = program
		}
	}
}

func (n *Node) parseManifests() error {
	for _, file := range slices.Sorted(maps.Keys(n.Files)) {
		if path.Dir(file) != manifestDir || strings.HasPrefix(path.Base(file), ".") {
			continue
		}
		pod := new(corev1.Pod)
		if err := yaml.Unmarshal([]byte(n.Files[file].Content), pod); err != nil {
			return fmt.Errorf("read %s on %s: %w", file, n.Name, err)
		}
		if len(pod.Spec.Containers) != 1 {
			return fmt.Errorf("%s on %s has %d containers, and kubeadm's has one", file, n.Name, len(pod.Spec.Containers))
		}
		n.Pods = append(n.Pods, StaticPod{file, pod})
	}
	return nil
}

func (inv *Inventory) readObjects(ctx context.Context, client *kubernetes.Clientset) error {
	const rbac, apps, core = "/apis/rbac.authorization.k8s.io/v1/", "/apis/apps/v1/namespaces/kube-system/", "/api/v1/namespaces/kube-system/"
	err := errors.Join(
		list(ctx, client, &inv.Roles, rbac+"clusterroles", rbac+"roles"),
		list(ctx, client, &inv.Bindings, rbac+"clusterrolebindings", rbac+"rolebindings"),
		list(ctx, client, &inv.Deployments, apps+"deployments"),
		list(ctx, client, &inv.DaemonSets, apps+"daemonsets"),
		list(ctx, client, &inv.Services, core+"services"),
		list(ctx, client, &inv.ConfigMaps, core+"configmaps"),
		list(ctx, client, &inv.ServiceAccounts, core+"serviceaccounts"),
	)
	if err != nil {
		return err
	}
	node, err := client.CoreV1().Nodes().Get(ctx, inv.Nodes[0].Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	inv.NodeMemory = node.Status.Capacity.Memory().Value()
	_, groups, err := client.Discovery().ServerGroupsAndResources()
	if err != nil {
		return fmt.Errorf("discover the resources: %w", err)
	}
	seen := map[schema.GroupResource]bool{}
	for _, g := range groups {
		version, err := schema.ParseGroupVersion(g.GroupVersion)
		if err != nil {
			return err
		}
		for _, r := range g.APIResources {
			if key := version.WithResource(r.Name).GroupResource(); !seen[key] {
				seen[key], r.Group = true, version.Group
				inv.Resources = append(inv.Resources, r)
			}
		}
	}
	return nil
}

// list appends the objects of collections, without the metadata that would keep them from being written back.
func list[T any, P interface {
	*T
	metav1.Object
}](ctx context.Context, client *kubernetes.Clientset, into *[]T, collections ...string) error {
	for _, collection := range collections {
		var page struct{ Items []T }
		body, err := client.RESTClient().Get().AbsPath(collection).DoRaw(ctx)
		if err == nil {
			err = json.Unmarshal(body, &page)
		}
		if err != nil {
			return fmt.Errorf("list %s: %w", collection, err)
		}
		for _, item := range page.Items {
			P(&item).SetUID("")
			P(&item).SetResourceVersion("")
			P(&item).SetManagedFields(nil)
			*into = append(*into, item)
		}
	}
	return nil
}
