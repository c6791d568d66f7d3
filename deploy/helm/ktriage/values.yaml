# What runs:
#   base    a CronJob; the report is the Job's log.
#   report  a CronJob that saves the report in a ConfigMap, and creates an Event for each new problem.
#   serve   a Deployment that serves the latest report as HTML, JSON and metrics.
variant: report

# base and serve keep their last report in the ConfigMap NAME-state, so that each run
# covers the time since the one before. With true they write nothing: the variable
# KTRIAGE_STATE_CONFIGMAP and the Role for that ConfigMap are left out.
stateless: false

# The CronJob's schedule, for base and report.
schedule: "*/15 * * * *"
timeZone: ""

report:
  # The ConfigMap in the release's namespace that gets the report.
  configMap: report
  # Also write a ClusterReport of openreports.io, where that is installed.
  openReports: false

serve:
  # The time between the starts of two runs.
  interval: 5m
  # The Service's port.
  port: 80
  # A NetworkPolicy lets only the pods of the release's namespace read the report. List
  # other readers here, as NetworkPolicy peers. For example, for Prometheus:
  #   - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  allowFrom: []
  # With etcd.enabled the pod uses its node's network, so it listens on 127.0.0.1 only:
  # a port-forward works, and connections to the Service do not. With true, anyone who
  # can reach port 9890 of that node can read the report, without credentials.
  exposeOnNode: false

# Query etcd directly, from a control-plane node, with its client certificate. The pod
# runs as root without capabilities, because root owns the key. The namespace needs the
# privileged Pod Security level, so anyone who can create pods in it can read the key.
etcd:
  enabled: false
  # The directory on the node. Only these three files are mounted.
  path: /etc/kubernetes/pki/etcd
  caCert: ca.crt
  cert: healthcheck-client.crt
  key: healthcheck-client.key

# Also defragment etcd, one member at a time, with all guards of ktriage fix. Its
# pod always runs as root on a control-plane node, even without etcd.enabled.
defrag:
  enabled: false
  schedule: "7 2 * * *"
  # The maintenance window. It and the schedule are in UTC.
  window: 01:00-05:00
  maxStall: 10s
  # Shorter than the schedule's period, or yesterday's run would still count as recent.
  minInterval: 20h
  # Also defragment a cluster of fewer than three members. All API requests stall meanwhile.
  allowSingleMember: false

# Also save etcd snapshots. Its pod runs as that of defrag does. A snapshot holds every Secret of the cluster.
snapshots:
  enabled: false
  # In UTC. A snapshot is refused while a defragmentation runs.
  schedule: "37 0 * * *"
  # How many to keep. An older one is deleted only after a new one is verified.
  retain: 7
  # Set one of these: a PersistentVolumeClaim in the release's namespace, or a directory that every
  # control-plane node has, such as an NFS mount. Root without capabilities must be able to write to it.
  claimName: ""
  hostPath: ""

# For base and report: each run also starts a canary Deployment and deletes it (--probe).
probe:
  enabled: false
  # Required, and it must exist. ktriage may start any pod there, so use an empty
  # namespace that enforces the restricted Pod Security level.
  namespace: ""
  # The canary's image. The default is the nodes' pause image.
  image: ""

# With false, the chart creates no Role or RoleBinding in kube-system, for clusters that
# deny them, such as GKE Autopilot. Checks that need that namespace's logs, ConfigMaps or
# a port-forward are then unknown, report creates no Events, and defrag cannot be enabled.
kubeSystemRoles: true

# Namespaces besides kube-system in which ktriage may port-forward to pods, to read
# the serving certificates of webhooks and extension API servers that it cannot reach
# directly. They must exist.
webhookNamespaces: []

# Create a FlowSchema and a PriorityLevelConfiguration (API Priority and Fairness) with
# about 2% of the API server's concurrency. ktriage then gets answers from an overloaded
# API server, and never uses more than that share.
fairness:
  enabled: false

# Extra arguments for the diagnosis, for example --deep.
args: []

# The contents of ktriage.yaml: thresholds, disabled checks and suppressions.
config: {}

# Extra environment variables, for example KTRIAGE_WEBHOOK_URL from a Secret.
env: []

image:
  repository: ghcr.io/ktriage/ktriage
  # The default is the chart's appVersion.
  tag: ""
  # sha256:…, in place of the tag.
  digest: ""
  pullPolicy: ""
  pullSecrets: []

# Added to every pod, including those of defrag. Values must be strings. The chart
# rejects podLabels that it sets itself, such as app.kubernetes.io/name.
podAnnotations: {}
podLabels: {}

# Volumes of every pod, and their mounts in its container, for example a CA bundle.
# The chart uses the names config, state, etcd-ca, etcd-cert and etcd-key.
extraVolumes: []
extraVolumeMounts: []

resources:
  requests: {cpu: 50m, memory: 128Mi}
  limits: {memory: 512Mi}

# Added to the toleration of the control-plane taint.
tolerations: []
# Added to kubernetes.io/os: linux.
nodeSelector: {}
# The pods of etcd and defrag also require the label node-role.kubernetes.io/control-plane.
affinity: {}
priorityClassName: ""

# The name of the objects. The default is derived from the release's name.
fullnameOverride: ""
