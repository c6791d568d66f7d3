package generate

import (
	_ "embed"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// editFilesScript fills editFilesDir on a node.
//
//go:embed edits/files.sh
var editFilesScript string

const editFilesDir = "/etc/kubernetes/extra"

// variables replaces the variables in the values of edits.
func (inv Inventory) variables() *strings.Replacer {
	const spareMemory = 300 << 20 // less than the pods of an idle node use
	node := inv.Nodes[0]
	return strings.NewReplacer(
		"$PKI", "/etc/kubernetes/pki",
		"$FILES", editFilesDir,
		"$NODE_IP", node.IP,
		"$UNUSED_IP", neighbour(netip.MustParseAddr(node.IP)).String(),
		"$MOST_MEMORY", fmt.Sprintf("%dMi", (inv.NodeMemory-spareMemory)>>20),
	)
}

// editChanges gives each edit its arguments for ktriage fix, and what the lab needs to undo it.
func (inv Inventory) editChanges(edits []Edit) ([]Change, error) {
	var changes []Change
	for _, e := range edits {
		e.Value = inv.variables().Replace(e.Value)
		derive := inv.Nodes[0].manifestChange
		if e.ofObject() {
			derive = inv.objectChange
		} else if e.Target == kubelet {
			derive = inv.Nodes[0].kubeletChange
		}
		c, err := derive(e)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", e.ID(), err)
		}
		c.ID, c.Doc = e.ID(), e.Value
		for _, s := range inv.Nodes[0].Services {
			c.services = append(c.services, s.Name)
		}
		changes = append(changes, c)
	}
	return changes, nil
}

func (e Edit) arguments(set, remove string) []string {
	var args []string
	for _, a := range e.assignments() {
		if a.value == removeValue {
			args = append(args, remove, a.setting)
		} else {
			args = append(args, set, a.setting+"="+a.value)
		}
	}
	return args
}

var configurationPath = regexp.MustCompile(`/etc/kubernetes/[\w./-]+`)

func (n Node) manifestChange(e Edit) (Change, error) {
	i := slices.IndexFunc(n.Pods, func(p StaticPod) bool { return p.program() == e.Target })
	if i < 0 {
		return Change{}, fmt.Errorf("%s has no static pod %s", n.Name, e.Target)
	}
	fix := append([]string{"manifest", e.Target}, e.arguments("--set-flag", "--remove-flag")...)
	for _, file := range configurationPath.FindAllString(e.Value, -1) {
		holdsFile := func(m corev1.VolumeMount) bool { return strings.HasPrefix(file+"/", m.MountPath+"/") }
		if !slices.ContainsFunc(n.Pods[i].Pod.Spec.Containers[0].VolumeMounts, holdsFile) {
			fix = append(fix, "--mount", file)
		}
	}
	c := n.changeThroughFix(Flag, e.Target, n.Pods[i].Path, fix)
	if e.Target == "etcd" { // the undo restarts the kubelet, which would wait for minutes on an API server that has no etcd
		c.Restart = append(c.Restart, "kube-apiserver")
	}
	return c, nil
}

func (n Node) kubeletChange(e Edit) (Change, error) {
	fix := append([]string{"kubelet-config"}, e.arguments("--set", "--remove")...)
	return n.changeThroughFix(KubeletSetting, kubelet, n.kubeletConfig(), fix), nil
}

func (n Node) changeThroughFix(kind Kind, program, file string, fix []string) Change {
	before := n.Files[file]
	return Change{
		Label: Label{Kind: kind}, Nodes: []string{n.Name}, Restart: []string{program},
		Files: []FileEdit{{Node: n.Name, Path: file, Before: &before}},
		Fix:   append(fix, "--allow-single-member"),
	}
}

func (inv Inventory) objectChange(e Edit) (Change, error) {
	const rbac, apps, core = "/apis/rbac.authorization.k8s.io/v1/", "/apis/apps/v1/namespaces/kube-system/", "/api/v1/namespaces/kube-system/"
	resource, name, _ := strings.Cut(e.Target, "/")
	found := map[string]struct {
		prefix string
		object any
	}{
		"daemonset":          {apps, objectNamed(inv.DaemonSets, name)},
		"deployment":         {apps, objectNamed(inv.Deployments, name)},
		"service":            {core, objectNamed(inv.Services, name)},
		"configmap":          {core, objectNamed(inv.ConfigMaps, name)},
		"serviceaccount":     {core, objectNamed(inv.ServiceAccounts, name)},
		"clusterrole":        {rbac, objectNamed(inv.Roles, name)},
		"clusterrolebinding": {rbac, objectNamed(inv.Bindings, name)},
	}[resource]
	if found.object == nil {
		return Change{}, fmt.Errorf("the cluster has no %s", e.Target)
	}
	args := e.arguments("--set", "--remove")
	if m, isConfigMap := found.object.(*corev1.ConfigMap); isConfigMap {
		key, field, _ := strings.Cut(e.Setting, ":")
		text, err := editConfiguration(m.Data[key], field, e.Value)
		if err != nil {
			return Change{}, err
		}
		args = []string{"--set", fmt.Sprintf("data[%q]=%s", key, strconv.Quote(text))}
	}
	c := Change{
		Label:   Label{Kind: AddOn},
		Objects: []ObjectEdit{{Collection: found.prefix + resource + "s", Name: name, Before: found.object}},
		Fix:     append([]string{"object", e.Target, "--namespace=kube-system"}, args...),
	}
	switch {
	case found.prefix == apps || resource == "service": // these take effect by themselves
	case strings.HasSuffix(name, "coredns"):
		c.Recreate = []string{"k8s-app=kube-dns"}
	default:
		c.Recreate = []string{"k8s-app=kube-proxy"}
	}
	return c, nil
}

// objectNamed returns a pointer to the object, or nil.
func objectNamed[T any, P interface {
	*T
	metav1.Object
}](objects []T, name string) any {
	for i := range objects {
		if P(&objects[i]).GetName() == name {
			return &objects[i]
		}
	}
	return nil
}

// editConfiguration changes a field of a YAML document, or else the line that starts with that word.
func editConfiguration(text, field, value string) (string, error) {
	for _, s := range settings(text) {
		switch {
		case s.name() != field:
		case value == removeValue:
			return s.without(text), nil
		default:
			return s.with(text, value), nil
		}
	}
	line := regexp.MustCompile(`(?m)^ *(` + regexp.QuoteMeta(field) + `(?: .*)?)$`).FindStringSubmatchIndex(text)
	if line == nil {
		return "", fmt.Errorf("the configuration has no %s", field)
	}
	if value == removeValue {
		value = ""
	}
	return text[:line[2]] + value + text[line[3]:], nil
}
