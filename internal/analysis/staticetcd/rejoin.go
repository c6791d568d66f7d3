package staticetcd

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/edit/splice"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// StampOf returns the stamp that Rejoin gave a manifest, or "".
func StampOf(manifest []byte) string {
	var pod unstructured.Unstructured
	if yaml.Unmarshal(manifest, &pod.Object) != nil {
		return ""
	}
	return pod.GetAnnotations()[unfinished.StampAnnotation]
}

// Rejoin returns the manifest with the flags by which an empty member joins a
// running cluster. It keeps every other field, and the comments and layout.
// The stamp changes the pod's UID, so the new member does not inherit the old one's
// CrashLoopBackOff. The startup probe is extended to allow at least copyTime.
func Rejoin(manifest []byte, initialCluster, stamp string, copyTime time.Duration) ([]byte, error) {
	var pod map[string]any
	if err := utilyaml.Unmarshal(manifest, &pod); err != nil { // it decodes integers as int64, as splice does
		return nil, err
	}
	container, err := etcdContainer(pod)
	if err != nil {
		return nil, err
	}
	setFlag(container, "initial-cluster", initialCluster)
	setFlag(container, "initial-cluster-state", "existing")
	extendStartup(container, copyTime)
	object := unstructured.Unstructured{Object: pod}
	annotations := object.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[unfinished.StampAnnotation] = stamp
	object.SetAnnotations(annotations)
	if spliced, err := splice.Rewrite(manifest, pod); err == nil {
		return spliced, nil
	}
	// A layout that cannot be kept, such as one with YAML anchors, must not keep a removed member down.
	return yaml.Marshal(pod)
}

// setFlag gives a flag one value. It replaces the flag's last occurrence in place, so that a comment beside it stays.
func setFlag(container map[string]any, name, value string) {
	program, _, _ := unstructured.NestedStringSlice(container, "command")
	args, _, _ := unstructured.NestedStringSlice(container, "args")
	words, argsFrom := slices.Concat(program, args), len(program)
	replacement := []string{"--" + name + "=" + value}
	for _, f := range slices.Backward(cmdline.Parse(words)) {
		if f.Name != name {
			continue
		}
		words = slices.Replace(words, f.From, f.To, replacement...)
		if f.From < argsFrom {
			argsFrom += len(replacement) - (min(f.To, argsFrom) - f.From)
		}
		replacement = nil
	}
	words = append(words, replacement...)
	if len(args) == 0 {
		argsFrom = len(words)
	} else {
		_ = unstructured.SetNestedStringSlice(container, words[argsFrom:], "args") // it fails only for a nested field
	}
	_ = unstructured.SetNestedStringSlice(container, words[:argsFrom], "command")
}

// extendStartup keeps the kubelet from killing a learner, which fails /readyz until it is promoted.
func extendStartup(container map[string]any, atLeast time.Duration) {
	const defaultPeriod, defaultThreshold = 10, 3 // of a Kubernetes probe
	probe, ok := container["startupProbe"].(map[string]any)
	if !ok {
		return
	}
	period, _ := probe["periodSeconds"].(int64)
	threshold, _ := probe["failureThreshold"].(int64)
	if need := int64(atLeast.Seconds())/cmp.Or(period, defaultPeriod) + 1; need > cmp.Or(threshold, defaultThreshold) {
		probe["failureThreshold"] = need
	}
}

// bootstrapVariables would conflict with the rewritten flags, or hide state.
var bootstrapVariables = []string{
	"ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_STATE", "ETCD_WAL_DIR", "ETCD_CONFIG_FILE", "ETCD_FORCE_NEW_CLUSTER",
}

func etcdContainer(pod map[string]any) (map[string]any, error) {
	for _, c := range objectsAt(pod, "spec", "containers") {
		if argv, _, _ := unstructured.NestedStringSlice(c, "command"); len(argv) == 0 || path.Base(argv[0]) != "etcd" {
			continue
		}
		for _, env := range objectsAt(c, "env") {
			if name, _ := env["name"].(string); slices.Contains(bootstrapVariables, name) {
				return nil, fmt.Errorf("%s is set in the environment; recovery supports only flags", name)
			}
		}
		for _, mount := range objectsAt(c, "volumeMounts") {
			if mount["subPath"] != nil || mount["subPathExpr"] != nil {
				return nil, errors.New("a volumeMount has a subPath, which recovery does not support")
			}
		}
		return c, nil
	}
	return nil, errors.New("no container has etcd as its command")
}

func objectsAt(parent map[string]any, fields ...string) (objects []map[string]any) {
	value, _, _ := unstructured.NestedFieldNoCopy(parent, fields...)
	list, _ := value.([]any)
	for _, item := range list {
		if o, ok := item.(map[string]any); ok {
			objects = append(objects, o)
		}
	}
	return objects
}
