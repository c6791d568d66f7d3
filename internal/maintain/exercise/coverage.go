package exercise

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/imagetag"
)

// The duties of a program, as exercises.
type duties struct {
	watched   []Name // are cheap enough for every restart
	main      []Name // show that the program does its job
	dependent []Name // are other programs' work, which some of its settings can stop
}

func dutiesOf(program host.Role) duties {
	switch program {
	case host.APIServer:
		return duties{
			watched:   []Name{Read, Write, Identities, Denial, EarlierTokens, NewToken, Aggregation, APIEndpoint, PodLogs},
			main:      []Name{Read, Write, Identities},
			dependent: []Name{Admit, Reconcile, Schedule, StartPods},
		}
	case host.Etcd:
		return duties{watched: []Name{Read, Write, EtcdAlarms, EtcdPeers}, main: []Name{Read, Write, EtcdAlarms}}
	case host.Controllers:
		return duties{main: []Name{Reconcile, Leadership}, dependent: []Name{StartPods}}
	case host.Scheduler:
		return duties{main: []Name{Schedule, Leadership}}
	case host.Kubelet:
		return duties{watched: []Name{NodeReady, RunningPods, PodLogs}, main: []Name{NodeReady, RunningPods, StartPods}}
	}
	return duties{}
}

// A rule says that some exercises show whether the values of some settings work.
type rule struct {
	settings  string // separated by spaces; a final * matches any rest
	exercises []Name
	// A limit that is lowered may pass on an idle cluster, and fail later.
	isLimit   bool
	byDefault string
	// only, if set, restricts the rule to some changes.
	only func(Change) bool
}

func covers(settings string, exercises ...Name) rule {
	return rule{settings: settings, exercises: exercises}
}

func limit(settings, byDefault string, exercises ...Name) rule {
	return rule{settings: settings, exercises: exercises, isLimit: true, byDefault: byDefault}
}

func (r rule) when(only func(Change) bool) rule {
	r.only = only
	return r
}

func isAdded(c Change) bool { return c.From == "" }

func isReplaced(c Change) bool { return c.From != "" && c.To != "" }

func keepsMinorVersion(c Change) bool { return imagetag.Minor(c.From) == imagetag.Minor(c.To) }

// hasBuiltInAuthorizers is false if a webhook or a policy file may authorize users whose credentials the node lacks.
func hasBuiltInAuthorizers(c Change) bool {
	return !strings.Contains(c.From+c.To, "Webhook") && !strings.Contains(c.From+c.To, "ABAC")
}

// rulesOf is an allow list. It leaves out a setting whose effect comes later (timeouts, Lease durations, compaction,
// certificate signing, CIDRs), reaches clients elsewhere (OIDC, bootstrap tokens, ciphers, addresses, ports), or is wider
// than any exercise (feature gates, --controllers, encryption). The defaults are those of Kubernetes 1.34 and etcd 3.6.
func rulesOf(program host.Role) []rule {
	main := dutiesOf(program).main
	if main == nil {
		return nil
	}
	rules := []rule{
		// These affect no function of a process that runs and passes its probes.
		covers("--v --vmodule --log-level --log-format --logging-format --log-flush-frequency --profiling --contention-profiling " +
			"--enable-pprof --metrics --listen-metrics-urls --audit-log-max* logging.* healthzPort healthzBindAddress enableProfilingHandler"),
		// Without its host, the kubelet would send a probe elsewhere than ktriage does.
		covers("container.livenessProbe.httpGet.* container.readinessProbe.httpGet.* container.startupProbe.httpGet.*").when(isReplaced),
		covers("--kubeconfig", main...),
		covers("container.image", main...).when(keepsMinorVersion),
		covers("container.volumeMounts* spec.volumes*", main...).when(isAdded),
		limit("container.resources.limits.*", "", main...),
	}
	switch program {
	case host.APIServer:
		return append(rules,
			covers("--etcd-servers --etcd-cafile --etcd-certfile --etcd-keyfile --audit-policy-file --audit-log-path", main...),
			covers("--client-ca-file", Read, Identities),
			covers("--tls-cert-file --tls-private-key-file --advertise-address", Read, Identities, APIEndpoint),
			covers("--authorization-mode", Read, Write, Identities, Denial, Reconcile, StartPods).when(hasBuiltInAuthorizers),
			// The issuer, audience and signing key also decide whether other API servers accept this one's tokens.
			covers("--service-account-key-file", EarlierTokens, NewToken),
			covers("--enable-admission-plugins", Write, Identities, Admit, StartPods),
			covers("--kubelet-client-certificate --kubelet-client-key", PodLogs),
			covers("--proxy-client-cert-file --proxy-client-key-file --enable-aggregator-routing", Aggregation),
			limit("--max-requests-inflight", "400", main...),
			limit("--max-mutating-requests-inflight", "200", main...))
	case host.Etcd:
		return append(rules,
			covers("--cert-file --key-file --trusted-ca-file", main...),
			covers("--peer-cert-file --peer-key-file --peer-trusted-ca-file", EtcdPeers, Write),
			limit("--quota-backend-bytes", "2Gi", main...),
			limit("--max-request-bytes", "1536Ki", main...))
	case host.Controllers:
		return append(rules,
			covers("--use-service-account-credentials --leader-elect", main...),
			limit("--kube-api-qps --concurrent-gc-syncs", "20", main...),
			limit("--kube-api-burst", "30", main...),
			limit("--concurrent-deployment-syncs --concurrent-replicaset-syncs", "5", main...))
	case host.Scheduler:
		return append(rules, covers("--leader-elect", main...), limit("--kube-api-qps", "50", main...), limit("--kube-api-burst", "100", main...))
	}
	return append(rules,
		covers("staticPodPath cgroupDriver containerRuntimeEndpoint", main...),
		covers("clusterDNS clusterDomain", DNS),
		covers("authentication.x509.clientCAFile tlsCertFile tlsPrivateKeyFile enableServer enableDebuggingHandlers", PodLogs),
		limit("maxPods", "110", NodeReady, RunningPods),
		limit("podsPerCore", "", NodeReady, RunningPods),
		limit("kubeAPIQPS", "50", NodeReady),
		limit("kubeAPIBurst", "100", NodeReady))
}

func ruleFor(program host.Role, change Change) (rule, bool) {
	matches := func(pattern string) bool {
		prefix, isOpen := strings.CutSuffix(pattern, "*")
		return pattern == change.Setting || (isOpen && strings.HasPrefix(change.Setting, prefix))
	}
	for _, r := range rulesOf(program) {
		if slices.ContainsFunc(strings.Fields(r.settings), matches) && (r.only == nil || r.only(change)) {
			return r, true
		}
	}
	return rule{}, false
}
