package setup

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
)

const servesOtherObjects = "the API server can serve other objects, and kubelets delete the pods that it does not list"

// apiServerRows come from k8s.io/apiserver/pkg/server/options and, in k8s.io/kubernetes, from pkg/kubeapiserver/options,
// pkg/controlplane/apiserver/options and cmd/kube-apiserver/app/options.
var apiServerRows = []Row{
	// Storage.
	{
		names: "encryption-provider-config", serves: read, Dependents: encryptedObjects,
		Hazard: hazard(LosesData, KeepsKeys, "stored objects can become unreadable"),
		Shared: &Shared{
			Spread:  Extensible,
			Caution: "first make sure that the EncryptionConfiguration has the identity provider, which reads the objects that were stored unencrypted",
		},
	},
	{names: "!etcd-servers", serves: read, Ref: Ref{To: EtcdServers}, Hazard: hazard(RedirectsData, SameStore, servesOtherObjects), Proof: byMainJob},
	{
		names: "etcd-prefix", serves: read, Unset: "/registry", Dependents: storedObjects, Shared: &Shared{},
		Hazard: hazard(RedirectsData, SameStore, servesOtherObjects),
	},
	{
		names: "etcd-servers-overrides", serves: read, Dependents: storedObjects, Shared: &Shared{},
		Hazard: hazard(RedirectsData, Refuse, "the stored objects of those resources can disappear, and their dependents are then deleted").only(movesMoreThanEvents),
	},
	{names: "!etcd-cafile", serves: read, Ref: Ref{To: ServerCA}, Proof: byMainJob},
	{
		names: "!etcd-certfile !etcd-keyfile", serves: read, Proof: byMainJob,
		// It is read for each connection, but those to etcd last.
		Ref: Ref{To: ClientPair, Loads: OnChange, Verifier: "etcd", VerifiedBy: []Name{{c.Etcd, "trusted-ca-file"}}},
	},
	{names: "etcd-compaction-interval", serves: read, Unset: "5m", Hazard: deletesSooner("old revisions in etcd")},
	{names: "etcd-count-metric-poll-period etcd-db-metric-poll-interval etcd-healthcheck-timeout etcd-readycheck-timeout", serves: read},
	{names: "encryption-provider-config-automatic-reload storage-backend storage-initialization-timeout", serves: read},
	{names: "watch-cache watch-cache-sizes watch-cache-max-events default-watch-cache-size", serves: read},
	{
		names: "storage-compression-config", serves: read, // compressed objects are read without it too
		Hazard: hazard(LosesData, Refuse, "objects are stored compressed, which API servers before 1.38 cannot read").onFirstUse(),
	},
	// Every media type can be read, whichever is written.
	{names: "storage-media-type delete-collection-workers lease-reuse-duration-seconds", serves: write},
	{names: "event-ttl", Unset: "1h", Hazard: deletesSooner("new Events")},
	{
		names: "enable-garbage-collector", serves: reconcile,
		Hazard: hazard(LosesData, Refuse, "a deletion with --cascade=orphan would delete the dependents too").only(isTurnedOff),
	},

	// Served APIs. The garbage collector keeps an object whose owner's API is not served.
	{names: "runtime-config runtime-config-emulation-forward-compatible emulation-forward-compatible feature-gates", serves: read},
	{
		names: "emulated-version min-compatibility-version", serves: read,
		Hazard: hazard(InvalidatesAllocations, Warn, "objects can be stored in versions that an older API server cannot read"),
	},
	{names: "peer-advertise-ip peer-advertise-port peer-ca-file", serves: read},

	// Serving.
	{names: "bind-address secure-port", serves: read, Ref: Ref{To: Bind, Default: "6443"}},
	{
		names: "!tls-cert-file !tls-private-key-file", serves: read, Proof: by(TryRead, TryIdentities, TryAPIEndpoint, TryServerNames),
		Ref: Ref{To: ServerPair, Loads: OnChange, Verifier: "a new pod", VerifiedBy: []Name{{controllers, "root-ca-file"}}},
	},
	{names: "cert-dir tls-cipher-suites tls-curve-preferences tls-min-version tls-sni-cert-key", serves: read},
	{names: "disable-http2-serving goaway-chance http2-max-streams-per-connection min-request-timeout", serves: read},
	{names: "max-requests-inflight", serves: write, Unset: "400", limit: RequestsInFlight, Proof: byMainJob.unlessLowered()},
	{names: "max-mutating-requests-inflight", serves: write, Unset: "200", limit: RequestsInFlight, Proof: byMainJob.unlessLowered()},
	{names: "request-timeout enable-priority-and-fairness", serves: write},
	{names: "permit-address-sharing permit-port-sharing cors-allowed-origins strict-transport-security-directives external-hostname"},
	{names: "livez-grace-period shutdown-delay-duration shutdown-send-retry-after shutdown-watch-termination-grace-period"},
	{names: "enable-logs-handler tracing-config-file"},
	{names: "debug-socket-path", Hazard: writesFile},

	// Auditing. No exercise reads the audit log.
	{names: "audit-policy-file", serves: write},
	{names: "audit-log-path", serves: write, Hazard: writesFile},
	{names: "audit-log-maxage audit-log-maxbackup audit-log-maxsize", serves: write, Hazard: deletesSooner("old audit logs").only(mayShortenRetention), Proof: byProbes},
	{names: `audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-max-wait audit-log-batch-throttle-burst
		audit-log-batch-throttle-enable audit-log-batch-throttle-qps audit-log-compress audit-log-format audit-log-mode
		audit-log-truncate-enabled audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-log-version`, serves: write},
	{names: `audit-webhook-batch-buffer-size audit-webhook-batch-initial-backoff audit-webhook-batch-max-size audit-webhook-batch-max-wait
		audit-webhook-batch-throttle-burst audit-webhook-batch-throttle-enable audit-webhook-batch-throttle-qps audit-webhook-config-file
		audit-webhook-initial-backoff audit-webhook-mode audit-webhook-truncate-enabled audit-webhook-truncate-max-batch-size
		audit-webhook-truncate-max-event-size audit-webhook-version`, serves: write},

	// Authentication.
	{
		names: "!client-ca-file", serves: authn, Ref: Ref{To: ClientCA, Loads: OnChange},
		Hazard: credentials, Dependents: issuedCertificates, Shared: kubeadmBundle, Proof: by(TryRead, TryIdentities),
	},
	{
		names: "!service-account-key-file !service-account-signing-key-file", serves: authn, Ref: Ref{To: SigningPair},
		Hazard: credentials, Dependents: issuedTokens, Shared: kubeadmBundle,
		// The signing key also decides whether other API servers accept this one's tokens, which no exercise shows.
		Proof: by(TryEarlierTokens, TryNewToken).only(func(change Change) bool { return change.Setting == "--service-account-key-file" }),
	},
	{
		names: "!service-account-issuer", serves: authn, Hazard: credentials, Dependents: issuedTokens,
		Shared: &Shared{Spread: Extensible, InTokens: true, ByKubeadm: true},
	},
	{
		names: "api-audiences", serves: authn, Hazard: credentials, Dependents: issuedTokens,
		Shared: &Shared{Spread: Extensible, InTokens: true, Caution: "list each --service-account-issuer too, which is the audience where the flag is not set"},
	},
	{names: "service-account-signing-endpoint", serves: authn, Hazard: credentials, Dependents: issuedTokens},
	{names: "service-account-jwks-uri", serves: authn, Hazard: locksOut("systems outside the cluster may no longer find the keys that verify its tokens")},
	{names: "service-account-lookup", serves: authn, Unset: "true", Hazard: locksOut("tokens whose Secret was deleted stop working").only(isTurnedOn)},
	{names: "service-account-extend-token-expiration service-account-max-token-expiration", serves: authn},
	{
		names: "oidc-issuer-url", serves: authn, Hazard: credentials.only(wasSet), Dependents: issuedTokens,
		Shared: &Shared{
			Spread: Addable, Excludes: "authentication-config", Caution: "add the other --oidc-* flags in the same edit, or the API server does not start",
		},
	},
	{
		names:  "oidc-ca-file oidc-client-id oidc-groups-claim oidc-groups-prefix oidc-signing-algs oidc-username-claim oidc-username-prefix",
		serves: authn, Hazard: credentials, Dependents: issuedTokens,
	},
	{names: "oidc-required-claim", serves: authn, Hazard: locksOut("ID tokens without that claim stop working").only(isSet)},
	{
		names: "authentication-config", serves: authn, Hazard: credentials, Dependents: issuedTokens,
		Shared: &Shared{Spread: Extensible, Excludes: "oidc-issuer-url"},
	},
	{
		names: "authentication-token-webhook-config-file", serves: authn, Hazard: credentials.only(wasSet), Dependents: issuedTokens,
		Shared: &Shared{Spread: Addable},
	},
	{
		names: "token-auth-file", serves: authn, Hazard: credentials, Dependents: issuedTokens,
		Shared: &Shared{Spread: Extensible, Caution: "first check who its tokens let in"},
	},
	{names: "enable-bootstrap-token-auth", serves: authn, Unset: "false", Hazard: locksOut("bootstrap tokens stop working, so kubeadm join fails").only(isTurnedOff)},
	{names: "anonymous-auth authentication-token-webhook-cache-ttl authentication-token-webhook-version", serves: authn},

	// Authorization.
	{
		names: "authorization-mode", serves: authz, Hazard: credentials, Dependents: grantedPermissions,
		Proof: by(TryRead, TryWrite, TryIdentities, TryDenial, TryReconcile, TryStartPods).only(hasBuiltInAuthorizers),
	},
	{names: "authorization-config authorization-policy-file authorization-webhook-config-file", serves: authz, Hazard: credentials, Dependents: grantedPermissions},
	{names: "authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl authorization-webhook-version", serves: authz},

	// Admission. The cloud provider served only an admission plugin that labelled volumes.
	{names: "enable-admission-plugins", serves: admit, Proof: by(TryWrite, TryIdentities, TryAdmit, TryStartPods).only(keepsEntries)},
	{names: "disable-admission-plugins admission-control admission-control-config-file allow-privileged cloud-config cloud-provider", serves: admit},
	{names: "cloud-provider-gce-l7lb-src-cidrs cloud-provider-gce-lb-src-cidrs"},
	{
		names: "default-not-ready-toleration-seconds default-unreachable-toleration-seconds", Unset: "300",
		Hazard: hazard(EvictsPods, Refuse, "new pods keep that toleration, and one late heartbeat of their node evicts them").only(loweredBelow(twoHeartbeats)),
	},

	// Services.
	{names: "advertise-address", serves: services, Proof: by(TryRead, TryIdentities, TryAPIEndpoint)},
	{names: "service-cluster-ip-range", serves: services, Hazard: allocations, Dependents: "allocated Service IPs", Shared: kubeadmValue},
	{
		names: "service-node-port-range", serves: services, Unset: "30000-32767",
		Hazard: hazard(InvalidatesAllocations, Warn, "Services can be left with node ports outside the range"),
	},
	{names: "endpoint-reconciler-type apiserver-count kubernetes-service-node-port", serves: services},

	// Connections to kubelets.
	{
		names: "!kubelet-client-certificate !kubelet-client-key", serves: kubelets, Proof: by(TryPodLogs),
		Ref: Ref{
			To: ClientPair, Loads: EachUse, Verifier: "the kubelet",
			VerifiedBy: []Name{{c.Kubelet, "client-ca-file"}, {c.Kubelet, kubeletCA}, {api, "client-ca-file"}},
		},
	},
	{names: "kubelet-certificate-authority", serves: kubelets, Ref: Ref{To: ServerCA}, Hazard: locksOut("kubelets with a serving certificate from another CA cannot be reached").only(isSet)},
	{names: "kubelet-port kubelet-preferred-address-types kubelet-read-only-port kubelet-timeout egress-selector-config-file max-connection-bytes-per-sec", serves: kubelets},
	// kubeadm copies these variables from its shell. The API server then calls kubelets and webhooks through the proxy.
	{names: "env.HTTP_PROXY env.HTTPS_PROXY env.NO_PROXY env.http_proxy env.https_proxy env.no_proxy", serves: slices.Concat(kubelets, admit)},

	// Aggregated APIs, which are not among the functions.
	{
		names: "proxy-client-cert-file proxy-client-key-file", Proof: by(TryAggregation),
		Ref: Ref{To: ClientPair, Loads: OnChange, Verifier: "an aggregated API", VerifiedBy: []Name{{api, "requestheader-client-ca-file"}}},
	},
	{names: "requestheader-client-ca-file", Ref: Ref{To: ClientCA, Loads: OnChange}, Hazard: credentials, Dependents: issuedCertificates, Shared: kubeadmBundle},
	{
		names:  "requestheader-allowed-names requestheader-extra-headers-prefix requestheader-group-headers requestheader-uid-headers requestheader-username-headers",
		Hazard: locksOut("the users of an authenticating proxy may no longer be recognised"),
	},
	{names: "enable-aggregator-routing", Proof: by(TryAggregation)},
	{names: "aggregator-reject-forwarding-redirect enable-endpoint-load-metrics"},
	{names: "disable-pod-subresources", serves: kubelets},

	// Coordinated leader election.
	{
		names:  "coordinated-leadership-lease-duration coordinated-leadership-renew-deadline coordinated-leadership-retry-period",
		serves: []c.Kind{c.ScheduleFails, c.ReconcileFails},
	},
}
