package setup

import (
	"cmp"
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
)

// Unloaded marks a finding about a fault that takes effect at the next restart.
const Unloaded c.Flag = "unloaded"

// zeroCounts has the fields of a KubeletConfiguration that keep an explicit false or 0, although their default is another value
// (k8s.io/kubernetes, pkg/kubelet/apis/config/v1beta1/defaults.go).
var zeroCounts = strings.Fields(`authentication.webhook.enabled cgroupsPerQOS cpuCFSQuota enableControllerAttachDetach
	enableDebugFlagsHandler enableDebuggingHandlers enableProfilingHandler enableServer enableSystemLogHandler eventRecordQPS
	failCgroupV1 failSwapOn healthzPort imageGCHighThresholdPercent imageGCLowThresholdPercent kubeAPIQPS localStorageCapacityIsolation
	makeIPTablesUtilChains nodeStatusMaxImages oomScoreAdj registerNode registryPullQPS serializeImagePulls`)

// LeavesDefault reports whether a value leaves a field of the kubelet's configuration at its default, as kubeadm's zeros do.
func LeavesDefault(field, value string) bool {
	explicit := value == "0" || value == "false"
	return IsZero(value) && !(explicit && (slices.Contains(zeroCounts, field) || strings.HasPrefix(field, "featureGates.")))
}

// IsZero reports whether a value is what kubeadm writes for a field of a configuration file that it leaves at its default.
func IsZero(value string) bool {
	return slices.Contains([]string{"", "0", "0s", "false", "<nil>", "[]"}, value)
}

// KubeletFlags has the flag that overrides each field of the kubelet's configuration that names a file.
var KubeletFlags = map[string]string{
	kubeletCA: "client-ca-file", "tlsCertFile": "tls-cert-file", "tlsPrivateKeyFile": "tls-private-key-file", "resolvConf": "resolv-conf",
}

// kubeletFlagNames has the flags that are not spelled like their fields. Source: AddKubeletConfigFlags in
// k8s.io/kubernetes/cmd/kubelet/app/options.
var kubeletFlagNames = map[string]string{
	"authentication.anonymous.enabled": "anonymous-auth",
	"authentication.webhook.cacheTTL":  "authentication-token-webhook-cache-ttl",
	"authentication.webhook.enabled":   "authentication-token-webhook",
	"authentication.x509.clientCAFile": "client-ca-file",
	"contentType":                      "kube-api-content-type",
	"enableContentionProfiling":        "contention-profiling",
	"eventRecordQPS":                   "event-qps",
	"imageGCHighThresholdPercent":      "image-gc-high-threshold",
	"imageGCLowThresholdPercent":       "image-gc-low-threshold",
	"imageMinimumGCAge":                "minimum-image-ttl-duration",
	"logging.flushFrequency":           "log-flush-frequency",
	"logging.verbosity":                "v",
	"logging.vmodule":                  "vmodule",
	"podPidsLimit":                     "pod-max-pids",
	"registryPullQPS":                  "registry-qps",
	"reservedSystemCPUs":               "reserved-cpus",
	"serverTLSBootstrap":               "rotate-server-certificates",
	"staticPodPath":                    "pod-manifest-path",
	"staticPodURL":                     "manifest-url",
	"staticPodURLHeader":               "manifest-url-header",
}

var withoutSeparators = strings.NewReplacer("-", "", ".", "")

// IsKubeletFlagOf reports whether a flag, given without its dashes, sets a field of the kubelet's configuration.
func IsKubeletFlagOf(flag, field string) bool { return letters(flag) == flagLetters(field) }

func letters(name string) string { return strings.ToLower(withoutSeparators.Replace(name)) }

// flagLetters returns the letters of the flag that sets a field: maxpods for maxPods.
func flagLetters(field string) string { return letters(cmp.Or(kubeletFlagNames[field], field)) }
