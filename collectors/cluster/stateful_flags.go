package cluster

import "strings"

// A StatefulFlag is a flag that stored data or issued credentials depend on. Dropping it locks them out.
type StatefulFlag struct {
	Name       string
	Dependents string // a plural noun phrase
	// Additive says that an instance can be given another's value without losing access to anything. Otherwise only
	// one value is right, and spreading the wrong one does as much harm as dropping the right one.
	Additive bool

	byDefault bool // kubeadm sets it once
}

// StatefulFlags lists them, for all components.
func StatefulFlags() []StatefulFlag {
	const tokens, certificates, objects = "issued tokens", "issued certificates", "stored objects"
	return []StatefulFlag{
		{Name: "encryption-provider-config", Dependents: "encrypted objects", Additive: true},
		{Name: "service-account-key-file", Dependents: tokens, Additive: true, byDefault: true},
		{Name: "service-account-issuer", Dependents: tokens, Additive: true, byDefault: true},
		{Name: "api-audiences", Dependents: tokens, Additive: true},
		{Name: "oidc-issuer-url", Dependents: tokens, Additive: true},
		{Name: "authentication-config", Dependents: tokens, Additive: true},
		{Name: "authentication-token-webhook-config-file", Dependents: tokens, Additive: true},
		{Name: "token-auth-file", Dependents: tokens, Additive: true},
		{Name: "client-ca-file", Dependents: certificates, Additive: true, byDefault: true},
		{Name: "requestheader-client-ca-file", Dependents: certificates, Additive: true, byDefault: true},
		{Name: "root-ca-file", Dependents: certificates, Additive: true, byDefault: true},
		{Name: "trusted-ca-file", Dependents: certificates, Additive: true, byDefault: true},
		{Name: "peer-trusted-ca-file", Dependents: certificates, Additive: true, byDefault: true},
		{Name: "service-account-signing-key-file", Dependents: tokens, byDefault: true},
		{Name: "service-account-private-key-file", Dependents: tokens, byDefault: true},
		{Name: "cluster-signing-cert-file", Dependents: certificates, byDefault: true},
		{Name: "etcd-prefix", Dependents: objects},
		{Name: "etcd-servers-overrides", Dependents: objects},
		{Name: "service-cluster-ip-range", Dependents: "allocated Service IPs", byDefault: true},
		{Name: "cluster-cidr", Dependents: "allocated pod CIDRs", byDefault: true},
	}
}

// AddedTo reports whether an instance has the flag beyond what kubeadm sets by default.
func (f StatefulFlag) AddedTo(i Instance) bool {
	value, set := i.Flags[f.Name]
	return set && (!f.byDefault || f.Additive && strings.Contains(value, ","))
}
