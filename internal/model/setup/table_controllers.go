package setup

import "slices"

// twoHeartbeats is the least time in which a node can miss one renewal of its Lease. A kubelet renews it every 10s by default.
const twoHeartbeats = "20s"

var releasesEvictions = hazard(EvictsPods, NodesReady, "the pods of NotReady nodes can be evicted sooner")

// controllerManagerRows come from k8s.io/controller-manager/options, k8s.io/cloud-provider/options and, in k8s.io/kubernetes,
// from cmd/kube-controller-manager/app/options and pkg/controller.
var controllerManagerRows = []Row{
	// The client, and which controllers run.
	{names: "!kubeconfig", serves: reconcile, Ref: Ref{To: Kubeconfig}, Proof: byMainJob},
	{names: "!use-service-account-credentials leader-elect", serves: reconcile, Proof: byMainJob},
	{names: leaderElectionFlags + " leader-elect-recovery-deadline", serves: reconcile},
	{names: "master kube-api-content-type enable-leader-migration leader-migration-config", serves: reconcile},
	{names: "controllers", serves: reconcile, Hazard: releasesEvictions.only(resumesEvictions)},
	{names: "controller-start-interval enable-garbage-collector feature-gates emulated-version min-compatibility-version", serves: reconcile},
	{names: "bind-address secure-port", Ref: Ref{To: Bind, Default: "10257"}},
	{names: "controller-shutdown-timeout"},

	// Throughput.
	{names: "kube-api-qps concurrent-gc-syncs", serves: reconcile, Unset: "20", Proof: byMainJob.unlessLowered()},
	{names: "kube-api-burst", serves: reconcile, Unset: "30", Proof: byMainJob.unlessLowered()},
	{names: "concurrent-deployment-syncs concurrent-replicaset-syncs", serves: reconcile, Unset: "5", Proof: byMainJob.unlessLowered()},
	{names: `concurrent-cron-job-syncs concurrent-daemonset-syncs concurrent-device-taint-eviction-syncs concurrent-disruption-syncs
		concurrent-ephemeralvolume-syncs concurrent-horizontal-pod-autoscaler-syncs concurrent-job-syncs concurrent-namespace-syncs
		concurrent-rc-syncs concurrent-resource-quota-syncs concurrent-resourceclaim-syncs concurrent-serviceaccount-token-syncs
		concurrent-eviction-request-syncs concurrent-imperative-eviction-responder-syncs
		concurrent-statefulset-syncs concurrent-ttl-after-finished-syncs concurrent-validating-admission-policy-status-syncs`, serves: reconcile},
	{names: "min-resync-period namespace-sync-period resource-quota-sync-period", serves: reconcile},

	// Workloads.
	{names: `horizontal-pod-autoscaler-cpu-initialization-period horizontal-pod-autoscaler-downscale-delay
		horizontal-pod-autoscaler-downscale-stabilization horizontal-pod-autoscaler-initial-readiness-delay
		horizontal-pod-autoscaler-sync-period horizontal-pod-autoscaler-tolerance horizontal-pod-autoscaler-upscale-delay`, serves: reconcile},
	{names: "terminated-pod-gc-threshold", Unset: "12500", Hazard: deletesSooner("finished pods and their logs")},

	// Services.
	{names: "concurrent-endpoint-syncs concurrent-service-endpoint-syncs concurrent-service-syncs", serves: slices.Concat(reconcile, services)},
	{names: `endpoint-updates-batch-period endpointslice-updates-batch-period max-endpoints-per-slice
		mirroring-concurrent-service-endpoint-syncs mirroring-endpointslice-updates-batch-period mirroring-max-endpoints-per-subset`, serves: services},

	// Nodes.
	{
		names: "node-monitor-grace-period", serves: pods, Unset: "40s", // 50s from 1.32
		Hazard: hazard(EvictsPods, Refuse, "healthy nodes can count as unreachable, and their pods are then evicted").only(loweredBelow(twoHeartbeats)),
	},
	{names: "node-eviction-rate", serves: pods, Unset: "0.1", Hazard: releasesEvictions.only(isRaised)},
	{names: "secondary-node-eviction-rate", serves: pods, Unset: "0.01", Hazard: releasesEvictions.only(isRaised)},
	{names: "unhealthy-zone-threshold", serves: pods, Unset: "0.55", Hazard: releasesEvictions.only(isRaised)},
	{names: "large-cluster-size-threshold", serves: pods, Unset: "50", Hazard: releasesEvictions.only(isLowered)},
	{names: "node-monitor-period node-startup-grace-period node-sync-period", serves: pods},

	// Pod networks.
	{names: "cluster-cidr", serves: pods, Hazard: allocations, Dependents: "allocated pod CIDRs", Shared: kubeadmValue},
	{
		names: "allocate-node-cidrs cidr-allocator-type node-cidr-mask-size node-cidr-mask-size-ipv4 node-cidr-mask-size-ipv6", serves: pods,
		Hazard: hazard(InvalidatesAllocations, Warn, "a node keeps the pod CIDR that it is given, even after an undo"),
	},
	{names: "service-cluster-ip-range"}, // it is only kept out of the pod CIDRs

	// The cloud providers that were built in until 1.30.
	{
		names:  "cloud-provider",
		Hazard: hazard(EvictsPods, Refuse, "Nodes that the provider does not find can be deleted with their pods").only(becomesOtherThan("", "external")),
	},
	{names: "cloud-config", Hazard: hazard(EvictsPods, NodesReady, "NotReady Nodes that the provider does not find are deleted with their pods").only(isSet)},
	{names: "allow-untagged-cloud cloud-provider-gce-lb-src-cidrs cluster-name configure-cloud-routes external-cloud-volume-plugin route-reconciliation-period"},

	// Volumes.
	{
		names: "disable-force-detach-on-timeout", serves: pods, Unset: "false",
		Hazard: hazard(LosesData, NodesReady, "volumes that NotReady nodes still have mounted are detached by force").only(isTurnedOff),
	},
	{names: "attach-detach-reconcile-sync-period disable-attach-detach-reconcile-sync", serves: pods},
	{names: "enable-dynamic-provisioning enable-hostpath-provisioner pvclaimbinder-sync-period", serves: schedule},
	{names: "flex-volume-plugin-dir volume-host-allow-local-loopback volume-host-cidr-denylist"},
	// The recycler only empties volumes that were released with the policy Recycle.
	{names: `pv-recycler-increment-timeout-nfs pv-recycler-minimum-timeout-hostpath pv-recycler-minimum-timeout-nfs
		pv-recycler-pod-template-filepath-hostpath pv-recycler-pod-template-filepath-nfs pv-recycler-timeout-increment-hostpath`},

	// Credentials.
	{
		names: "root-ca-file", serves: pods, Ref: Ref{To: ServerCA},
		Hazard: hazard(InvalidatesCredentials, TrustsAPIServer, ""), Dependents: issuedCertificates, Shared: kubeadmBundle,
	},
	{names: "service-account-private-key-file", Ref: Ref{To: PrivateKey}, Hazard: credentials, Dependents: issuedTokens, Shared: kubeadmValue},
	{
		names: "cluster-signing-cert-file cluster-signing-key-file", Ref: Ref{To: ClientPair, Loads: OnChange},
		Hazard: credentials, Dependents: issuedCertificates, Shared: kubeadmValue,
	},
	{
		names: `cluster-signing-kube-apiserver-client-cert-file cluster-signing-kube-apiserver-client-key-file
			cluster-signing-kubelet-client-cert-file cluster-signing-kubelet-client-key-file cluster-signing-kubelet-serving-cert-file
			cluster-signing-kubelet-serving-key-file cluster-signing-legacy-unknown-cert-file cluster-signing-legacy-unknown-key-file
			service-serving-signer-cert service-serving-signer-key service-serving-trust-bundle`,
		Hazard: locksOut("new certificates are rejected unless their CA is trusted"),
	},
	{names: "cluster-domain", Unset: "cluster.local", Hazard: locksOut("new serving certificates of Services have other DNS names")},
	{names: "cluster-signing-duration", Unset: "8760h", Hazard: locksOut("new certificates expire sooner").only(isLowered)},
	{
		names: "legacy-service-account-token-clean-up-period", serves: authn, Unset: "8760h",
		Hazard: hazard(InvalidatesCredentials, Refuse, "tokens that were unused for that long are invalidated, and their Secrets are deleted").only(isLowered),
	},
}
