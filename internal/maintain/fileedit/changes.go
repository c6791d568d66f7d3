package fileedit

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/maintain/exercise"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/cmdline"
	"github.com/ktriage/ktriage/internal/model/edit"
	"github.com/ktriage/ktriage/internal/model/edit/content"
)

// settings are the values of a file, under the names of [exercise.Change]. A list of scalars is joined by commas.
type settings map[string]string

// changes returns what a write in a direction alters. It compares contents, so the form of the command does not matter.
func (e *Edit) changes(d txn.Direction) (changes []exercise.Change) {
	from, to := e.settings(!d), e.settings(d)
	switch {
	case e.Kind == edit.Kubeconfig:
		return []exercise.Change{{Setting: "--kubeconfig"}}
	case from == nil || to == nil:
		return []exercise.Change{{Setting: e.Main}}
	}
	names := maps.Clone(from)
	maps.Copy(names, to)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		before, wasSet := from[name]
		if after, isSet := to[name]; before != after || wasSet != isSet {
			changes = append(changes, exercise.Change{Setting: name, From: before, To: after})
		}
	}
	return changes
}

// settings returns nil for content that cannot be parsed.
func (e *Edit) settings(d txn.Direction) settings {
	if e.Kind != edit.Manifest {
		return documentSettings(e.effective(d))
	}
	pod := e.pod(d)
	if pod == nil {
		text, _ := content.Untab(e.effective(d))
		if pod, _ = content.ParsePod(text); pod == nil {
			return nil
		}
	}
	s, args := settings{}, pod.Args()
	for name, value := range cmdline.Values(args) {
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
	maps.Copy(s, documentSettings(rest))
	return s
}

func documentSettings(document []byte) settings {
	var root map[string]any
	keepNumbers := func(d *json.Decoder) *json.Decoder { d.UseNumber(); return d }
	if yaml.Unmarshal(document, &root, keepNumbers) != nil {
		return nil
	}
	s := settings{}
	for key, value := range root {
		s.add(key, value)
	}
	return s
}

func (s settings) add(name string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		// An empty evictionHard turns the default thresholds off. Other empty maps mean nothing.
		if len(value) == 0 && name == evictionHard {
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
	default:
		s[name] = fmt.Sprint(value)
	}
}

// has reports whether a field is set, or any below it.
func (s settings) has(field string) bool {
	for name := range s {
		if name == field || strings.HasPrefix(name, field+".") {
			return true
		}
	}
	return false
}
