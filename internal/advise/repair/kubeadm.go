package repair

const (
	etc     = "/etc/kubernetes/"
	pki     = etc + "pki/"
	etcdPKI = pki + "etcd/"
)

// defaultFiles holds the files that kubeadm passes to each component, by flag.
// Source: k8s.io/kubernetes, cmd/kubeadm/app/phases/controlplane/manifests.go and phases/etcd/local.go.
var defaultFiles = map[string]map[string]string{
	"kube-apiserver": {
		"client-ca-file": pki + "ca.crt", "requestheader-client-ca-file": pki + "front-proxy-ca.crt",
		"tls-cert-file": pki + "apiserver.crt", "tls-private-key-file": pki + "apiserver.key",
		"etcd-cafile":   etcdPKI + "ca.crt",
		"etcd-certfile": pki + "apiserver-etcd-client.crt", "etcd-keyfile": pki + "apiserver-etcd-client.key",
		"kubelet-client-certificate": pki + "apiserver-kubelet-client.crt", "kubelet-client-key": pki + "apiserver-kubelet-client.key",
		"proxy-client-cert-file": pki + "front-proxy-client.crt", "proxy-client-key-file": pki + "front-proxy-client.key",
		"service-account-key-file": pki + "sa.pub", "service-account-signing-key-file": pki + "sa.key",
	},
	"kube-controller-manager": {
		"kubeconfig": etc + "controller-manager.conf", "authentication-kubeconfig": etc + "controller-manager.conf",
		"authorization-kubeconfig": etc + "controller-manager.conf",
		"client-ca-file":           pki + "ca.crt", "root-ca-file": pki + "ca.crt", "requestheader-client-ca-file": pki + "front-proxy-ca.crt",
		"cluster-signing-cert-file": pki + "ca.crt", "cluster-signing-key-file": pki + "ca.key",
		"service-account-private-key-file": pki + "sa.key",
	},
	"kube-scheduler": {
		"kubeconfig": etc + "scheduler.conf", "authentication-kubeconfig": etc + "scheduler.conf",
		"authorization-kubeconfig": etc + "scheduler.conf",
	},
	"etcd": {
		"cert-file": etcdPKI + "server.crt", "key-file": etcdPKI + "server.key", "trusted-ca-file": etcdPKI + "ca.crt",
		"peer-cert-file": etcdPKI + "peer.crt", "peer-key-file": etcdPKI + "peer.key", "peer-trusted-ca-file": etcdPKI + "ca.crt",
	},
}

// otherFlags holds kubeadm's other flags, and those that operators add most often.
var otherFlags = map[string]string{
	"kube-apiserver": `advertise-address allow-privileged authorization-mode enable-admission-plugins enable-bootstrap-token-auth
		etcd-servers kubelet-preferred-address-types requestheader-allowed-names requestheader-extra-headers-prefix
		requestheader-group-headers requestheader-username-headers secure-port
		admission-control-config-file anonymous-auth audit-log-maxage audit-log-maxbackup audit-log-maxsize audit-log-path
		audit-policy-file authorization-config disable-admission-plugins event-ttl feature-gates kubelet-certificate-authority
		max-mutating-requests-inflight max-requests-inflight oidc-client-id oidc-groups-claim oidc-username-claim profiling
		runtime-config service-node-port-range tls-cipher-suites tls-min-version`,
	"kube-controller-manager": `allocate-node-cidrs bind-address cluster-cidr cluster-name controllers leader-elect
		service-cluster-ip-range use-service-account-credentials
		feature-gates kube-api-burst kube-api-qps node-cidr-mask-size node-monitor-grace-period profiling terminated-pod-gc-threshold`,
	"kube-scheduler": `bind-address leader-elect feature-gates profiling`,
	"etcd": `advertise-client-urls client-cert-auth data-dir initial-advertise-peer-urls initial-cluster initial-cluster-state
		listen-client-urls listen-metrics-urls listen-peer-urls peer-client-cert-auth snapshot-count watch-progress-notify-interval
		auto-compaction-mode auto-compaction-retention election-timeout heartbeat-interval max-request-bytes quota-backend-bytes`,
}
