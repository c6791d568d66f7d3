package repair

import (
	"maps"
	"strings"

	"github.com/ktriage/ktriage/internal/model/kubeadm"
)

const etc = "/etc/kubernetes/"

// defaultFiles returns the files that every version of kubeadm passes to a component, by flag.
func defaultFiles(component string) map[string]string {
	p, _ := kubeadm.Expected(component, 0, kubeadm.Config{}, kubeadm.Node{})
	maps.DeleteFunc(p.Flags, func(_, value string) bool { return !strings.HasPrefix(value, etc) })
	return p.Flags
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
