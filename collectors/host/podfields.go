package host

import (
	"cmp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// SidecarsField is the entry of [Manifest.Fields] that names the pod's other containers.
const SidecarsField = "sidecars"

// Abridged reports whether an entry of [Manifest.Fields] may say less than the manifest, so that it cannot be restored from it.
func Abridged(field string) bool { return field == SidecarsField || strings.HasPrefix(field, "env.") }

// Only these fields are kept, as others can hold credentials.
var (
	specFields      = []string{"hostNetwork", "hostPID", "dnsPolicy", "restartPolicy", "runtimeClassName", "priorityClassName", "activeDeadlineSeconds", "nodeSelector", "securityContext"}
	containerFields = []string{"securityContext", "workingDir"}
	probeTimes      = []string{"initialDelaySeconds", "timeoutSeconds", "periodSeconds", "failureThreshold"}
	publicVariables = []string{"GOMAXPROCS", "GOMEMLIMIT", "GOGC", "GODEBUG", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}
)

// ProbeFields are a container's probes, in the order in which the kubelet acts on them.
var ProbeFields = []string{"startupProbe", "livenessProbe", "readinessProbe"}

// podFields flattens the settings of a pod and of its nth container.
func podFields(manifest []byte, n int) map[string]string {
	type object = map[string]any
	var pod object
	_ = yaml.Unmarshal(manifest, &pod) // the caller has parsed it
	get := func(v any, path ...string) any {
		for _, key := range path {
			o, _ := v.(object)
			v = o[key]
		}
		return v
	}
	list := func(v any, path ...string) []any { l, _ := get(v, path...).([]any); return l }
	text := func(v any, path ...string) string { s, _ := get(v, path...).(string); return s }
	containers := list(pod, "spec", "containers")
	if n >= len(containers) { // a key is in the wrong case
		return nil
	}
	own, out := containers[n], map[string]string{}
	keep := func(prefix string, v any, keys ...string) {
		for _, key := range keys {
			if value := get(v, key); value != nil {
				flatten(out, prefix, object{key: value})
			}
		}
	}
	keep("spec.", pod["spec"], specFields...)
	keep("", own, containerFields...)
	keep("resources.", get(own, "resources"), "requests")
	for _, probe := range ProbeFields {
		if keep(probe+".", get(own, probe), probeTimes...); get(own, probe, "httpGet") != nil {
			out[probe+".scheme"] = cmp.Or(text(own, probe, "httpGet", "scheme"), "HTTP")
		}
	}
	for _, v := range list(own, "env") {
		value := "a value"
		if given := text(v, "value"); slices.Contains(publicVariables, strings.ToUpper(text(v, "name"))) {
			value = cmp.Or(given[strings.LastIndexByte(given, '@')+1:], value) // without a proxy's credentials
		}
		flatten(out, "env.", object{text(v, "name"): value})
	}
	var others []string
	for _, c := range slices.Concat(list(pod, "spec", "initContainers"), containers[:n], containers[n+1:]) {
		others = append(others, text(c, "name"))
	}
	if others != nil {
		out[SidecarsField] = strings.Join(others, ",")
	}
	return out
}
