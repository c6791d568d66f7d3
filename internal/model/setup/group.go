package setup

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Values are the settings of one program by their names in a [Change]. A setting that is not set is absent or empty.
type Values map[string]string

// With returns a copy with another value for one setting.
func (v Values) With(setting, value string) Values {
	next := Values{}
	maps.Copy(next, v)
	next[setting] = value
	return next
}

// number returns the [Magnitude] of a setting, or of its default.
func (v Values) number(setting, unset string) float64 {
	n, _ := Magnitude(cmp.Or(v[setting], unset))
	return n
}

// hasAny reports whether a setting with a prefix is set.
func (v Values) hasAny(prefix string) bool {
	for setting, value := range v {
		if strings.HasPrefix(setting, prefix) && value != "" {
			return true
		}
	}
	return false
}

// A Group is a set of settings that a program validates against each other, or uses as one.
type Group struct {
	// settings are patterns for flags without their dashes, and for fields.
	settings string
	// isValid is the program's own test. Without one, the settings only work together, as a certificate and its key do.
	isValid func(Values) bool
	// IsTuning says that each setting bounds the same work, so that one extreme value undoes the repair of another.
	IsTuning bool
}

var groups = []Group{
	{settings: "leader-elect-lease-duration leader-elect-renew-deadline leader-elect-retry-period", isValid: isValidLease, IsTuning: true},
	{settings: "heartbeat-interval election-timeout", isValid: isValidElection, IsTuning: true},
	{settings: "kube-api-qps kube-api-burst", isValid: isAlwaysValid, IsTuning: true},
	{settings: "kubeAPIQPS kubeAPIBurst", isValid: isAlwaysValid, IsTuning: true},
	{settings: "oidc-*", isValid: isValidOIDC},
	{settings: "authorization-mode authorization-config authorization-policy-file authorization-webhook-*", isValid: isValidAuthorization},
	{settings: "imageGC*ThresholdPercent", isValid: isValidImageGC},
	{settings: "evictionSoft*", isValid: isValidSoftEviction},
	{settings: "shutdownGracePeriod*", isValid: isValidShutdown},
	{settings: "serializeImagePulls maxParallelImagePulls", isValid: isValidImagePulls},
	{settings: "auto-compaction-*"},
	{settings: "env.*_PROXY env.*_proxy"},
	{settings: "allocate-node-cidrs cluster-cidr node-cidr-mask-size*"},
	{settings: "cgroupsPerQOS enforceNodeAllocatable *ReservedCgroup"},
	{settings: "tls-cert-file tls-private-key-file"},
	{settings: "tlsCertFile tlsPrivateKeyFile"},
	{settings: "etcd-certfile etcd-keyfile"},
	{settings: "kubelet-client-*"},
	{settings: "proxy-client-*"},
	{settings: "cluster-signing-*-file"},
	{settings: "cert-file key-file"},
	{settings: "peer-cert-file peer-key-file"},
}

// GroupOf returns the group of a setting. The zero Group has no members.
func GroupOf(setting string) Group {
	if i := slices.IndexFunc(groups, func(g Group) bool { return g.Has(setting) }); i >= 0 {
		return groups[i]
	}
	return Group{}
}

// Has reports whether a setting belongs to the group. A flag may have its dashes.
func (g Group) Has(setting string) bool {
	return matchesAny(g.settings, strings.TrimPrefix(setting, "--"))
}

// Rejects reports whether the program is known to reject the group's values.
func (g Group) Rejects(v Values) bool { return g.isValid != nil && !g.isValid(v) }

// mostSearched bounds the search of [Group.Completion], which tries every subset.
const mostSearched = 10

// Completion returns the fewest of some further changes that make the group's values valid. It returns them all if none do,
// or if the group only works as a whole.
func (g Group) Completion(v Values, further []Change) []Change {
	best := further
	if g.isValid == nil || len(further) > mostSearched {
		return best
	}
	for subset := range 1 << len(further) {
		next := v
		var chosen []Change
		for i, change := range further {
			if subset&(1<<i) != 0 {
				next = next.With(change.Setting, change.To)
				chosen = append(chosen, change)
			}
		}
		if len(chosen) < len(best) && g.isValid(next) {
			best = chosen
		}
	}
	return best
}

func isAlwaysValid(Values) bool { return true }

// isValidLease is from k8s.io/client-go/tools/leaderelection.
func isValidLease(v Values) bool {
	const jitterFactor = 1.2
	renew := v.number("--leader-elect-renew-deadline", "10s")
	return v.number("--leader-elect-lease-duration", "15s") > renew && renew > jitterFactor*v.number("--leader-elect-retry-period", "2s")
}

// isValidElection is from go.etcd.io/etcd/server/embed.
func isValidElection(v Values) bool {
	return 5*v.number("--heartbeat-interval", "100") <= v.number("--election-timeout", "1000")
}

// isValidOIDC and isValidAuthorization are from k8s.io/kubernetes/pkg/kubeapiserver/options.
func isValidOIDC(v Values) bool {
	return !v.hasAny("--oidc-") || (v["--oidc-issuer-url"] != "" && v["--oidc-client-id"] != "")
}

func isValidAuthorization(v Values) bool {
	modes := entries(v["--authorization-mode"])
	if v["--authorization-config"] != "" {
		return len(modes) == 0 && !v.hasAny("--authorization-webhook-")
	}
	webhookFits := slices.Contains(modes, "Webhook") == (v["--authorization-webhook-config-file"] != "")
	policyFits := slices.Contains(modes, "ABAC") == (v["--authorization-policy-file"] != "")
	return webhookFits && policyFits
}

// isValidImageGC and the tests below are from k8s.io/kubernetes/pkg/kubelet (apis/config/validation and eviction).
func isValidImageGC(v Values) bool {
	return v.number("imageGCLowThresholdPercent", "80") < v.number("imageGCHighThresholdPercent", "85")
}

func isValidSoftEviction(v Values) bool {
	for setting, threshold := range v {
		signal, isThreshold := strings.CutPrefix(setting, "evictionSoft.")
		if isThreshold && threshold != "" && v["evictionSoftGracePeriod."+signal] == "" {
			return false
		}
	}
	return true
}

func isValidShutdown(v Values) bool {
	total := v.number("shutdownGracePeriod", "0s")
	isSetTwice := total > 0 && v.hasAny("shutdownGracePeriodByPodPriority")
	return v.number("shutdownGracePeriodCriticalPods", "0s") <= total && !isSetTwice
}

func isValidImagePulls(v Values) bool {
	isSerial, _ := strconv.ParseBool(v["serializeImagePulls"])
	return !isSerial || v.number("maxParallelImagePulls", "1") <= 1
}
