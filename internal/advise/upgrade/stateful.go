package upgrade

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// oidcFlags decide which of an issuer's tokens are accepted, and as whom.
var oidcFlags = []string{"oidc-client-id", "oidc-ca-file", "oidc-signing-algs", "oidc-username-claim", "oidc-username-prefix", "oidc-groups-claim", "oidc-groups-prefix"}

// authorizerFlags select and configure the API server's authorizers.
var authorizerFlags = []string{"authorization-config", "authorization-mode", "authorization-webhook-config-file", "authorization-policy-file"}

// effectiveOIDC returns the value in effect of one of oidcFlags. Source: k8s.io/kubernetes, pkg/kubeapiserver/options/authentication.go.
func effectiveOIDC(flags map[string]string, flag string) string {
	switch value := flags[flag]; {
	case flag == "oidc-username-claim":
		return cmp.Or(value, "sub")
	case flag == "oidc-signing-algs":
		return cmp.Or(value, "RS256")
	case flag == "oidc-username-prefix" && value == "-":
		return ""
	case flag == "oidc-username-prefix" && value == "" && flags["oidc-username-claim"] != "email":
		return flags["oidc-issuer-url"] + "#"
	default:
		return value
	}
}

// dependentsOf names the stored data or credentials that depend on a flag of a program, or returns "".
func dependentsOf(program lifecycle.Program, flag string) string {
	row, _ := setup.Lookup(condition.Program(program), flag)
	return row.Dependents
}

// A rewrite is the flags of an instance before and after kubeadm writes its manifest.
type rewrite struct{ before, after map[string]string }

func rewriteOf(i instance, differences drift.List) rewrite {
	r := rewrite{i.flags, map[string]string{}}
	maps.Copy(r.after, i.flags)
	for _, d := range differences {
		if d.Aspect == drift.Flags {
			r.after[strings.TrimPrefix(d.Setting, "--")] = d.Good.Text
		}
	}
	return r
}

// locksOut reports whether something that a stateful flag accepts today would no longer be accepted.
func (r rewrite) locksOut(flag string) bool {
	before, after := r.before[flag], r.after[flag]
	switch {
	case flag == "etcd-prefix", flag == "etcd-servers-overrides":
		return false // locatesData decides
	case flag == "api-audiences":
		before, after = cmp.Or(before, r.before["service-account-issuer"]), cmp.Or(after, r.after["service-account-issuer"])
	case flag == "cluster-cidr" && r.before["allocate-node-cidrs"] != "true":
		return false
	case flag == "service-account-private-key-file":
		return false // issued tokens depend on the API server's public keys
	case flag == "service-account-signing-key-file": // likewise, but those must include the new key's
		publicKeys := strings.Split(r.after["service-account-key-file"], ",")
		return before != "" && after != "" && !slices.Contains(publicKeys, after) && !slices.Contains(publicKeys, strings.TrimSuffix(after, ".key")+".pub")
	case strings.HasPrefix(flag, "oidc-") && r.after["authentication-config"] != "":
		return false // the stored configuration moves them to that file
	case slices.Contains(oidcFlags, flag) && r.after["oidc-issuer-url"] == "":
		return false // the loss of the issuer covers it
	case slices.Contains(oidcFlags, flag) && r.before["oidc-issuer-url"] == "":
		return false // no token is accepted today
	case flag == "oidc-groups-prefix" && r.before["oidc-groups-claim"] == "":
		return false // there are no groups to rename
	case flag == "oidc-username-prefix", flag == "oidc-groups-prefix": // an added prefix also renames the subjects of role bindings
		return after != drift.IsSet && effectiveOIDC(r.before, flag) != effectiveOIDC(r.after, flag)
	case slices.Contains(oidcFlags, flag):
		before, after = effectiveOIDC(r.before, flag), effectiveOIDC(r.after, flag)
	case slices.Contains(authorizerFlags, flag) && r.before["authorization-config"] == "" && r.after["authorization-config"] != "":
		return false // the stored configuration moves them to that file
	}
	if before == "" || after == drift.IsSet {
		return false
	}
	for entry := range strings.SplitSeq(before, ",") {
		if !slices.ContainsFunc(strings.Split(after, ","), func(kept string) bool { return covers(kept, entry) }) {
			return true
		}
	}
	return false
}

// covers reports whether two entries of a list are equal, or the first is a CIDR that contains the second.
func covers(kept, entry string) bool {
	outer, outerErr := netip.ParsePrefix(kept)
	inner, innerErr := netip.ParsePrefix(entry)
	return kept == entry || (outerErr == nil && innerErr == nil && outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr()))
}

// extraArgsFields are the parts of the ClusterConfiguration that have each program's extraArgs.
var extraArgsFields = map[lifecycle.Program]string{
	lifecycle.APIServer: "apiServer", lifecycle.ControllerManager: "controllerManager", lifecycle.Scheduler: "scheduler", lifecycle.Etcd: "etcd.local",
}

// statefulLoss reports whether a difference takes away something that stored data or credentials depend on: a flag, the
// directory of its file, or a KMS plugin.
func (p *pass) statefulLoss(i instance, d drift.Drift, r rewrite) (loss, bool) {
	lossFor := func(dependents, change string) (loss, bool) {
		return loss{i.program, d.Setting, "with changed settings, which can make the " + dependents + " unusable: " + describe(d), change}, true
	}
	switch d.Aspect {
	case drift.Flags:
		flag := strings.TrimPrefix(d.Setting, "--")
		if dependents := dependentsOf(i.program, flag); dependents != "" && r.locksOut(flag) {
			return lossFor(dependents, p.howToKeep(i.program, flag, d.Present.Text))
		}
	case drift.HostPaths:
		for _, flag := range slices.Sorted(maps.Keys(i.flags)) {
			dependents, file := dependentsOf(i.program, flag), i.flags[flag]
			if dependents != "" && path.IsAbs(file) && i.Manifest != nil && kube.IsMounted([]string{d.Present.Text}, i.Manifest.OnHost(file)) {
				return lossFor(dependents, "store that directory in extraVolumes or certificatesDir, or copy its files to "+d.Good.Text+"; ktriage cannot see such a copy, so it reports this until you add a suppression to its configuration")
			}
		}
	case drift.KubeletConfig:
		if d.Setting == "authentication.x509.clientCAFile" && d.Present.Text != "" && i.flags["client-ca-file"] == "" {
			return lossFor("issued certificates", "store the present value of "+d.Setting+" in "+storeOf(i.program)+", which all nodes share")
		}
	case drift.PodFields:
		if d.Setting == "sidecars" && isKMSPlugin(i, d.Present.Text) {
			return lossFor("encrypted objects", "")
		}
	}
	return loss{}, false
}

// isKMSPlugin goes by the name of a mount or sidecar. The encryption configuration names the socket, but holds keys and is not captured.
func isKMSPlugin(i instance, name string) bool {
	return i.flags["encryption-provider-config"] != "" && strings.Contains(strings.ToLower(name), "kms")
}

// possibleKMSPlugins lists the lost sidecars and mounts that may serve a KMS plugin, although their names do not say so.
func (p *pass) possibleKMSPlugins(i instance, differences drift.List) (parts []string) {
	if i.flags["encryption-provider-config"] == "" {
		return nil
	}
	values := strings.Split(strings.Join(slices.Collect(maps.Values(i.flags)), ","), ",")
	for _, dir := range p.addedMounts(i) {
		servesFlag := slices.ContainsFunc(values, func(value string) bool { return kube.IsMounted([]string{dir}, value) })
		if !servesFlag && !isKMSPlugin(i, dir) {
			parts = append(parts, "the mount "+dir)
		}
	}
	for _, d := range differences {
		if d.Aspect == drift.PodFields && d.Setting == "sidecars" && d.Present.Text != "" && !isKMSPlugin(i, d.Present.Text) {
			parts = append(parts, "the sidecar "+d.Present.Text)
		}
	}
	return parts
}

func (p *pass) howToKeep(program lifecycle.Program, flag, value string) string {
	field := extraArgsFields[program]
	change := fmt.Sprintf("set %s to %s in %s.extraArgs", flag, value, field)
	switch {
	case value == "":
		return fmt.Sprintf("remove %s from %s.extraArgs", flag, field)
	case flag == "service-cluster-ip-range":
		return "set networking.serviceSubnet, and any " + flag + " in extraArgs, to " + value
	case flag == "cluster-cidr":
		return "set networking.podSubnet, and any " + flag + " in extraArgs, to " + value
	case flag == "oidc-issuer-url":
		change += ", with the other --oidc-* flags"
	case setup.Repeatable(flag) && strings.Contains(value, ","):
		change += ", as one entry for each value, in that order"
	}
	for file := range strings.SplitSeq(value, ",") {
		if program != lifecycle.Etcd && path.IsAbs(file) && p.lacksMount(program, file) {
			if file == value {
				file = "that file"
			}
			change += fmt.Sprintf(", and mount %s through %s.extraVolumes", file, field)
		}
	}
	return change
}
