# Observations that invite a false alarm, how ktriage treats each, and the tests that cover it.

- what: "A process's histograms and counters include an incident of last month"
  how: "uses the sampling window; with one sample only, the finding gives the period and is at most a warning"
  held:
    - {case: "etcd-wal-fsync-slow/past_incident", says: "ok etcd/cp-1"}
    - {case: "etcd-heartbeat-failures/past", says: "ok etcd/cp-1"}
    - {case: "apiserver-write-latency-slo/lifetime", says: "warning apiserver"}
    - {case: "apiserver-429/past", says: "ok apiserver"}

- what: "etcd always counts at least one leader change: the first election"
  how: "counts changes in the window, and their hourly rate over the lifetime unless the process is new"
  held:
    - {case: "etcd-leader-flapping/fresh_cluster", says: "ok etcd"}
    - {case: "etcd-leader-flapping/past_incident", says: "info etcd"}

- what: "Standby schedulers and controller managers have empty queues"
  how: "checks only the leader's queues, and reports the others as standby"
  held:
    - {case: "scheduler-active-queue-backlog/healthy", says: "outOfScope scheduler/cp-2"}
    - {case: "scheduler-throughput-zero/healthy", says: "outOfScope scheduler/cp-2"}
    - {case: "kcm-queue-depth/healthy", says: "outOfScope controllers/cp-1"}
    - {test: "internal/report/vitals TestOnlyTheLeadersQueuesAreVitals"}

- what: "The client certificate histogram includes certificates that have been renewed, and is empty if no client uses
    one"
  how: "counts requests in the window; lifetime counts are advice; without client certificates there is nothing to
    check"
  held:
    - {case: "client-cert-expiring/healthy", says: "ok apiserver"}
    - {case: "client-cert-expiring/lifetime", says: "info apiserver"}
    - {case: "client-cert-expiring/nobody", says: "outOfScope apiserver"}

- what: "An API server's rest_client_requests_total includes its loopback, webhook and kubelet calls, and those of all
    components in a shared process"
  how: "reads it only for components that call just the API server and have their own process"
  held:
    - {case: "kcm-client-errors/k3s", says: "outOfScope controllers"}

- what: "etcd calls end with Unavailable when a watch client restarts, with OutOfRange after a compaction, and often
    with Canceled"
  how: "counts only codes that indicate a server fault, and excludes watches"
  held:
    - {case: "etcd-grpc-failures/traps", says: "ok etcd/cp-1"}

- what: "Watches and connections to pods are long-running, and return their backends' errors"
  how: "excludes the verbs WATCH and CONNECT, and subresources such as log and proxy, from latencies and errors"
  held:
    - {case: "apiserver-5xx-ratio/not_judged", says: "ok apiserver"}
    - {case: "apiserver-aborts/watches", says: "ok apiserver"}
    - {case: "etcd-grpc-slow/extensive", says: "ok etcd/cp-2"}

- what: "Conflicts (409), missing objects (404) and expired revisions (410) are normal responses"
  how: "does not count them as errors of the API server or its clients"
  held:
    - {case: "apiserver-5xx-ratio/client_codes", says: "ok apiserver"}
    - {case: "kcm-client-errors/policy", says: "ok controllers/cp-2"}

- what: "A new leader resyncs every object, so its queues are long at first"
  how: "skips the queue checks for two minutes after the lease is acquired"
  held:
    - {case: "kcm-queue-depth/new_leader", says: "outOfScope controllers/cp-2"}
    - {case: "kcm-queue-latency/new_leader", says: "outOfScope controllers/cp-2"}
    - {case: "kcm-client-throttled/new_leader", says: "outOfScope controllers/cp-2"}

- what: "A node's lease can outlive the node"
  how: "ignores leases of nodes that no longer exist"
  held:
    - {case: "node-lease-stale/left", says: "ok nodes"}

- what: "Pods of finished Jobs are not Pending, gated pods wait on purpose, and a DaemonSet skips nodes whose taints it
    does not tolerate"
  how: "uses the pod's phase, has a separate check for gated pods, and counts a DaemonSet's nodes as its controller
    does"
  held:
    - {case: "scheduler-unschedulable-pods/healthy", says: "ok pods"}
    - {case: "scheduler-gated-pods/gated", says: "info pods"}
    - {case: "daemonset-stuck/healthy", says: "ok controllers"}

- what: "A paused Deployment does not progress, and one scaled to zero has no available replicas"
  how: "reports only failures that the controller reports, and expects no pods at zero replicas"
  held:
    - {case: "deployment-not-progressing/paused", says: "ok controllers"}
    - {case: "deployment-replicas-mismatch/healthy", says: "ok controllers"}

- what: "After a mass deletion, etcd's database is mostly free pages"
  how: "reports advice while it is far below the quota, because etcd reuses the pages"
  held:
    - {case: "etcd-db-fragmented/mass_delete", says: "info etcd/cp-1"}

- what: "Fargate and virtual-kubelet nodes are not machines, and a cordoned node may be down on purpose"
  how: "does not report them as down, and excludes virtual-kubelet from the version skew check"
  held:
    - {case: "node-notready/virtual", says: "ok nodes"}
    - {case: "node-notready/cordoned", says: "ok nodes"}
    - {case: "node-version-skew/virtual", says: "ok nodes"}

- what: "etcd reports 0 as its last compaction time until it first compacts after a start"
  how: "counts from the process start, and reports unknown if that is not known"
  held:
    - {case: "etcd-compaction-stalled/never", says: "ok etcd/cp-2"}
    - {case: "etcd-compaction-stalled/never", says: "unknown etcd/cp-3"}

- what: "A load balancer's TCP health checks each cause a failed TLS handshake"
  how: "ignores failures at the rate of health checks"
  held:
    - {case: "apiserver-tls-handshake-errors/probe", says: "ok apiserver"}

- what: "kubernetes_healthcheck is not served before 1.26"
  how: "queries /livez and /readyz, and says so if they do not exist"
  held:
    - {case: "apiserver-readyz-check-failing/old", says: "outOfScope apiserver"}
  unread: ["kubernetes_healthcheck"]

- what: "ComponentStatus reports schedulers and controller managers as unhealthy unless they listen on the API server's
    loopback"
  how: "does not read ComponentStatus"
  unread: ["componentstatuses"]

- what: "k3s serves the metrics of all its components in one registry"
  how: "checks the process once, and skips metrics that cannot be attributed to a component"
  held:
    - {case: "kcm-queue-depth/k3s", says: "warning controllers/k3s"}
    - {case: "kcm-client-errors/k3s", says: "outOfScope scheduler"}

- what: "The local clock is wrong, or that of a lease's holder"
  how: "takes the time from the API server's Date header; a lease that is still being renewed has not expired"
  held:
    - {test: "collectors/leases TestLeasesAreHeldAgainstTheServersClock"}
    - {case: "lease-expired/clock_behind", says: "ok leases/kube-system/kube-scheduler"}
    - {case: "lease-clock-skew/behind", says: "warning leases/kube-system/kube-scheduler"}

- what: "etcd serves grpc_server_handling_seconds only with --metrics=extensive"
  how: "reads other histograms instead; without any, the latency is unknown"
  held:
    - {case: "etcd-grpc-slow/healthy", says: "ok etcd/cp-1"}
    - {case: "etcd-grpc-slow/idle", says: "unknown etcd/cp-3"}

- what: "A single etcd member has no fault tolerance, but can still lack a leader"
  how: "skips the fault tolerance check, and still checks for a leader"
  held:
    - {case: "etcd-quorum-fragile/single", says: "outOfScope etcd"}
    - {case: "etcd-no-leader/single", says: "critical etcd/cp-1"}
    - {case: "etcd-raft-index-lag/single", says: "outOfScope etcd/cp-1"}

- what: "Events may have a separate etcd with its own quota"
  how: "reports its size, without comparing it with the main etcd's quota"
  held:
    - {case: "apiserver-storage-size-high/two_stores", says: "ok apiserver"}

- what: "Since 1.37, LISTs are counted separately for the watch cache and for etcd"
  how: "counts only those that etcd served"
  held:
    - {case: "apiserver-expensive-lists/cache", says: "ok apiserver"}

- what: "A counter decreases if the process restarted, or another one answered at the same address"
  how: "compares two samples only if they come from the same process"
  held:
    - {test: "collectors/metrics TestWindowNoticesAnotherInstance"}
    - {case: "etcd-heartbeat-failures/past", says: "unknown etcd/cp-2"}
    - {case: "etcd-leader-flapping/all_restarted", says: "unknown etcd"}

- what: "Two slow samples of sixty may be chance"
  how: "requires a statistically significant share, and samples longer if it cannot tell"
  held:
    - {case: "etcd-wal-fsync-slow/too_few", says: "ok etcd/cp-1"}
    - {test: "collectors/metrics TestFewObservationsProveNothing"}

- what: "A missing metric does not mean zero"
  how: "reports it as missing, with the version that introduces it"
  held:
    - {case: "apiserver-write-latency-slo/absent", says: "unknown apiserver"}
    - {case: "etcd-grpc-failures/absent", says: "unknown etcd/cp-1"}
    - {test: "checks/etcd TestHealthyClustersGiveNoAlarm"}

- what: "There is no leader lease if leader election is disabled"
  how: "skips components that run with --leader-elect=false"
  held:
    - {case: "lease-expired/none", says: "outOfScope leases"}
    - {case: "scheduler-no-leader/without_election", says: "outOfScope scheduler"}

- what: "jq and other tools that parse numbers as floats round etcd member IDs"
  how: "matches a rounded ID to the member whose ID rounds to it"
  held:
    - {test: "collectors/evidence TestIDsThatJQRoundedAreThoseOfTheirMembers"}

- what: "etcdctl prints an empty alarm list as {}, which could be any output"
  how: "accepts it only if the file's name identifies it, and infers only that alarms were listed"
  held:
    - {test: "collectors/evidence TestAListOfNoAlarmsIsRead"}

- what: "A full disk leaves NUL bytes and a partial line in a log"
  how: "skips them and reads the rest of the log"
  held:
    - {test: "collectors/evidence TestNULsInALog"}
    - {test: "collectors/evidence TestALogMayBeginWithABrokenLine"}

- what: "A truncated histogram lacks its +Inf bucket, and looks as if nothing was slow"
  how: "reports unknown, unless the buckets show that almost no samples lie beyond the last one"
  held:
    - {test: "collectors/metrics TestHistogramsThatAreCutOff"}

- what: "Metrics are renamed between versions, so those of an older cluster seem to be missing"
  how: "reads each under every name that it has had since Kubernetes 1.14 and etcd 3.3"
  held:
    - {case: "scheduler-attempt-latency/v1_18", says: "ok scheduler/cp-1"}
    - {test: "collectors/evidence TestRenamedMetricsTellTheSame"}
    - {test: "checks/suite TestHealthyEvidenceGivesNoAlarm"}

- what: "A bundle has hundreds of Events about problems that have ended"
  how: "uses current state, with Events as the explanation; on their own, Events count only for minutes"
  held:
    - {case: "workload-failedcreate/history", says: "ok controllers"}
    - {case: "static-pod-probe-failing/old", says: "ok topology/pods"}
    - {test: "checks/suite TestBundlesGiveNoAlarm"}
