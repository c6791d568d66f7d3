package kubeadmconfig

import (
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

// sections has the part of the ClusterConfiguration for each of kubeadm's static pods.
var sections = map[string]string{
	"etcd": "etcd.local", "kube-apiserver": "apiServer", "kube-controller-manager": "controllerManager", "kube-scheduler": "scheduler",
}

// Writes reports whether kubeadm writes the manifest of a pod.
func Writes(pod string) bool { return sections[pod] != "" }

// NodeOf returns a node as kubeadm upgrade sees it, which takes the address from an annotation. apiServer may be nil.
func NodeOf(name string, apiServer *content.Pod) kubeadm.Node {
	if apiServer != nil {
		if at, err := netip.ParseAddrPort(apiServer.Annotations["kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint"]); err == nil {
			return kubeadm.Node{Name: name, Address: at.Addr().String(), Port: int(at.Port())}
		}
	}
	return kubeadm.Node{Name: name}
}

// A podPlanner changes a ClusterConfiguration, one setting at a time.
type podPlanner struct {
	Plan
	doc           any
	minor         int
	hasListOfArgs bool // v1beta3 has a map
	node          kubeadm.Node
	before, after *content.Pod
	storedValues  []string // of the flags among the Settings
}

// ForPod plans for an edit of a static pod. configuration is the ClusterConfiguration in kubeadm-config.
func ForPod(configuration []byte, node kubeadm.Node, before, after *content.Pod) (Plan, error) {
	cluster, err := stored.ParseCluster(configuration)
	if err != nil {
		return Plan{}, err
	}
	doc, err := decode(configuration)
	if err != nil {
		return Plan{}, err
	}
	p := &podPlanner{doc: doc, node: node, before: before, after: after, hasListOfArgs: !strings.HasSuffix(cluster.APIVersion, "/v1beta3")}
	p.minor = kube.ImageMinor(fmt.Sprint("kubeadm:", doc["kubernetesVersion"]))
	original := p.expected(node)
	if len(original.Flags) == 0 { // etcd is external
		return Plan{}, nil
	}
	p.keep()
	if err := p.store(configuration, p.doc); err != nil || p.Settings == nil {
		return p.Plan, err
	}
	undo := &podPlanner{node: node, before: after, after: before, hasListOfArgs: p.hasListOfArgs, minor: p.minor}
	if undo.doc, err = decode(p.Document); err != nil {
		return Plan{}, err
	}
	undo.keep()
	p.NeedsReview = p.NeedsReview || undo.NeedsReview || !reflect.DeepEqual(undo.expected(node), original)
	return p.Plan, nil
}

func (p *podPlanner) keep() {
	p.keepFlags()
	if p.after.Role() == host.Etcd {
		p.keepDataDir()
	} else {
		p.keepMounts()
	}
	p.keepFields()
	// A part of an edit may not work alone. For example, kubeadm's probes do not follow --secure-port.
	p.NeedsReview = p.NeedsReview || (p.Settings != nil && (p.Patches != nil || p.Returning != nil))
}

// HasSettings reports whether another node's pod has the Settings of the edited one.
func (p Plan) HasSettings(other, edited *content.Pod) bool {
	return !slices.ContainsFunc(p.Settings, func(name string) bool {
		if flag, isFlag := strings.CutPrefix(name, "--"); isFlag {
			return !slices.Equal(flagsOf(other)[flag], flagsOf(edited)[flag])
		}
		at := strings.TrimPrefix(name, mountPrefix)
		return other.OnNode(at) != edited.OnNode(at)
	})
}

// expected returns the pod that kubeadm would write with the changes so far.
func (p *podPlanner) expected(node kubeadm.Node) kubeadm.Pod {
	text, _ := yaml.Marshal(p.doc) // ForPod has parsed it, and the changes keep it valid
	cluster, _ := stored.ParseCluster(text)
	pod, _ := kubeadm.Expected(p.after.Name, p.minor, kubeadm.Config{Known: true, Cluster: cluster}, node)
	return pod
}

func (p *podPlanner) path(name string) field.Path {
	path, _ := field.Parse(sections[p.after.Name] + "." + name) // they are constants
	return path
}

func (p *podPlanner) get(name string) any {
	value, _ := p.path(name).Get(p.doc) // nil if it is not set
	return value
}

// set removes the field if the value is empty.
func (p *podPlanner) set(name string, value any, isEmpty bool) {
	doc, err := p.path(name).Set(p.doc, value)
	if isEmpty {
		doc, err = p.path(name).Remove(p.doc)
	}
	if err == nil { // the field to remove may not exist
		p.doc = doc
	}
}

// replaceItems replaces the items of a list that have a value under a key. The new ones take the place of the first.
func (p *podPlanner) replaceItems(list, key, value string, items ...any) {
	all, _ := p.get(list).([]any)
	matches := func(item any) bool { fields, _ := item.(map[string]any); return fields[key] == value }
	at := slices.IndexFunc(all, matches)
	if all = slices.DeleteFunc(slices.Clone(all), matches); at < 0 {
		at = len(all)
	}
	all = slices.Insert(all, at, items...)
	p.set(list, all, len(all) == 0)
}

// flagsOf returns the values that count for each flag.
func flagsOf(pod *content.Pod) map[string][]string {
	flags := map[string][]string{}
	for _, f := range cmdline.Parse(pod.Args()) {
		if !cmdline.Accumulates(f.Name) {
			delete(flags, f.Name)
		}
		flags[f.Name] = append(flags[f.Name], f.Value)
	}
	return flags
}

// extraArgs returns the stored values of a flag, which [stored.Args] would redact.
func (p *podPlanner) extraArgs(name string) (values []string) {
	switch args := p.get("extraArgs").(type) {
	case map[string]any:
		if value, isSet := args[name]; isSet {
			return []string{fmt.Sprint(value)}
		}
	case []any:
		for _, arg := range args {
			if fields, _ := arg.(map[string]any); fields["name"] == name {
				values = append(values, fmt.Sprint(fields["value"]))
			}
		}
	}
	return values
}

func (p *podPlanner) setExtraArgs(name string, values []string) {
	if p.hasListOfArgs {
		var items []any
		for _, value := range values {
			items = append(items, map[string]any{"name": name, "value": value})
		}
		p.replaceItems("extraArgs", "name", name, items...)
		return
	}
	p.set(fmt.Sprintf("extraArgs[%q]", name), strings.Join(values, ","), len(values) == 0)
	if args, _ := p.get("extraArgs").(map[string]any); len(args) == 0 {
		p.set("extraArgs", nil, true)
	}
}

// generates reports whether kubeadm would give a flag some values, or leave it out if there are none.
func (p *podPlanner) generates(name string, values []string) bool {
	if extra := p.extraArgs(name); extra != nil {
		return strings.Join(extra, ",") == strings.Join(values, ",") && values != nil
	}
	pod := p.expected(p.node)
	value, isSet := pod.Flags[name]
	if !isSet || values == nil {
		return isSet == (values != nil) || slices.Contains(pod.Optional, name)
	}
	return value == kubeadm.Any || value == strings.Join(values, ",")
}

// listensOnOneMachine reports whether a flag binds an address that only one machine can have.
func listensOnOneMachine(name, value string) bool {
	if !strings.HasSuffix(name, "bind-address") && !strings.HasPrefix(name, "listen-") {
		return false
	}
	return slices.ContainsFunc(strings.Split(value, ","), func(at string) bool {
		if u, err := url.Parse(at); err == nil && u.Host != "" {
			at = u.Hostname()
		}
		address, err := netip.ParseAddr(at)
		return err == nil && !address.IsLoopback() && !address.IsUnspecified()
	})
}

// fitsExtraArgs reports whether all nodes can share the values of a flag, and every node may read them.
func (p *podPlanner) fitsExtraArgs(name string, values []string) bool {
	isPerNode := p.expected(kubeadm.Node{}).Flags[name] == kubeadm.Any && p.extraArgs(name) == nil
	isOwn := func(value string) bool {
		arg := "--" + name + "=" + value
		isSecret := redact.Args([]string{arg})[0] != arg
		namesNode := slices.ContainsFunc([]string{p.node.Name, p.node.Address}, func(own string) bool { return own != "" && strings.Contains(value, own) })
		return isSecret || namesNode || listensOnOneMachine(name, value) || strings.Contains(value, "$(") || (p.after.Role() == host.Etcd && p.lacksMount(value))
	}
	return !isPerNode && !slices.ContainsFunc(values, isOwn) && (p.hasListOfArgs || len(values) == 1)
}

func (p *podPlanner) keepFlags() {
	before, after := flagsOf(p.before), flagsOf(p.after)
	var patch []any
	// Flags can need each other, as those of OIDC do. With only some of them, the upgraded program might not start.
	isPartial := slices.ContainsFunc(slices.Collect(maps.Keys(before)), func(name string) bool { return !p.generates(name, before[name]) })
	for _, name := range changedKeys(before, after) {
		values := after[name]
		if p.generates(name, values) || name == "data-dir" {
			continue
		}
		original, wasInStep, fits := p.doc, p.generates(name, before[name]), p.fitsExtraArgs(name, values)
		_, isWritten := p.expected(p.node).Flags[name]
		p.setExtraArgs(name, nil)
		switch {
		case p.generates(name, values):
		case values == nil, !fits && isWritten && cmdline.Accumulates(name): // the values of a patch would add to kubeadm's
			p.doc, p.Returning = original, append(p.Returning, "--"+name)
			continue
		case fits:
			p.setExtraArgs(name, values)
			if !slices.IsSorted(values) { // kubeadm 1.33 sorts them, and the first --service-account-issuer signs
				p.Returning = append(p.Returning, "--"+name)
			}
		default:
			p.doc = original
			for _, value := range values { // the last occurrence of a flag counts
				patch = append(patch, map[string]any{"op": "add", "path": "/spec/containers/0/command/-", "value": "--" + name + "=" + value})
			}
			continue
		}
		p.Settings, p.storedValues = append(p.Settings, "--"+name), append(p.storedValues, values...)
		p.NeedsReview = p.NeedsReview || !wasInStep || isPartial
	}
	if patch != nil {
		p.addPatch(p.after.Name+"+json.yaml", patch)
	}
}
