// Package filesettings reads a manifest or a configuration file as named settings, so that two contents can be compared.
package filesettings

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// Values are the settings of a file, under the names of [setup.Change]. A list of scalars is joined by commas.
type Values map[string]string

// Changes lists the settings that differ, sorted by name.
func Changes(from, to Values) (changes []setup.Change) {
	names := maps.Clone(from)
	maps.Copy(names, to)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if before, after := from.Value(name), to.Value(name); before != after {
			changes = append(changes, setup.Change{Setting: name, From: before, To: after})
		} else if from.Has(name) != to.Has(name) {
			changes = append(changes, setup.Change{Setting: name})
		}
	}
	return changes
}

// Flags returns a pod's flags as its program gets them. The kubelet expands $(NAME), and etcd also reads ETCD_NAME.
func Flags(pod *content.Pod) map[string]string {
	flags := map[string]string{}
	var variables []string // pairs of a reference and its value, the latest first
	expand := func(text string) string { return strings.NewReplacer(variables...).Replace(text) }
	for _, v := range pod.Container().Env {
		value := expand(v.Value)
		if v.ValueFrom != nil {
			value = v.ValueFrom.String()
		}
		variables = append([]string{"$(" + v.Name + ")", value}, variables...)
		if name, found := strings.CutPrefix(v.Name, "ETCD_"); found && pod.Role() == host.Etcd {
			flags[strings.ToLower(strings.ReplaceAll(name, "_", "-"))] = value
		}
	}
	args := pod.Args()
	for i, arg := range args {
		args[i] = expand(arg)
	}
	maps.Copy(flags, cmdline.Values(args))
	return flags
}

// OfPod returns the flags and fields of a static pod.
func OfPod(pod *content.Pod) Values {
	s, args := Values{}, pod.Args()
	for name, value := range Flags(pod) {
		s["--"+name] = value
	}
	for _, flag := range slices.Backward(cmdline.Parse(args)) {
		args = slices.Delete(args, flag.From, flag.To)
	}
	own, spec := *pod.Container(), pod.Spec
	own.Command, own.Args = args, nil
	spec.Containers = slices.DeleteFunc(slices.Clone(spec.Containers), func(c corev1.Container) bool { return c.Name == own.Name })
	// A mount is one setting, so that a new field of an old mount does not pass for a new mount.
	for _, mount := range own.VolumeMounts {
		s["container.volumeMounts[mountPath="+mount.MountPath+"]"] = mount.String()
	}
	for _, volume := range spec.Volumes {
		s["spec.volumes[name="+volume.Name+"]"] = volume.String()
	}
	own.VolumeMounts, spec.Volumes = nil, nil
	rest, _ := json.Marshal(map[string]any{"container": own, "spec": spec, "metadata": pod.ObjectMeta}) // they were decoded from JSON
	maps.Copy(s, OfDocument(rest))
	return s
}

// OfDocument returns the fields of a YAML or JSON document, or nil if it cannot be parsed.
func OfDocument(document []byte) Values {
	var root map[string]any
	keepNumbers := func(d *json.Decoder) *json.Decoder { d.UseNumber(); return d }
	if yaml.Unmarshal(document, &root, keepNumbers) != nil {
		return nil
	}
	s := Values{}
	for key, value := range root {
		s.add(key, value)
	}
	return s
}

func (s Values) add(name string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		// An empty evictionHard turns the default thresholds off. Other empty maps mean nothing.
		if len(value) == 0 && name == "evictionHard" {
			s[name] = "{}"
		}
		for key, field := range value {
			s.add(name+"."+key, field)
		}
	case []any:
		var items []string
		for _, item := range value {
			items = append(items, fmt.Sprint(item))
		}
		s[name] = strings.Join(items, ",")
		if len(items) == 0 && name == "enforceNodeAllocatable" { // only an absent list gets the default
			s[name] = "none"
		}
	default:
		s[name] = fmt.Sprint(value)
	}
}

// Value tells an empty flag from an absent one: --etcd-prefix= does not select the default.
func (s Values) Value(name string) string {
	if value, isSet := s[name]; isSet && value == "" && strings.HasPrefix(name, "--") {
		return setup.Empty
	}
	return s[name]
}

// Has reports whether a field is set, or any below it.
func (s Values) Has(field string) bool {
	for name := range s {
		if name == field || strings.HasPrefix(name, field+".") {
			return true
		}
	}
	return false
}
