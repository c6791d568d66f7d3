# Rules found in public alerts, upstream limits and incident reports. Each is a check of the same ID, unless it is
# listed as merged or rejected. A new check needs no entry.

- number: "2.1"
  title: "API server"
  rules: [apiserver-unreachable, apiserver-livez-failing, apiserver-readyz-check-failing, apiserver-loopback-cert-age,
    apiserver-error-budget-burn, apiserver-5xx-ratio, apiserver-write-latency-slo, apiserver-read-latency-slo,
    apiserver-webhook-latency-gap, apiserver-requests-terminated, apiserver-429, apiserver-aborts, apiserver-panic,
    apiserver-restarting, apiserver-memory-high, apiserver-goroutines-high, apiserver-fd-exhaustion,
    apiserver-instance-skew, apiserver-etcd-latency, apiserver-etcd-errors, apiserver-storage-size-high,
    apiserver-object-count-high, apiserver-resource-bytes-high, apiserver-event-flood, apiserver-expensive-lists,
    apiserver-watch-cache-lag, apiserver-consistent-read-fallback, apiserver-cache-inconsistent,
    apiserver-watch-cache-reinit, apiserver-terminated-watchers, apiserver-decode-errors, apiserver-encryption-kms,
    apiserver-audit-errors, apiserver-deprecated-api-in-use, apiserver-auth-failures, apiserver-authz-webhook-slow,
    apiserver-tls-handshake-errors, apiserver-service-ip-exhausted, apiserver-cpu-throttled, apiserver-version-eol]
  merged:
    - id: apiserver-panic
      into: [apiserver-aborts, apiserver-log-panic]
      why: "warns of handlers that panicked, which the same counter tells, and of panics in the log"
  rejected:
    - id: apiserver-cpu-throttled
      why: "only the kubelet's cAdvisor metrics show it through the API, and they need nodes/proxy, an RBAC permission
        that also allows running commands in every pod of the node"

- number: "2.2"
  title: "API Priority and Fairness"
  rules: [apf-requests-rejected, apf-leader-election-starved, apf-queue-depth, apf-wait-latency, apf-seats-exhausted,
    apf-inflight-near-limit, apf-catch-all-used, apf-config-drift]

- number: "2.3"
  title: "etcd"
  rules: [etcd-member-unreachable, etcd-quorum-lost, etcd-quorum-fragile, etcd-no-leader, etcd-leader-flapping,
    etcd-wal-fsync-slow, etcd-backend-commit-slow, etcd-snapshot-fsync-slow, etcd-apply-slow, etcd-grpc-slow,
    etcd-grpc-failures, etcd-proposals-failed, etcd-proposals-pending, etcd-apply-lag, etcd-raft-index-lag,
    etcd-peer-rtt-high, etcd-peer-failures, etcd-heartbeat-failures, etcd-slow-read-index, etcd-nospace-alarm,
    etcd-corrupt-alarm, etcd-hash-divergence, etcd-db-quota-usage, etcd-db-growth, etcd-db-fragmented,
    etcd-quota-default, etcd-db-size-divergence, etcd-compaction-stalled, etcd-defrag-inflight, etcd-snapshot-transfer,
    etcd-learner-stuck, etcd-unstarted-member, etcd-even-or-single, etcd-version-skew, etcd-version-known-bad,
    etcd-watch-backlog, etcd-request-too-large, etcd-open-read-txns, etcd-clock-drift, etcd-fd-exhaustion,
    etcd-memory-high, etcd-data-disk-full, etcd-corruption-check-off, etcd-auto-compaction-conflict,
    etcd-shared-with-others, etcd-backup-stale]
  merged:
    - id: etcd-clock-drift
      into: [etcd-log-clock-drift]
      why: "etcd tells the drift of its peers' clocks in its log only, above 1 s"
    - id: etcd-data-disk-full
      into: [node-pressure, etcd-log-disk-full]
      why: "the kubelet says DiskPressure of the node, and etcd itself logs the write that failed; how full the disk is
        no endpoint of etcd tells"
  rejected:
    - id: etcd-backup-stale
      why: "no object records that a backup succeeded; a guess from CronJob names would miss external backups and trust
        jobs that save nothing"

- number: "2.4"
  title: "scheduler"
  rules: [scheduler-down, scheduler-no-leader, scheduler-unschedulable-pods, scheduler-active-queue-backlog,
    scheduler-backoff-queue, scheduler-gated-pods, scheduler-attempt-latency, scheduler-pod-sli-latency,
    scheduler-errors, scheduler-throughput-zero, scheduler-plugin-slow, scheduler-preemption-storm,
    scheduler-stale-cache, scheduler-client-throttled, scheduler-unknown-profile]
  merged:
    - id: scheduler-unknown-profile
      into: [pod-pending-no-condition]
      why: "names the scheduler that the pods ask for and nobody serves"

- number: "2.5"
  title: "controller manager"
  rules: [kcm-down, kcm-no-leader, kcm-queue-depth, kcm-queue-latency, kcm-work-latency, kcm-stuck-worker,
    kcm-retries-high, kcm-controller-not-running, kcm-gc-sync-errors, kcm-namespace-stuck, kcm-terminating-pods,
    kcm-hpa-failing, kcm-cronjob-skew, kcm-node-cidr-exhausted, kcm-eviction-rate, kcm-attach-detach,
    kcm-podgc-force-deletes, kcm-restarts, kcm-informer-lag, kcm-client-errors, kcm-client-throttled,
    kcm-default-objects-missing]
  merged:
    - id: kcm-cronjob-skew
      into: [cronjob-missed]
      why: "looks at the CronJobs themselves and names the one that is late; the histogram also holds the catching up
        after every start"

- number: "2.6"
  title: "cloud controller manager"
  rules: [ccm-down, ccm-uninitialized-nodes, ccm-lb-pending, ccm-cloud-api-errors, ccm-node-sync-delay, ccm-routes]
  merged:
    - id: ccm-down
      into: [lease-expired, ccm-uninitialized-nodes, ccm-lb-pending]
      why: "is critical for the lease cloud-controller-manager that nobody renews; the others tell of the nodes and
        Services that wait for it"
    - id: ccm-node-sync-delay
      into: [ccm-uninitialized-nodes]
      why: "tells for how long the nodes have waited, without asking the cloud controller manager"
  rejected:
    - id: ccm-cloud-api-errors
      why: "each cloud provider has its own undocumented metric names; the failures show on nodes and Services
        (ccm-uninitialized-nodes, ccm-lb-pending)"

- number: "2.7"
  title: "leases"
  rules: [lease-expired, lease-renew-slow, lease-flapping, lease-mass-loss, lease-holder-missing, lease-split-metric,
    lease-clock-skew, lease-legacy-lock, apiserver-identity-lease-stale, leader-election-slowpath, lease-clients-many]
  merged:
    - id: leader-election-slowpath
      into: [lease-renew-slow, le-update]
      why: "shows what conflicting writes of a lease come to: one that is renewed late, and the line that says why"
  rejected:
    - id: lease-legacy-lock
      why: "client-go 0.24 removed these locks, and finding them means reading ConfigMaps; scheduler-no-leader and
        kcm-no-leader report the missing Lease"
    - id: lease-clients-many
      why: "Lease renewals, one per node every 10s, are most of the writes in any healthy idle cluster"

- number: "2.8"
  title: "nodes"
  rules: [node-notready, node-lease-stale, nodes-mass-notready, node-unknown-all, node-pressure, node-flapping,
    node-version-skew, node-csr-pending, node-kubelet-cert, node-pleg, node-taint-unreachable]
  merged:
    - id: node-unknown-all
      into: [nodes-mass-notready]
      why: "is critical from 55% of the nodes on, all of them included, and names what they share"
    - id: node-pleg
      into: [node-notready]
      why: "carries the kubelet's own message, such as PLEG is not healthy, which it gives long before 15 minutes"
    - id: node-taint-unreachable
      into: [node-notready, node-lifecycle-lag]
      why: "tells of the node that is not reached, for which the taint stands; where it does not stand for one, the
        controller is behind"
  rejected:
    - id: node-kubelet-cert
      why: "it needs a request per node through nodes/proxy, which amounts to root on every node; a failed renewal shows
        as a pending CSR (node-csr-pending)"

- number: "2.9"
  title: "workload controllers"
  rules: [deployment-generation-lag, deployment-not-progressing, deployment-replicas-mismatch, replicaset-failedcreate,
    replicaset-scale-lag, statefulset-stuck, daemonset-stuck, job-stuck, cronjob-missed, endpoint-lag, pvc-pending,
    hpa-mismatch, pdb-blocking, quota-full, gc-orphans]
  merged:
    - id: hpa-mismatch
      into: [kcm-hpa-failing]
      why: "tells why an autoscaler does not scale, which is what keeps the wished for and the actual number apart"

- number: "2.10"
  title: "pending pods"
  rules: [pod-pending-no-condition, pod-pending-unschedulable, pod-pending-gated, pod-pending-volume,
    pod-pending-preempting, pod-bound-not-started, pod-creating-stuck, pod-crashloop]
  merged:
    - id: pod-pending-unschedulable
      into: [scheduler-unschedulable-pods]
      why: "counts the same pods, by the scheduler's reasons"
    - id: pod-pending-gated
      into: [scheduler-gated-pods]
      why: "counts the same pods, by their gates"
    - id: pod-pending-volume
      into: [scheduler-unschedulable-pods, pvc-pending]
      why: "names the volume as the reason; the claim tells whom it waits for"
    - id: pod-pending-preempting
      into: [scheduler-unschedulable-pods]
      why: "leaves out pods whose victims shut down, for 5 minutes, and counts them after that"
    - id: pod-crashloop
      into: [static-pod-crashloop]
      why: "tells of the control plane's own pods; those of others are their owners' (deployment-replicas-mismatch)"

- number: "2.11"
  title: "admission webhooks"
  rules: [webhook-failing-closed, webhook-backend-missing, webhook-self-deadlock, webhook-intercepts-critical,
    webhook-slow, webhook-fail-open, webhook-timeout-long, webhook-rejections-policy, webhook-cabundle-bad,
    webhook-internal-error, conversion-webhook-failing, vap-errors, podsecurity-denies]

- number: "2.12"
  title: "aggregated APIs and CRDs"
  rules: [apiservice-unavailable, apiservice-flapping, apiservice-orphan, apiservice-cert, apiservice-slow,
    front-proxy-ca-broken, discovery-partial, crd-not-established, crd-nonstructural, crd-terminating-stuck,
    crd-stored-versions, crd-count-high, crd-openapi-churn, crd-registration-stuck]
  merged:
    - id: apiservice-orphan
      into: [apiservice-unavailable]
      why: "tells the reason ServiceNotFound without waiting, and how to take the APIService away"
    - id: discovery-partial
      into: [apiservice-unavailable]
      why: "names each group that is not served, which is all that discovery lacks"
    - id: apiservice-slow
      into: [apiserver-5xx-ratio]
      why: "counts requests that were passed on to extension API servers with all others, and names the operation that
        fails most"

- number: "2.13"
  title: "certificates"
  rules: [cert-serving-expiring, cert-files-expiring, cert-file-vs-served, client-cert-expiring, ca-expiring,
    cert-san-mismatch, cert-not-yet-valid, kubeconfig-self, sa-signing-key-mismatch]

- number: "2.14"
  title: "topology"
  rules: [ha-single-control-plane, ha-even-etcd, ha-endpoints-mismatch, ha-lb-backend-down, ha-component-replicas,
    ha-colocated-zone, ha-flag-drift, ha-version-skew, ha-cp-cpu-headroom, ha-etcd-external-single-endpoint]
  merged:
    - id: ha-even-etcd
      into: [etcd-even-or-single]
      why: "counts the voters that etcd lists"
    - id: ha-lb-backend-down
      into: [apiserver-unreachable]
      why: "asks every API server at its own address beside the one in front, and says which of them does not answer"
  rejected:
    - id: ha-cp-cpu-headroom
      why: "no API that every cluster serves has the nodes' CPU usage over ten minutes; the host checks cover the node
        that ktriage runs on"

- number: "2.15"
  title: "host"
  rules: [host-disk-latency, host-disk-saturated, host-disk-full, host-inodes, host-cpu-busy, host-iowait, host-steal,
    host-memory, host-psi, host-oom, host-clock, host-conntrack, host-fd, host-net-errs, host-etcd-fs-type,
    host-cpu-governor, host-backup-contention]

- number: "2.16"
  title: "static pods"
  rules: [static-pod-missing, static-pod-crashloop, static-pod-probe-failing, static-pod-qos, static-pod-mirror-stale]
  rejected:
    - id: static-pod-mirror-stale
      why: "the API shows only the mirror pod, whose two hashes are written together; the kubelet replaces a mirror pod
        that differs"

- number: "2.17"
  title: "distributions"
  rules: [mode-managed, mode-k3s-sqlite, mode-k3s-etcd, mode-k3s-merged-metrics, mode-rke2, mode-openshift, mode-talos,
    mode-microk8s, mode-kind]
  rejected:
    - id: mode-managed
      why: "no fault: the header says who manages the control plane, and the hidden components are out of scope"
    - id: mode-k3s-sqlite
      why: "no fault: the header says that there is no etcd, and its rules are out of scope"
    - id: mode-k3s-etcd
      why: "no fault: the header says that etcd is part of k3s's process, and its rules want to be run on a server node"
    - id: mode-k3s-merged-metrics
      why: "no fault: the one set of metrics is read once, and what cannot be told apart in it is out of scope"
    - id: mode-rke2
      why: "no fault: it has static pods as kubeadm's clusters have, and is checked as they are"
    - id: mode-openshift
      why: "no fault: its pods are looked for in its own namespaces, and it defragments by itself"
    - id: mode-talos
      why: "no fault: the header says that etcd is seen by talosctl alone, and its rules are out of scope"
    - id: mode-microk8s
      why: "no fault: it is read as k3s with SQLite is"
    - id: mode-kind
      why: "no fault: the header says that its nodes share a machine"

- number: "3.1"
  title: "etcd's log"
  rules: [etcd-log-slow-apply, etcd-log-slow-fsync, etcd-log-late-heartbeat, etcd-log-readindex-slow,
    etcd-log-readindex-timeout, etcd-log-election, etcd-log-request-timeout, etcd-log-leader-changed, etcd-log-nospace,
    etcd-log-too-many-requests, etcd-log-request-too-large, etcd-log-corrupt, etcd-log-snap-db-missing,
    etcd-log-wal-crc, etcd-log-disk-full, etcd-log-peer-unhealthy, etcd-log-clock-drift, etcd-log-peer-lost,
    etcd-log-buffer-full, etcd-log-clusterid, etcd-log-tls-reject, etcd-log-removed, etcd-log-defrag,
    etcd-log-compaction, etcd-log-snapshot-slow, etcd-log-fd, etcd-log-quota-max, etcd-log-bootstrap-learner,
    etcd-log-version-newer, etcd-log-expensive-unary]

- number: "3.2"
  title: "API server's log"
  rules: [apiserver-log-etcd-err, apiserver-log-etcd-dial, apiserver-log-etcd-start, apiserver-log-compact-fail,
    apiserver-log-timeout, apiserver-log-panic, apiserver-log-webhook-closed, apiserver-log-webhook-open,
    apiserver-log-webhook-reject, apiserver-log-apiservice, apiserver-log-authn, apiserver-log-tls, apiserver-log-cert,
    apiserver-log-429, apiserver-log-slow-trace, apiserver-log-watchcache, apiserver-log-cache-inconsistent,
    apiserver-log-compacted, apiserver-log-lease-ep, apiserver-log-readyz, apiserver-log-storage-hook,
    apiserver-log-audit, apiserver-log-kms, apiserver-log-oom-fork]

- number: "3.3"
  title: "clients' logs"
  rules: [le-renew-failed, le-lost, le-retrieve, le-update, le-acquired, refl-watch, refl-ended, throttle, sched-nofit,
    sched-error, sched-bind, kcm-sync, kcm-webhook, kcm-quota, kcm-gc, kcm-discovery, kcm-node, kcm-ssa-conflict,
    conn-refused, cert-expired]
  merged:
    - id: throttle
      into: [log-client-throttled]
      why: "has the same lines"
    - id: kcm-webhook
      into: [apiserver-log-webhook-closed]
      why: "finds them in any log"
    - id: conn-refused
      into: [log-api-unreachable]
      why: "has the same lines"
    - id: cert-expired
      into: [apiserver-log-cert]
      why: "finds them in any log"
  rejected:
    - id: kcm-ssa-conflict
      why: "conflicts between two writers are normal, and the loser retries at once"
