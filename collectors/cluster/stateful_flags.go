package cluster

import "strings"

// A StatefulFlag is a flag that stored data or issued credentials depend on. Dropping it locks them out.
type StatefulFlag struct {
	Name       string
	Dependents string // a plural noun phrase
	Spread     Spread
	// Caution is what else an instance needs when it is given the flag, as an imperative.
	Caution string
	// Excludes is a flag beside which the component does not start.
	Excludes string
	// InTokens says that the value is compared with a token's claims, so it must not contain an instance's own address.
	InTokens bool

	byDefault bool // kubeadm sets it once
}

// A Spread says whether an instance can be given another's value without losing access to anything.
type Spread int

// The kinds of Spread.
const (
	Unique     Spread = iota // only one value is right; spreading the wrong one does as much harm as dropping the right one
	Addable                  // it can be added where it is missing, but a second value replaces the first
	Extensible               // the flag or its file holds several entries
)

// StatefulFlags lists them, for all components.
func StatefulFlags() []StatefulFlag {
	const tokens, certificates, objects = "issued tokens", "issued certificates", "stored objects"
	return []StatefulFlag{
		{
			Name: "encryption-provider-config", Dependents: "encrypted objects", Spread: Extensible,
			Caution: "first make sure that the file's providers include identity, or objects that were stored unencrypted become unreadable",
		},
		{Name: "service-account-key-file", Dependents: tokens, Spread: Extensible, byDefault: true},
		{Name: "service-account-issuer", Dependents: tokens, Spread: Extensible, InTokens: true, byDefault: true},
		{
			Name: "api-audiences", Dependents: tokens, Spread: Extensible, InTokens: true,
			Caution: "list each --service-account-issuer too, which is the audience where the flag is not set",
		},
		{
			Name: "oidc-issuer-url", Dependents: tokens, Spread: Addable, Excludes: "authentication-config",
			Caution: "add the other --oidc-* flags in the same edit, or the API server does not start",
		},
		{Name: "authentication-config", Dependents: tokens, Spread: Extensible, Excludes: "oidc-issuer-url"},
		{Name: "authentication-token-webhook-config-file", Dependents: tokens, Spread: Addable},
		{Name: "token-auth-file", Dependents: tokens, Spread: Extensible, Caution: "first check who its tokens let in"},
		{Name: "client-ca-file", Dependents: certificates, Spread: Extensible, byDefault: true},
		{Name: "requestheader-client-ca-file", Dependents: certificates, Spread: Extensible, byDefault: true},
		{Name: "root-ca-file", Dependents: certificates, Spread: Extensible, byDefault: true},
		{Name: "trusted-ca-file", Dependents: certificates, Spread: Extensible, byDefault: true},
		{Name: "peer-trusted-ca-file", Dependents: certificates, Spread: Extensible, byDefault: true},
		{Name: "service-account-signing-key-file", Dependents: tokens, byDefault: true},
		{Name: "service-account-private-key-file", Dependents: tokens, byDefault: true},
		{Name: "cluster-signing-cert-file", Dependents: certificates, byDefault: true},
		{Name: "etcd-prefix", Dependents: objects},
		{Name: "etcd-servers-overrides", Dependents: objects},
		{Name: "service-cluster-ip-range", Dependents: "allocated Service IPs", byDefault: true},
		{Name: "cluster-cidr", Dependents: "allocated pod CIDRs", byDefault: true},
	}
}

// LookupStatefulFlag finds one of [StatefulFlags] by its name without dashes.
func LookupStatefulFlag(name string) (StatefulFlag, bool) {
	for _, f := range StatefulFlags() {
		if f.Name == name {
			return f, true
		}
	}
	return StatefulFlag{}, false
}

// AddedTo reports whether an instance has the flag beyond what kubeadm sets by default.
func (f StatefulFlag) AddedTo(i Instance) bool {
	value, set := i.Flags[f.Name]
	return set && (!f.byDefault || f.Spread == Extensible && strings.Contains(value, ","))
}
