package setup

import c "github.com/ktriage/ktriage/checks/condition"

// A kubelet admits all of its pods again when it starts, and fails those that it rejects (HandlePodAdditions).
const (
	rejectsPods = "the restarted kubelet can reject pods that run now"
	evictsPods  = "the kubelet can evict pods"
)

var (
	readmission        = hazard(EvictsPods, Drained, rejectsPods)
	eviction           = hazard(EvictsPods, Drained, evictsPods)
	measuredAdmission  = hazard(EvictsPods, FitsUse, rejectsPods)
	measuredThreshold  = hazard(EvictsPods, FitsUse, evictsPods).bounding(EvictionThreshold)
	starvesContainers  = hazard(RestartsContainers, Drained, "running containers can fail at the new cgroup limits")
	restartsContainers = hazard(RestartsContainers, Drained, "the kubelet can restart every container")
	otherNode          = hazard(EvictsPods, Drained, "the node's pods can be deleted as those of another node")
)

// kubeletRows come from k8s.io/kubelet/config/v1beta1 and, in k8s.io/kubernetes, from cmd/kubelet/app/options and pkg/kubelet.
// A flag that sets a field is listed only if it names a file.
var kubeletRows = []Row{
	// Where its pods and its settings come from.
	{
		names: "!staticPodPath", serves: []c.Kind{c.ReadsFail, c.ScheduleFails, c.ReconcileFails}, Proof: byMainJob,
		Hazard: hazard(RedirectsData, SameStaticPods, "the kubelet replaces its static pods").withStaticPods(),
	},
	{names: "staticPodURL staticPodURLHeader", Hazard: hazard(EvictsPods, Drained, "the kubelet replaces its static pods, and evicts others to admit them")},
	{names: "fileCheckFrequency httpCheckFrequency"},
	{
		names: "!kubeconfig", serves: pods, Ref: Ref{To: Kubeconfig}, Proof: byMainJob,
		Hazard: hazard(RedirectsData, SameCluster, "the kubelet deletes the pods that its API server does not list"),
	},
	{names: "!config", serves: pods, Ref: Ref{To: AnyFile}, Hazard: readmission},
	{names: "config-dir", serves: pods, Hazard: readmission},
	{names: "root-dir", serves: pods, Unset: "/var/lib/kubelet", Hazard: hazard(RedirectsData, Drained, "pods get new, empty emptyDir volumes")},
	{names: "featureGates", serves: pods, Hazard: readmission.only(mayTurnGateOff)},
	// Until 1.30 this gate changed the hash by which the kubelet recognises a container. AllAlpha included it.
	{names: "featureGates.InPlacePodVerticalScaling featureGates.AllAlpha", serves: pods, Hazard: readmission},
	{names: "runOnce runonce", serves: pods, Hazard: readmission.only(isTurnedOn)},

	// The Node object.
	{names: "hostname-override", serves: pods, Hazard: otherNode},
	{names: "providerID cloud-provider cloud-config", Hazard: otherNode},
	{names: "node-labels", serves: schedule, Hazard: readmission.only(losesEntry)},
	{names: "registerWithTaints", serves: schedule, Hazard: readmission.only(comesToContain("NoExecute"))},
	{names: "registerNode register-schedulable", serves: schedule},
	{
		names: "nodeLeaseDurationSeconds", serves: pods, Unset: "40",
		// It renews the Lease after a quarter of this. Above 80, one missed renewal can exceed the controller manager's 40s.
		Hazard: hazard(EvictsPods, Drained, "the node can count as unreachable between heartbeats, and its pods are then evicted").only(raisedAbove("80")),
	},
	{names: "nodeStatusUpdateFrequency", serves: pods},
	{names: "nodeStatusReportFrequency nodeStatusMaxImages"},

	// The API client.
	{names: "kubeAPIQPS", serves: pods, Unset: "50", Proof: by(TryNodeReady).unlessLowered()},
	{names: "kubeAPIBurst", serves: pods, Unset: "100", Proof: by(TryNodeReady).unlessLowered()},
	{names: "contentType configMapAndSecretChangeDetectionStrategy bootstrap-kubeconfig", serves: pods},
	{names: "rotateCertificates", Unset: "false", Hazard: locksOut("the kubelet's client certificate is not renewed before it expires").only(isTurnedOff)},
	{names: "clientCertificateKeyAlgorithm serverCertificateKeyAlgorithm", Hazard: locksOut("a peer may not accept the keys of new certificates")},
	{names: "cert-dir", Unset: "/var/lib/kubelet/pki", Hazard: locksOut("the kubelet no longer finds its certificates")},
	{names: "eventBurst eventRecordQPS"},

	// The container runtime and cgroups.
	{names: "containerRuntimeEndpoint", serves: pods, Unset: "unix:///run/containerd/containerd.sock", Hazard: restartsContainers, Proof: byMainJob},
	{names: "cgroupDriver", serves: pods, Hazard: restartsContainers.withStaticPods(), Proof: byMainJob},
	{names: "cgroupRoot", serves: pods, Unset: "/", Hazard: restartsContainers.withStaticPods()},
	{names: "cgroupsPerQOS", serves: pods, Unset: "true", Hazard: restartsContainers.withStaticPods()},
	{names: "userNamespaces.idsPerPod", serves: pods, Unset: "65536", Hazard: restartsContainers},
	{names: "kubeletCgroups systemCgroups runtime-cgroups kubeReservedCgroup systemReservedCgroup qosReserved", serves: pods, Hazard: starvesContainers.only(isSet)},
	{names: "podPidsLimit", serves: pods, Hazard: starvesContainers.only(isTightened)},
	{names: "runtimeRequestTimeout syncFrequency crashLoopBackOff.maxContainerRestartPeriod pod-infra-container-image", serves: pods},
	// These apply to containers that start afterwards.
	{names: "cpuCFSQuota cpuCFSQuotaPeriod defaultPodSysctls memorySwap.swapBehavior", serves: pods},
	{names: "memoryReservationPolicy memoryThrottlingFactor seccompDefault singleProcessOOMKill"},
	// These decide whether the kubelet itself runs.
	{names: "failCgroupV1 failSwapOn protectKernelDefaults maxOpenFiles oomScoreAdj lock-file exit-on-lock-contention"},

	// Admission.
	{
		names: "maxPods", serves: pods, Unset: "110", limit: PodsPerNode,
		Hazard: measuredAdmission.bounding(PodCount), Proof: by(TryNodeReady, TryRunningPods).unlessLowered(),
	},
	{
		names: "podsPerCore", serves: pods, Unset: Unlimited, limit: PodsPerNode,
		Hazard: measuredAdmission.bounding(PodsPerCore), Proof: by(TryNodeReady, TryRunningPods).unlessLowered(),
	},
	{
		names: `kubeReserved.cpu kubeReserved.memory kubeReserved.ephemeral-storage
			systemReserved.cpu systemReserved.memory systemReserved.ephemeral-storage`,
		serves: pods, Unset: "0", Hazard: measuredAdmission.bounding(Reservation),
	},
	{names: "kubeReserved systemReserved", serves: pods, Unset: "0", Hazard: readmission.bounding(Reservation).only(isRaised)},
	{names: "reservedSystemCPUs", serves: pods, Hazard: measuredAdmission},
	{names: "experimental-allocatable-ignore-eviction", serves: pods, Hazard: readmission},
	{names: "allowedUnsafeSysctls", serves: pods, Hazard: readmission.only(losesEntry)},
	{names: "cpuManagerPolicy topologyManagerPolicy", serves: pods, Unset: "none", Hazard: readmission.only(becomesOtherThan("none"))},
	{names: "memoryManagerPolicy", serves: pods, Unset: "None", Hazard: readmission.only(becomesOtherThan("None"))},
	{names: "topologyManagerScope", serves: pods, Unset: "container", Hazard: readmission},
	{names: "cpuManagerPolicyOptions topologyManagerPolicyOptions reservedMemory", serves: pods, Hazard: readmission},
	{names: "cpuManagerReconcilePeriod"},

	// Eviction. The defaults of evictionHard hold only while none of its signals is set.
	{names: "evictionHard.memory.available", serves: pods, Unset: "100Mi", Hazard: measuredThreshold},
	{names: "evictionHard.nodefs.available", serves: pods, Unset: "10%", Hazard: measuredThreshold},
	{names: "evictionHard.imagefs.available", serves: pods, Unset: "15%", Hazard: measuredThreshold},
	{names: "evictionHard.nodefs.inodesFree evictionHard.imagefs.inodesFree", serves: pods, Unset: "5%", Hazard: measuredThreshold},
	{
		names: `evictionSoft.memory.available evictionSoft.nodefs.available evictionSoft.imagefs.available
			evictionSoft.nodefs.inodesFree evictionSoft.imagefs.inodesFree`,
		serves: pods, Unset: "0", Hazard: measuredThreshold,
	},
	{names: "evictionHard evictionSoft", serves: pods, Unset: "0", Hazard: eviction.bounding(EvictionThreshold).only(MayRaiseThreshold)},
	{names: "mergeDefaultEvictionSettings", serves: pods, Hazard: hazard(EvictsPods, FitsUse, evictsPods)},
	{names: "evictionMinimumReclaim", serves: pods, Unset: "0", Hazard: eviction.only(MayRaiseThreshold)},
	{names: "evictionSoftGracePeriod", serves: pods, Hazard: eviction.only(func(change Change) bool { return isReplaced(change) && isLowered(change) })},
	{names: "evictionMaxPodGracePeriod evictionPressureTransitionPeriod", serves: pods},
	{names: "enforceNodeAllocatable", serves: pods, Unset: "pods", Hazard: eviction.only(enforcesMore)},
	// Without it, pods that request ephemeral storage are rejected. With it, those above their limit are evicted.
	{names: "localStorageCapacityIsolation", serves: pods, Unset: "true", Hazard: eviction},
	{names: "kernelMemcgNotification shutdownGracePeriod shutdownGracePeriodByPodPriority shutdownGracePeriodCriticalPods"},

	// Images.
	{names: `imageServiceEndpoint maxParallelImagePulls serializeImagePulls registryBurst registryPullQPS
		imagePullCredentialsVerificationPolicy preloadedImagesVerificationAllowlist
		image-credential-provider-bin-dir image-credential-provider-config azure-container-registry-config`, serves: pods},
	{names: "imageGCHighThresholdPercent", Unset: "85", Hazard: deletesSooner("unused images").only(isLowered)},
	{names: "imageGCLowThresholdPercent", Unset: "80", Hazard: deletesSooner("unused images").only(isLowered)},
	{names: "imageMinimumGCAge", Unset: "2m", Hazard: deletesSooner("unused images")},
	{names: "imageMaximumGCAge", Hazard: deletesSooner("unused images")},

	// Volumes.
	{names: "enableControllerAttachDetach", serves: pods, Unset: "true", Hazard: hazard(LosesData, Refuse, "volumes that pods have mounted can be detached").only(isTurnedOff)},
	{names: "keep-terminated-pod-volumes", Unset: "false", Hazard: deletesSooner("the volumes of finished pods").only(isTurnedOff)},
	{names: "volumePluginDir volumeStatsAggPeriod experimental-mounter-path"},

	// Container logs.
	{names: "podLogsDir", serves: pods, Unset: "/var/log/pods", Hazard: hazard(LosesData, UnusedPath, "the kubelet deletes everything in that directory except the logs of its pods")},
	{names: "containerLogMaxFiles", Unset: "5", Hazard: deletesSooner("old container logs")},
	{names: "containerLogMaxSize", Unset: "10Mi", Hazard: deletesSooner("old container logs")},
	{
		names:  "maximum-dead-containers maximum-dead-containers-per-container minimum-container-ttl-duration",
		Hazard: hazard(ShortensHistory, Warn, "exited containers and their logs can be deleted sooner"),
	},
	{names: "containerLogMaxWorkers containerLogMonitorInterval"},

	// The pods' network.
	{names: "resolv-conf resolvConf", serves: dns, Ref: Ref{To: AnyFile, Loads: EachUse}},
	{names: "!clusterDNS !clusterDomain", serves: dns, Proof: by(TryDNS)},
	{names: "hairpinMode iptablesDropBit iptablesMasqueradeBit makeIPTablesUtilChains podCIDR"},

	// Its own server.
	{
		names: "client-ca-file !" + kubeletCA, serves: kubelets, Ref: Ref{To: ClientCA, Loads: OnChange},
		Hazard: credentials, Dependents: issuedCertificates, Proof: by(TryPodLogs),
	},
	{names: "tls-cert-file tls-private-key-file", serves: kubelets, Ref: Ref{To: ServerPair}},
	{names: "tlsCertFile tlsPrivateKeyFile", serves: kubelets, Ref: Ref{To: ServerPair}, Proof: by(TryPodLogs)},
	{names: "enableServer enableDebuggingHandlers", serves: kubelets, Proof: by(TryPodLogs)},
	{names: "authentication.webhook.enabled", serves: kubelets, Hazard: locksOut("the kubelet rejects tokens, such as that of metrics-server").only(isTurnedOff)},
	{names: `authentication.anonymous.enabled authentication.webhook.cacheTTL
		authorization.mode authorization.webhook.cacheAuthorizedTTL authorization.webhook.cacheUnauthorizedTTL`, serves: kubelets},
	{names: "address port node-ip serverTLSBootstrap tlsCipherSuites tlsCurvePreferences tlsMinVersion", serves: kubelets},
	{names: "readOnlyPort streamingConnectionIdleTimeout enableSystemLogHandler enableSystemLogQuery tracing logging"},
	{names: "logging.format logging.flushFrequency logging.verbosity logging.vmodule logging.options", Proof: byProbes},
	{names: "healthzPort healthzBindAddress enableProfilingHandler enableContentionProfiling enableDebugFlagsHandler showHiddenMetricsForVersion", Proof: byProbes},

	// cAdvisor's flags.
	{names: `application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace enable-load-reader
		event-storage-age-limit event-storage-event-limit global-housekeeping-interval housekeeping-interval log-cadvisor-usage machine-id-file
		storage-driver-buffer-duration storage-driver-db storage-driver-host storage-driver-password storage-driver-secure
		storage-driver-table storage-driver-user`},
}
