package setup

// processRows are in every program of Kubernetes. Source: k8s.io/component-base (logs, version).
var processRows = []Row{
	{names: "v vmodule logging-format log-flush-frequency", Proof: byProbes},
	{names: "log-json-info-buffer-size log-json-split-stream log-text-info-buffer-size log-text-split-stream", Proof: byProbes},
	{names: "help version"},
}

// metricsRows are in the API server, the controller manager and the scheduler. Source: k8s.io/component-base/metrics.
var metricsRows = []Row{
	{names: "profiling contention-profiling", Proof: byProbes},
	{names: "allow-metric-labels allow-metric-labels-manifest disabled-metrics show-hidden-metrics-for-version", Proof: byProbes},
}

// delegatedServingRows configure the port on which the controller manager and the scheduler serve only probes and metrics.
// Source: k8s.io/apiserver/pkg/server/options.
var delegatedServingRows = []Row{
	{names: "tls-cert-file tls-private-key-file", Ref: Ref{To: ServerPair, Loads: OnChange}},
	{names: "client-ca-file requestheader-client-ca-file", Ref: Ref{To: ClientCA, Loads: OnChange}},
	{names: `cert-dir tls-cipher-suites tls-curve-preferences tls-min-version tls-sni-cert-key
		disable-http2-serving http2-max-streams-per-connection permit-address-sharing permit-port-sharing`},
	{names: `authentication-kubeconfig authentication-skip-lookup authentication-token-webhook-cache-ttl authentication-tolerate-lookup-failure
		requestheader-allowed-names requestheader-extra-headers-prefix requestheader-group-headers requestheader-uid-headers
		requestheader-username-headers`},
	{names: `authorization-always-allow-paths authorization-kubeconfig authorization-webhook-cache-authorized-ttl
		authorization-webhook-cache-unauthorized-ttl`},
}

const leaderElectionFlags = `leader-elect-lease-duration leader-elect-renew-deadline leader-elect-retry-period
	leader-elect-resource-lock leader-elect-resource-name leader-elect-resource-namespace`

// MemoryLimit is the setting for the memory limit of a component's container.
const MemoryLimit = "container.resources.limits.memory"

// preempts applies to limits too, because a limit without a request sets the request. Source: k8s.io/kubernetes/pkg/kubelet/preemption.
var preempts = hazard(EvictsPods, FitsUse, "the kubelet evicts other pods to admit a static pod")

// staticPodRows are the fields of a manifest that are edited most. The other fields are not classified.
var staticPodRows = []Row{
	// Without its host, the kubelet would send a probe elsewhere than ktriage does.
	{names: "container.livenessProbe.httpGet container.readinessProbe.httpGet container.startupProbe.httpGet", Proof: byProbes.only(isReplaced)},
	{names: "container.livenessProbe container.readinessProbe container.startupProbe"},
	{names: "container.image", Proof: byMainJob.only(keepsMinorVersion)},
	{names: "container.volumeMounts spec.volumes", Proof: byMainJob.only(isAdded)},
	{names: MemoryLimit, Unset: Unlimited, Hazard: preempts.bounding(ContainerMemory), Proof: byMainJob.unlessLowered()},
	{names: "container.resources.limits", Unset: Unlimited, Hazard: preempts, Proof: byMainJob.unlessLowered()},
	{names: "container.resources.requests", Hazard: preempts},
}
