package repair

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// manifests has the lines of a node's manifests and their backups, by path below /etc/kubernetes.
type manifests map[string][]string

func readManifests(ctx context.Context, m kubeadm.Machine) (manifests, error) {
	out, err := m.Output(ctx, `cd /etc/kubernetes; shopt -s nullglob; grep -H '' manifests/*.yaml manifests/.*.orig *.bak`)
	all := manifests{}
	for line := range strings.SplitSeq(out, "\n") {
		file, text, _ := strings.Cut(line, ":")
		all[file] = append(all[file], text)
	}
	return all, err
}

// keeps requires every line that the fault has left alone, as it was written.
func (now manifests) keeps(before, broken manifests) error {
	count := func(lines []string, line string) int {
		return len(slices.DeleteFunc(slices.Clone(lines), func(s string) bool { return s != line }))
	}
	for _, file := range slices.Sorted(maps.Keys(before)) {
		for _, line := range before[file] {
			if count(now[file], line) < min(count(before[file], line), count(broken[file], line)) {
				return fmt.Errorf("%s has lost the line %q", file, line)
			}
		}
	}
	return nil
}

// means requires the containers from before the fault, however they are written now.
func (now manifests) means(before manifests) error {
	for _, file := range slices.Sorted(maps.Keys(before)) {
		if path.Ext(file) != ".yaml" {
			continue
		}
		want, err1 := containers(before[file])
		got, err2 := containers(now[file])
		if err := errors.Join(err1, err2); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		if !reflect.DeepEqual(got, want) {
			return fmt.Errorf("the containers of %s differ from those before the fault", file)
		}
	}
	return nil
}

// containers returns those of a manifest, with flags and mounts in order and without the names of volumes.
func containers(lines []string) ([]corev1.Container, error) {
	var pod corev1.Pod
	err := yaml.Unmarshal([]byte(strings.Join(lines, "\n")), &pod)
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		var words []string
		for _, word := range c.Command {
			if last := len(words) - 1; last >= 0 && strings.HasPrefix(words[last], "--") && !strings.HasPrefix(word, "-") {
				words[last] += "=" + word
			} else {
				words = append(words, word)
			}
		}
		c.Command = slices.Sorted(slices.Values(words))
		for j := range c.VolumeMounts {
			c.VolumeMounts[j].Name = ""
		}
		slices.SortFunc(c.VolumeMounts, func(a, b corev1.VolumeMount) int { return strings.Compare(a.MountPath, b.MountPath) })
	}
	return pod.Spec.Containers, err
}
