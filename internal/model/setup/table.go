package setup

import (
	"path"
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
)

// A Row describes settings of one program: the functions that they serve, and what they refer to.
type Row struct {
	Program c.Program
	// names are flags without their dashes, or fields of the kubelet's configuration. A final * matches any rest, and an initial !
	// marks a setting that those functions cannot do without.
	names  string
	serves []c.Kind
	Ref
}

// A Ref is what the settings of a row refer to.
type Ref struct {
	To      Referent
	Loads   Loading
	Default string // of a port
	// VerifiedBy has the CA settings at the other end of a certificate's connections. The first that the node has counts.
	VerifiedBy []Name
	Verifier   string // that end, in a sentence
	// ServesWith is a setting that names a separate client certificate. With it, this pair is only a server's.
	ServesWith string
}

// A Name is a setting of a program.
type Name struct {
	Program c.Program
	Setting string
}

// A Referent is a kind of thing that a setting names.
type Referent int

// The referents. A row of a pair has two names: the public half, and the private key.
const (
	Nothing    Referent = iota
	Bind                // two names: the address and the port of a program's only listener
	ClientURLs          // on which etcd listens for the API server
	ProbeURLs           // on which it answers health checks
	OtherURLs           // on which it listens for anything else
	EtcdServers
	AnyFile // this and all that follow are files
	Kubeconfig
	ServerCA // which may be a server's own certificate
	ClientCA
	PrivateKey
	ServerPair // this and all that follow are pairs
	ClientPair
	SigningPair // its public half is a list of keys, and is of use alone
)

// A Loading says when a running process reads a file.
type Loading int

// The loadings. Sources: k8s.io/apiserver (pkg/server/dynamiccertificates), client-go (transport) and etcd (client/pkg/transport).
const (
	AtStart  Loading = iota
	OnChange         // but it keeps what it has if the new content is unusable
	EachUse
)

const (
	api         = c.APIServer
	controllers = c.Controllers
	kubeletCA   = "authentication.x509.clientCAFile"
)

var (
	read     = []c.Kind{c.ReadsFail}
	write    = []c.Kind{c.WritesFail}
	authn    = []c.Kind{c.AuthenticateFails}
	pods     = []c.Kind{c.StartPodsFails}
	kubelets = []c.Kind{c.ReachKubeletsFails}
	peers    = []c.Kind{c.RedundancyLost}
	dns      = []c.Kind{c.ClusterDNSFails}
)

// Table leaves out the settings that refer to nothing and serve only their own program. The first row that matches counts.
var Table = []Row{
	{api, "!etcd-servers", read, Ref{To: EtcdServers}},
	{api, "!etcd-cafile", read, Ref{To: ServerCA}},
	// It is read for each connection, but those to etcd last.
	{api, "!etcd-certfile !etcd-keyfile", read, Ref{To: ClientPair, Loads: OnChange, Verifier: "etcd", VerifiedBy: []Name{{c.Etcd, "trusted-ca-file"}}}},
	{api, "bind-address secure-port", read, Ref{To: Bind, Default: "6443"}},
	{api, "!tls-cert-file !tls-private-key-file", read, Ref{To: ServerPair, Loads: OnChange, Verifier: "a new pod", VerifiedBy: []Name{{controllers, "root-ca-file"}}}},
	{api, "etcd-* tls-* encryption-provider-config runtime-config emulated-version", read, Ref{}},
	{api, "audit-* max-requests-inflight max-mutating-requests-inflight request-timeout", write, Ref{}},
	{api, "authorization-*", []c.Kind{c.ReadsFail, c.ScheduleFails, c.ReconcileFails, c.StartPodsFails}, Ref{}},
	{api, "!client-ca-file", authn, Ref{To: ClientCA, Loads: OnChange}},
	{api, "!service-account-key-file !service-account-signing-key-file", authn, Ref{To: SigningPair}},
	{api, "!service-account-issuer service-account-* api-audiences anonymous-auth authentication-* oidc-* token-auth-file enable-bootstrap-token-auth", authn, Ref{}},
	{api, "enable-admission-plugins disable-admission-plugins admission-control-config-file allow-privileged", []c.Kind{c.AdmitFails}, Ref{}},
	{api, "advertise-address service-cluster-ip-range endpoint-reconciler-type", []c.Kind{c.ServicesFail}, Ref{}},
	{api, "!kubelet-client-certificate !kubelet-client-key", kubelets, Ref{
		To: ClientPair, Loads: EachUse, Verifier: "the kubelet", VerifiedBy: []Name{{c.Kubelet, "client-ca-file"}, {c.Kubelet, kubeletCA}, {api, "client-ca-file"}},
	}},
	{api, "kubelet-certificate-authority", kubelets, Ref{To: ServerCA}},
	{api, "kubelet-* egress-selector-config-file", kubelets, Ref{}},
	{api, "proxy-client-cert-file proxy-client-key-file", nil, Ref{
		To: ClientPair, Loads: OnChange, Verifier: "an aggregated API", VerifiedBy: []Name{{api, "requestheader-client-ca-file"}},
	}},
	{api, "requestheader-client-ca-file", nil, Ref{To: ClientCA, Loads: OnChange}},

	{controllers, "!kubeconfig", []c.Kind{c.ReconcileFails}, Ref{To: Kubeconfig}},
	{controllers, "!use-service-account-credentials controllers leader-elect* kube-api-* concurrent-*", []c.Kind{c.ReconcileFails}, Ref{}},
	{controllers, "root-ca-file", pods, Ref{To: ServerCA}},
	{controllers, "allocate-node-cidrs cluster-cidr node-*", pods, Ref{}},
	{controllers, "bind-address secure-port", nil, Ref{To: Bind, Default: "10257"}},
	{controllers, "tls-cert-file tls-private-key-file", nil, Ref{To: ServerPair, Loads: OnChange}},
	{controllers, "cluster-signing-cert-file cluster-signing-key-file", nil, Ref{To: ClientPair, Loads: OnChange}},
	{controllers, "client-ca-file requestheader-client-ca-file", nil, Ref{To: ClientCA, Loads: OnChange}},
	{controllers, "service-account-private-key-file", nil, Ref{To: PrivateKey}},

	{c.Scheduler, "!kubeconfig", []c.Kind{c.ScheduleFails}, Ref{To: Kubeconfig}},
	{c.Scheduler, "config leader-elect* kube-api-*", []c.Kind{c.ScheduleFails}, Ref{}},
	{c.Scheduler, "bind-address secure-port", nil, Ref{To: Bind, Default: "10259"}},
	{c.Scheduler, "tls-cert-file tls-private-key-file", nil, Ref{To: ServerPair, Loads: OnChange}},
	{c.Scheduler, "client-ca-file requestheader-client-ca-file", nil, Ref{To: ClientCA, Loads: OnChange}},

	{c.Etcd, "!listen-client-urls", read, Ref{To: ClientURLs, Default: "2379"}},
	{c.Etcd, "listen-client-http-urls", nil, Ref{To: OtherURLs}},
	{c.Etcd, "!listen-peer-urls", peers, Ref{To: OtherURLs}},
	{c.Etcd, "listen-metrics-urls", nil, Ref{To: ProbeURLs}},
	{c.Etcd, "!cert-file !key-file", read, Ref{To: ServerPair, Loads: EachUse, Verifier: "the API server", VerifiedBy: []Name{{api, "etcd-cafile"}}}},
	{c.Etcd, "!trusted-ca-file", read, Ref{To: ClientCA}},
	{c.Etcd, "client-cert-auth !data-dir", read, Ref{}},
	{c.Etcd, "quota-backend-bytes max-request-bytes max-txn-ops auto-compaction-*", write, Ref{}},
	{c.Etcd, "peer-cert-file peer-key-file", peers, Ref{
		To: ClientPair, Loads: EachUse, Verifier: "an etcd peer", VerifiedBy: []Name{{c.Etcd, "peer-trusted-ca-file"}}, ServesWith: "peer-client-cert-file",
	}},
	{c.Etcd, "peer-client-cert-file peer-client-key-file", peers, Ref{
		To: ClientPair, Loads: EachUse, Verifier: "an etcd peer", VerifiedBy: []Name{{c.Etcd, "peer-trusted-ca-file"}},
	}},
	{c.Etcd, "peer-trusted-ca-file", peers, Ref{To: ClientCA}},
	{c.Etcd, "peer-* election-timeout heartbeat-interval", peers, Ref{}},

	{c.Kubelet, "!staticPodPath pod-manifest-path", []c.Kind{c.ReadsFail, c.ScheduleFails, c.ReconcileFails}, Ref{}},
	{c.Kubelet, "!kubeconfig", pods, Ref{To: Kubeconfig}},
	{c.Kubelet, "!config", pods, Ref{To: AnyFile}},
	{c.Kubelet, "cgroupDriver cgroup-driver containerRuntimeEndpoint container-runtime-endpoint hostname-override maxPods max-pods podsPerCore pods-per-core " +
		"eviction* kubeReserved* systemReserved* nodeStatusUpdateFrequency nodeLeaseDurationSeconds", pods, Ref{}},
	{c.Kubelet, "resolv-conf resolvConf", dns, Ref{To: AnyFile, Loads: EachUse}},
	{c.Kubelet, "!clusterDNS !clusterDomain cluster-dns cluster-domain", dns, Ref{}},
	{c.Kubelet, "client-ca-file !" + kubeletCA, kubelets, Ref{To: ClientCA, Loads: OnChange}},
	{c.Kubelet, "tls-cert-file tls-private-key-file", kubelets, Ref{To: ServerPair}},
	{c.Kubelet, "tlsCertFile tlsPrivateKeyFile", kubelets, Ref{To: ServerPair}},
	{c.Kubelet, "authentication.* authorization.* address port node-ip tls* serverTLSBootstrap enableServer enableDebuggingHandlers", kubelets, Ref{}},
}

// A Replacement is a flag that takes the place of others. The program does not start with both, unless it ignores the others.
type Replacement struct {
	Program   c.Program
	By, names string
	Ignores   bool
	If        string // a clause, if only some values of By replace them
}

// Sources: k8s.io/kubernetes (pkg/kubeapiserver/options, cmd/kube-scheduler/app/options).
var replacements = []Replacement{
	{Program: api, By: "authorization-config", names: "authorization-*"},
	{Program: api, By: "authentication-config", names: "oidc-*"},
	{Program: api, By: "authentication-config", names: "anonymous-auth", If: "the file of --authentication-config sets anonymous"},
	{Program: api, By: "service-account-signing-endpoint", names: "service-account-key-file service-account-signing-key-file"},
	{Program: c.Scheduler, By: "config", names: "kubeconfig", Ignores: true},
}

// ReplacementOf returns the replacement of a flag. Its By is empty if there is none. The flag may have its dashes.
func ReplacementOf(p c.Program, flag string) Replacement {
	flag = strings.TrimPrefix(flag, "--")
	for _, r := range replacements {
		if r.Program == p && r.By != flag && slices.ContainsFunc(strings.Fields(r.names), func(name string) bool { return matches(name, flag) }) {
			return r
		}
	}
	return Replacement{}
}

// Ignored reports whether a program ignores a flag beside its others, whose values it is given.
func Ignored(p c.Program, flag string, value func(flag string) string) bool {
	r := ReplacementOf(p, flag)
	return r.Ignores && value(r.By) != ""
}

// IsCredential reports whether a setting's file has keys or certificates, and so cannot be empty.
func IsCredential(p c.Program, setting, file string) bool {
	row, _ := Lookup(p, setting)
	return row.To > AnyFile || setting == "encryption-provider-config" || strings.HasSuffix(setting, "kubeconfig") ||
		slices.Contains([]string{".crt", ".key", ".pub", ".pem"}, path.Ext(file))
}

// Repeatable reports whether a flag takes several values by being repeated, and not as a list with commas.
func Repeatable(flag string) bool {
	return slices.Contains([]string{"service-account-key-file", "service-account-issuer", "tls-sni-cert-key"}, strings.TrimPrefix(flag, "--"))
}

// KubeletFlags has the flag that overrides each field of the kubelet's configuration that names a file.
var KubeletFlags = map[string]string{
	kubeletCA: "client-ca-file", "tlsCertFile": "tls-cert-file", "tlsPrivateKeyFile": "tls-private-key-file", "resolvConf": "resolv-conf",
}

// Names lists the settings of a row.
func (r *Row) Names() []string { return strings.Fields(strings.ReplaceAll(r.names, "!", "")) }

// IsKey reports whether a setting of the row names a private key.
func (r *Row) IsKey(setting string) bool {
	return r.To == PrivateKey || r.To >= ServerPair && r.Names()[1] == setting
}

// Lookup returns the row of a setting, or an empty one, and whether its functions cannot do without it. A flag may have its dashes.
func Lookup(p c.Program, setting string) (r *Row, needed bool) {
	setting = strings.TrimPrefix(setting, "--")
	for i := range Table {
		if r = &Table[i]; r.Program != p {
			continue
		}
		for name := range strings.FieldsSeq(r.names) {
			if name, needed = strings.CutPrefix(name, "!"); matches(name, setting) {
				return r, needed
			}
		}
	}
	return &Row{}, false
}

func matches(name, setting string) bool {
	prefix, open := strings.CutSuffix(name, "*")
	return name == setting || open && strings.HasPrefix(setting, prefix)
}

// Serves returns the failures of the functions that a setting serves, and whether they cannot do without it.
func Serves(p c.Program, setting string) (failures []c.Kind, needed bool) {
	r, needed := Lookup(p, setting)
	return slices.Clone(r.serves), needed
}

// IsZero reports whether a value is what kubeadm writes for a field of a configuration file that it leaves at its default.
func IsZero(value string) bool {
	return slices.Contains([]string{"", "0", "0s", "false", "<nil>", "[]"}, value)
}
