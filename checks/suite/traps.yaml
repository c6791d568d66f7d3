# Observations that invite a false alarm, how ktriage treats each, and the tests that cover it.

- what: "A process's histograms and counters still hold a bad hour of last month"
  how: "what happened in the window decides; where there was one sample only, the finding says since when and is a warning
    at most"
  held:
    - {case: "etcd-wal-fsync-slow/past_incident", says: "ok etcd/cp-1"}
    - {case: "etcd-heartbeat-failures/past", says: "ok etcd/cp-1"}
    - {case: "apiserver-write-latency-slo/lifetime", says: "warning apiserver"}
    - {case: "apiserver-429/past", says: "ok apiserver"}

- what: "etcd has seen at least one change of leader, always: the first election"
  how: "changes in the window count, and those of the lifetime by the hour, of a process that is not young"
  held:
    - {case: "etcd-leader-flapping/fresh_cluster", says: "ok etcd"}
    - {case: "etcd-leader-flapping/past_incident", says: "info etcd"}

- what: "Schedulers and controller managers that do not lead have empty queues"
  how: "only the leader's are checked; of the others it is said that they do not lead"
  held:
    - {case: "scheduler-active-queue-backlog/healthy", says: "outOfScope scheduler/cp-2"}
    - {case: "scheduler-throughput-zero/healthy", says: "outOfScope scheduler/cp-2"}
    - {case: "kcm-queue-depth/healthy", says: "outOfScope controllers/cp-1"}
    - {test: "internal/report/vitals TestOnlyTheLeadersQueuesAreVitals"}

- what: "The histogram of client certificates keeps those that were renewed since, and is empty where nobody has one"
  how: "requests in the window count; the lifetime is advice; without a certificate there is nothing to check"
  held:
    - {case: "client-cert-expiring/healthy", says: "ok apiserver"}
    - {case: "client-cert-expiring/lifetime", says: "info apiserver"}
    - {case: "client-cert-expiring/nobody", says: "outOfScope apiserver"}

- what: "rest_client_requests_total of an API server counts its loopback, webhooks and kubelets, and where components
    share a process all of them"
  how: "it is read of processes that have one API server to ask, and not where they share one"
  held:
    - {case: "kcm-client-errors/k3s", says: "outOfScope controllers"}

- what: "etcd's calls end with Unavailable when a watch's client restarts, with OutOfRange after a compaction, with
    Canceled all the time"
  how: "only codes that mean trouble of the server count, without watches"
  held:
    - {case: "etcd-grpc-failures/traps", says: "ok etcd/cp-1"}

- what: "Watches and connections to pods last for long, and end in errors of what is behind them"
  how: "verbs WATCH and CONNECT, and subresources such as log and proxy, are left out of latencies and errors"
  held:
    - {case: "apiserver-5xx-ratio/not_judged", says: "ok apiserver"}
    - {case: "apiserver-aborts/watches", says: "ok apiserver"}
    - {case: "etcd-grpc-slow/extensive", says: "ok etcd/cp-2"}

- what: "Conflicts (409), objects that are not there (404) and expired revisions (410) are answers like any other"
  how: "they are no errors, of the API server or of its clients"
  held:
    - {case: "apiserver-5xx-ratio/client_codes", says: "ok apiserver"}
    - {case: "kcm-client-errors/policy", says: "ok controllers/cp-2"}

- what: "A new leader looks at everything once, and its queues are long meanwhile"
  how: "queues are not checked for two minutes after the lease was taken"
  held:
    - {case: "kcm-queue-depth/new_leader", says: "outOfScope controllers/cp-2"}
    - {case: "kcm-queue-latency/new_leader", says: "outOfScope controllers/cp-2"}
    - {case: "kcm-client-throttled/new_leader", says: "outOfScope controllers/cp-2"}

- what: "The lease of a node lingers when the node is gone"
  how: "leases are held against the nodes that there are"
  held:
    - {case: "node-lease-stale/left", says: "ok nodes"}

- what: "Pods of Jobs that are done are not pending, gated pods wait for somebody else, and DaemonSets want no pod on a
    node whose taint they do not tolerate"
  how: "pending is what the API server calls so; gated pods have a rule of their own; a DaemonSet's nodes are counted as
    its controller counts them"
  held:
    - {case: "scheduler-unschedulable-pods/healthy", says: "ok pods"}
    - {case: "scheduler-gated-pods/gated", says: "info pods"}
    - {case: "daemonset-stuck/healthy", says: "ok controllers"}

- what: "A paused Deployment does not progress, and one of no replicas has none available"
  how: "only what the controller itself calls failed is called so, and what wants no pods lacks none"
  held:
    - {case: "deployment-not-progressing/paused", says: "ok controllers"}
    - {case: "deployment-replicas-mismatch/healthy", says: "ok controllers"}

- what: "After much was deleted etcd's file is mostly free pages"
  how: "that is advice while the quota is far: the pages are used again"
  held:
    - {case: "etcd-db-fragmented/mass_delete", says: "info etcd/cp-1"}

- what: "Nodes of Fargate and virtual-kubelet are no machines, and a cordoned node may be down on purpose"
  how: "they are not missed, and the version of virtual-kubelet is not held against the API server's"
  held:
    - {case: "node-notready/virtual", says: "ok nodes"}
    - {case: "node-notready/cordoned", says: "ok nodes"}
    - {case: "node-version-skew/virtual", says: "ok nodes"}

- what: "etcd says 0 for the time of its last compaction until there was one since its start"
  how: "it counts from the start, and there is no finding where that is not known"
  held:
    - {case: "etcd-compaction-stalled/never", says: "ok etcd/cp-2"}
    - {case: "etcd-compaction-stalled/never", says: "unknown etcd/cp-3"}

- what: "A load balancer that probes with TCP leaves a failed TLS handshake each time"
  how: "what comes as often as probes do is no trouble"
  held:
    - {case: "apiserver-tls-handshake-errors/probe", says: "ok apiserver"}

- what: "kubernetes_healthcheck is not served before 1.26"
  how: "health is asked of /livez and /readyz, and where there are none that is said"
  held:
    - {case: "apiserver-readyz-check-failing/old", says: "outOfScope apiserver"}
  unread: ["kubernetes_healthcheck"]

- what: "ComponentStatus calls schedulers and controller managers unhealthy that listen elsewhere than on the API
    server's loopback"
  how: "it is not asked for"
  unread: ["componentstatuses"]

- what: "k3s serves the metrics of all its components in one registry"
  how: "the process is checked once, and what cannot be told apart is not checked"
  held:
    - {case: "kcm-queue-depth/k3s", says: "warning controllers/k3s"}
    - {case: "kcm-client-errors/k3s", says: "outOfScope scheduler"}

- what: "The clock of the machine that ktriage runs on is off, or that of a lease's holder"
  how: "ages are by the API server's clock, of the reply's Date header, and a lease that goes on being renewed has not
    run out"
  held:
    - {test: "collectors/leases TestLeasesAreHeldAgainstTheServersClock"}
    - {case: "lease-expired/clock_behind", says: "ok leases/kube-system/kube-scheduler"}
    - {case: "lease-clock-skew/behind", says: "warning leases/kube-system/kube-scheduler"}

- what: "etcd serves grpc_server_handling_seconds with --metrics=extensive only"
  how: "other histograms are read in its place; where there is none, how fast it is is not known"
  held:
    - {case: "etcd-grpc-slow/healthy", says: "ok etcd/cp-1"}
    - {case: "etcd-grpc-slow/idle", says: "unknown etcd/cp-3"}

- what: "An etcd of one member has no majority to lose, and may have no leader all the same"
  how: "what may fail is not checked, and whether it has a leader is"
  held:
    - {case: "etcd-quorum-fragile/single", says: "outOfScope etcd"}
    - {case: "etcd-no-leader/single", says: "critical etcd/cp-1"}
    - {case: "etcd-raft-index-lag/single", says: "outOfScope etcd/cp-1"}

- what: "Events may have an etcd of their own, with a quota of its own"
  how: "the quota of the members that are seen is not held against it, and its size is told"
  held:
    - {case: "apiserver-storage-size-high/two_stores", says: "ok apiserver"}

- what: "From 1.37 on lists are counted once for the watch cache and once for etcd"
  how: "those that etcd answered count"
  held:
    - {case: "apiserver-expensive-lists/cache", says: "ok apiserver"}

- what: "A counter that is smaller than before belongs to a process that was started again, or to another behind the
    same address"
  how: "the two samples are compared only if one process answered both"
  held:
    - {test: "collectors/metrics TestWindowNoticesAnotherInstance"}
    - {case: "etcd-heartbeat-failures/past", says: "unknown etcd/cp-2"}
    - {case: "etcd-leader-flapping/all_restarted", says: "unknown etcd"}

- what: "Two slow observations of sixty may be chance"
  how: "what is slow must be too often so to be chance, and the run samples longer where it cannot tell"
  held:
    - {case: "etcd-wal-fsync-slow/too_few", says: "ok etcd/cp-1"}
    - {test: "collectors/metrics TestFewObservationsProveNothing"}

- what: "A metric that is not served was not counted as zero"
  how: "its absence is told, with the version that brings it"
  held:
    - {case: "apiserver-write-latency-slo/absent", says: "unknown apiserver"}
    - {case: "etcd-grpc-failures/absent", says: "unknown etcd/cp-1"}
    - {test: "checks/etcd TestHealthyClustersGiveNoAlarm"}

- what: "No lease of a leader is no fault where nobody elects one"
  how: "components that run with --leader-elect=false are left out"
  held:
    - {case: "lease-expired/none", says: "outOfScope leases"}
    - {case: "scheduler-no-leader/without_election", says: "outOfScope scheduler"}

- what: "jq, and whatever else takes numbers for floats, rounds the IDs of etcd's members"
  how: "a rounded ID is that of the member whose own rounds to it"
  held:
    - {test: "collectors/evidence TestIDsThatJQRoundedAreThoseOfTheirMembers"}

- what: "etcdctl writes a list of no alarms as {}, which anything may be"
  how: "it is read where its name tells what it is, and proves no more than that a list was asked for"
  held:
    - {test: "collectors/evidence TestAListOfNoAlarmsIsRead"}

- what: "A disk that was full leaves NUL bytes, and half a line, in a log"
  how: "they are passed over, and the rest of the log counts"
  held:
    - {test: "collectors/evidence TestNULsInALog"}
    - {test: "collectors/evidence TestALogMayBeginWithABrokenLine"}

- what: "A histogram that was copied in part has no bucket +Inf, and looks as if nothing was slow"
  how: "what lies beyond the last bucket counts as nothing only where the buckets show that it is next to none; else it
    is unknown"
  held:
    - {test: "collectors/metrics TestHistogramsThatAreCutOff"}

- what: "Metrics have other names in other versions, and those of an older cluster look as if they were missing"
  how: "each is read by all names that it had since Kubernetes 1.14 and etcd 3.3"
  held:
    - {case: "scheduler-attempt-latency/v1_18", says: "ok scheduler/cp-1"}
    - {test: "collectors/evidence TestRenamedMetricsTellTheSame"}
    - {test: "checks/suite TestHealthyEvidenceGivesNoAlarm"}

- what: "A bundle has hundreds of Events of trouble that is over"
  how: "what is so now decides, and Events tell why; by themselves they count for minutes"
  held:
    - {case: "workload-failedcreate/history", says: "ok controllers"}
    - {case: "static-pod-probe-failing/old", says: "ok topology/pods"}
    - {test: "checks/suite TestBundlesGiveNoAlarm"}
