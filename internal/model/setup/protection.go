package setup

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/kube"
)

// A Protection is a safeguard that an operator turns on, as a noun phrase. The empty Protection is none.
type Protection string

// A protectionRule says which changes of some settings give up a protection.
type protectionRule struct {
	// settings are patterns for flags without their dashes, and for fields of the kubelet's configuration.
	settings   string
	isLostBy   changeTest
	protection Protection
}

// protectionRules apply to each program that has the setting.
var protectionRules = []protectionRule{
	{"encryption-provider-config", isRemoved, "encryption at rest"},
	{"audit-policy-file audit-log-path", isRemoved, "audit logging"},
	{"audit-webhook-config-file", isRemoved, "the delivery of audit events to the webhook"},
	{"admission-control-config-file", isRemoved, "the configuration of the admission plugins, such as Pod Security defaults"},
	{"authorization-config authorization-webhook-config-file", isRemoved, "the configured authorizers"},
	{"authentication-config authentication-token-webhook-config-file oidc-issuer-url", isRemoved, "logins through the external identity provider"},
	{"anonymous-auth", stopsBeingOff, "the rejection of anonymous requests"},
	{"authentication.anonymous.enabled", isTurnedOn, "the rejection of anonymous requests"},
	{"allow-privileged", stopsBeingOff, "the ban on privileged containers"},
	{"profiling enableProfilingHandler enableDebuggingHandlers", stopsBeingOff, "the closed debugging endpoints"},
	{"kubelet-certificate-authority", isRemoved, "the verification of the kubelets' serving certificates"},
	{"tls-min-version tlsMinVersion", allowsOlderTLS, "the minimum TLS version"},
	{"tls-cipher-suites cipher-suites tlsCipherSuites", isRemoved, "the restriction of TLS cipher suites"},
	{"*-crl-file *-cert-allowed-*", isRemoved, "the restriction of accepted certificates"},
	{"serverTLSBootstrap rotate-server-certificates", stopsBeingOn, "a kubelet serving certificate from the cluster's CA"},
	{"protectKernelDefaults protect-kernel-defaults", stopsBeingOn, "the protection of the kernel's settings"},
	{"seccompDefault seccomp-default", stopsBeingOn, "the default seccomp profile of pods"},
	{"podPidsLimit pod-max-pids", isRemoved, "the limit on each pod's processes"},
}

// ProtectionLost returns what a change gives up. For example, removing --audit-policy-file ends audit logging.
// [Opens] covers the changes that let anybody in.
func ProtectionLost(p c.Program, change Change) Protection {
	name := strings.TrimPrefix(change.Setting, "--")
	switch {
	case change.From == change.To:
		return ""
	case p == c.APIServer && name == "enable-admission-plugins":
		return entriesLost("admission by ", change.From, change.To)
	case p == c.APIServer && name == "disable-admission-plugins":
		return entriesLost("admission by ", change.To, change.From)
	}
	for _, rule := range protectionRules {
		if matchesAny(rule.settings, name) && rule.isLostBy(change) {
			return rule.protection
		}
	}
	return ""
}

// entriesLost names the entries that only the first list has.
func entriesLost(prefix, first, second string) Protection {
	lost := slices.DeleteFunc(entries(first), func(entry string) bool { return slices.Contains(entries(second), entry) })
	if len(lost) == 0 {
		return ""
	}
	return Protection(prefix + strings.Join(lost, ", "))
}

func isRemoved(change Change) bool { return wasSet(change) && (change.To == "" || change.To == Empty) }

func stopsBeingOn(change Change) bool {
	return isTurnedOn(Change{To: change.From}) && !isTurnedOn(change)
}

func stopsBeingOff(change Change) bool {
	return isTurnedOff(Change{To: change.From}) && !isTurnedOff(change)
}

// allowsOlderTLS relies on the names of the versions, which sort by age: VersionTLS12, VersionTLS13.
func allowsOlderTLS(change Change) bool { return change.To < change.From }

// IsDowngrade reports whether the second image has an older version than the first. It is false if a tag is no version.
func IsDowngrade(fromImage, toImage string) bool {
	from, err := version.ParseGeneric(kube.ImageTag(fromImage))
	if err != nil {
		return false
	}
	to, err := version.ParseGeneric(kube.ImageTag(toImage))
	return err == nil && to.LessThan(from)
}
