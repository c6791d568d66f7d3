package generate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

const (
	k0sConfig  = "/etc/k0s/k0s.yaml"
	k0sService = "k0scontroller"
)

// k0sArgs has the place of each component's extraArgs in the spec of a ClusterConfig.
var k0sArgs = map[string][]string{
	"etcd": {"storage", "etcd"}, "kube-apiserver": {"api"}, "kube-controller-manager": {"controllerManager"}, "kube-scheduler": {"scheduler"},
}

// k0sChanges edits the one file from which k0s configures all its children.
func (n Node) k0sChanges(seed Seed) []Change {
	var out []Change
	text := n.Files[k0sConfig].Content
	add := func(l Label, content string) {
		c := n.rewrite(l, k0sConfig, content, k0sService)
		c.Redeploy = true
		out = append(out, c)
	}
	for _, program := range slices.Sorted(maps.Keys(addedFlags)) {
		for _, arg := range addedFlags[program] {
			name, value, _ := strings.Cut(arg[2:], "=")
			add(label(AddedSetting, program+"/"+arg[2:], program+" with "+arg+" in its extraArgs", []string{name}), editSpec(text, func(spec map[string]any) {
				child(spec, append(slices.Clone(k0sArgs[program]), "extraArgs")...)[name] = value
			}))
		}
	}
	for _, line := range addedKubeletSettings {
		name, _, _ := strings.Cut(line, ":")
		add(label(AddedSetting, "kubelet/"+name, "the worker profile with "+line, []string{name}), editSpec(text, func(spec map[string]any) {
			profiles, _ := spec["workerProfiles"].([]any)
			for _, profile := range profiles {
				var setting map[string]any
				_ = yaml.Unmarshal([]byte(line), &setting) // TestK0sChanges reads them back
				maps.Copy(child(profile.(map[string]any), "values"), setting)
			}
		}))
	}
	for _, s := range settings(text) {
		name, key := s.name(), fmt.Sprint(s.path[len(s.path)-1])
		if values := wrongValues(name, s.text(), noSiblings); len(values) > 0 && strings.HasPrefix(name, "spec.") {
			wrong := pick(seed, name, values)
			add(label(Flag, "k0s/"+name+"/alter", fmt.Sprintf("k0s with %s: %s, not %s", name, wrong, s.text()), []string{key}), s.with(text, wrong))
		}
	}
	return out
}

func editSpec(document string, edit func(spec map[string]any)) string {
	config := map[string]any{}
	_ = yaml.Unmarshal([]byte(document), &config) // k0s has started with it
	edit(child(config, "spec"))
	return toYAML(config)
}

// child returns the mapping at a path, which it creates if need be.
func child(parent map[string]any, path ...string) map[string]any {
	for _, key := range path {
		next, ok := parent[key].(map[string]any)
		if !ok {
			next = map[string]any{}
			parent[key] = next
		}
		parent = next
	}
	return parent
}
