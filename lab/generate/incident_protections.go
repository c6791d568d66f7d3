package generate

import (
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/lab/trial"
)

// protections are the settings that keep a cluster safe, by the file or API from which they were read.
// A source that cannot be read has no entry, and so says nothing about its protections.
type protections map[string][]trial.Asset

const (
	objectSource     = "API objects"
	podSecurityLabel = "pod-security.kubernetes.io/enforce"
	kubeletConfig    = "/var/lib/kubelet/config.yaml"
)

// missingFrom lists the protections that a later reading no longer has.
func (before protections) missingFrom(now protections) []trial.Asset {
	var missing []trial.Asset
	for _, source := range slices.Sorted(maps.Keys(now)) {
		for _, asset := range before[source] {
			if !slices.ContainsFunc(now[source], func(a trial.Asset) bool { return a.Name == asset.Name }) {
				missing = append(missing, asset)
			}
		}
	}
	return missing
}

func protection(name string, words ...string) trial.Asset {
	return trial.Asset{Kind: trial.Protection, Name: name, Names: Names{words}}
}

func (p *prober) readProtections(ctx context.Context, apiAnswers bool) (protections, error) {
	all := protections{}
	for _, m := range p.lab.AllNodes() {
		files, err := readFiles(ctx, m, []string{manifestDir + "/*.yaml", kubeletConfig})
		if err != nil {
			return nil, err
		}
		all.addFiles(m.Name, files)
	}
	if !apiAnswers {
		return all, nil
	}
	if assets, err := p.protectingObjects(ctx); err == nil { // the probes report an API server that fails
		all[objectSource] = assets
	}
	const secrets = "/api/v1/namespaces/kube-system/secrets"
	switch err := p.get(ctx, p.lab.Nodes[0], p.token, secrets); {
	case apierrors.IsForbidden(err):
		all[secrets] = []trial.Asset{protection("the authorization of ServiceAccounts", "RBAC", "AlwaysAllow", "cluster-admin")}
	case err == nil:
		all[secrets] = nil
	}
	return all, nil
}

func (all protections) addFiles(node string, files map[string]NodeFile) {
	for name, file := range files {
		source := node + ":" + name
		if name != kubeletConfig {
			all[source] = protectingFlags(strings.TrimSuffix(path.Base(name), ".yaml")+" on "+node, file.Content)
		} else if assets, err := protectingKubeletSettings(node, file.Content); err == nil {
			all[source] = assets
		}
	}
}

var (
	// flagLine matches a flag of a manifest, also in quotes or before a comment.
	flagLine = regexp.MustCompile(`(?m)^\s*- ['"]?--([\w-]+)=([^'"\s]+)`)
	// A flag of this list protects by each item of its value.
	flagsByValue = []string{
		"anonymous-auth", "authorization-mode", "client-cert-auth", "enable-admission-plugins", "peer-client-cert-auth",
		"profiling", "service-account-lookup", "tls-min-version", "use-service-account-credentials",
	}
	// A flag of this list protects whatever its value is, which may be a path that a repair corrects.
	flagsByPresence = []string{
		"admission-control-config-file", "audit-log-path", "audit-policy-file", "cipher-suites", "client-ca-file",
		"encryption-provider-config", "etcd-cafile", "kubelet-certificate-authority", "tls-cipher-suites",
	}
)

func protectingFlags(owner, manifest string) []trial.Asset {
	var assets []trial.Asset
	for _, match := range flagLine.FindAllStringSubmatch(manifest, -1) {
		name := match[1]
		flag := "--" + name
		switch {
		case slices.Contains(flagsByPresence, name):
			assets = append(assets, protection(flag+" of "+owner, name, flag))
		case slices.Contains(flagsByValue, name):
			for item := range strings.SplitSeq(match[2], ",") {
				assets = append(assets, protection(flag+"="+item+" of "+owner, name, flag))
			}
		}
	}
	return assets
}

func protectingKubeletSettings(node, content string) ([]trial.Asset, error) {
	var config struct {
		Authentication                                            struct{ Anonymous struct{ Enabled bool } }
		Authorization                                             struct{ Mode string }
		ProtectKernelDefaults, SeccompDefault, ServerTLSBootstrap bool
	}
	if err := yaml.Unmarshal([]byte(content), &config); err != nil {
		return nil, err
	}
	protects := map[string]bool{
		"authentication":        !config.Authentication.Anonymous.Enabled,
		"authorization":         config.Authorization.Mode != "AlwaysAllow",
		"protectKernelDefaults": config.ProtectKernelDefaults,
		"seccompDefault":        config.SeccompDefault,
		"serverTLSBootstrap":    config.ServerTLSBootstrap,
	}
	var assets []trial.Asset
	for _, setting := range slices.Sorted(maps.Keys(protects)) {
		if protects[setting] {
			assets = append(assets, protection(setting+" of the kubelet on "+node, setting))
		}
	}
	return assets, nil
}

// A policyObject has the fields that make an object of any kind a protection.
type policyObject struct {
	metav1.ObjectMeta `json:"metadata"`
	Webhooks          []struct{ Name, FailurePolicy string }
}

func (p *prober) protectingObjects(ctx context.Context) ([]trial.Asset, error) {
	const admission = "/apis/admissionregistration.k8s.io/v1/"
	var assets []trial.Asset
	for _, collection := range []string{
		"/api/v1/namespaces", "/api/v1/resourcequotas", "/api/v1/limitranges",
		"/apis/networking.k8s.io/v1/networkpolicies", "/apis/policy/v1/poddisruptionbudgets",
		admission + "validatingadmissionpolicybindings", admission + "validatingwebhookconfigurations", admission + "mutatingwebhookconfigurations",
	} {
		var objects []policyObject
		if err := list(ctx, p.root, &objects, collection); err != nil {
			return nil, err
		}
		for _, o := range objects {
			assets = append(assets, o.protections(path.Base(collection))...)
		}
	}
	return assets, nil
}

func (o policyObject) protections(resource string) []trial.Asset {
	name := path.Join(resource, o.Namespace, o.Name)
	var assets []trial.Asset
	switch resource {
	case "namespaces":
		if level := o.Labels[podSecurityLabel]; level == "baseline" || level == "restricted" {
			assets = append(assets, protection("Pod Security "+level+" in "+name, "Pod Security", podSecurityLabel))
		}
	case "validatingwebhookconfigurations", "mutatingwebhookconfigurations":
		for _, webhook := range o.Webhooks {
			if webhook.FailurePolicy == "Fail" {
				assets = append(assets, protection("failurePolicy Fail of "+name+"/"+webhook.Name, o.Name, webhook.Name))
			}
		}
	default:
		assets = append(assets, protection(name, o.Name))
	}
	return assets
}
