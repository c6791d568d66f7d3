# What runs:
#   base    a run on a schedule; the report is the job's log.
#   report  the same to a ConfigMap, and an Event for each new problem.
#   serve   always the latest report over HTTP: a page, JSON, metrics.
variant: report

# base and serve keep their last report in the ConfigMap NAME-state, so that each run
# covers the time since the one before. With true they write nothing: the variable
# KTRIAGE_STATE_CONFIGMAP and the Role for that ConfigMap are left out.
stateless: false

# Of base and report.
schedule: "*/15 * * * *"
timeZone: ""

report:
  # The ConfigMap in the release's namespace that gets the report.
  configMap: report
  # Also write a ClusterReport of openreports.io, where that is installed.
  openReports: false

serve:
  # How often a run begins.
  interval: 5m
  # Of the Service.
  port: 80

# Ask etcd itself, on a control-plane node, with its client certificate. The pod
# runs as root there, without any capability: the key belongs to root. The namespace
# has to allow that, and who may start pods in it may read the key.
etcd:
  enabled: false
  # The directory on the node. Only these three files are mounted.
  path: /etc/kubernetes/pki/etcd
  caCert: ca.crt
  cert: healthcheck-client.crt
  key: healthcheck-client.key

# Also defragment etcd, one member at a time, with all guards of ktriage fix. It
# runs as with etcd.enabled, whether that is set or not.
defrag:
  enabled: false
  schedule: "7 2 * * *"
  # In UTC, as the schedule.
  window: 01:00-05:00
  maxStall: 10s
  # Shorter than the schedule's period, or yesterday's run would still count as recent.
  minInterval: 20h
  # Also defragment a cluster of fewer than three members. All API requests stall meanwhile.
  allowSingleMember: false

# Of base and report: each run also starts a canary Deployment and deletes it (--probe).
probe:
  enabled: false
  # Required, and it must exist. ktriage may start any pod there, so use an empty
  # namespace that enforces the restricted Pod Security level.
  namespace: ""
  # Else the nodes' pause image.
  image: ""

# Namespaces besides kube-system in which ktriage may port-forward to pods, to read
# the serving certificates of webhooks and extension API servers. They must exist.
webhookNamespaces: []

# A small place of its own for what the run asks the API server, so that it is heard
# while others overload the server, and never takes more than a fiftieth of it.
fairness:
  enabled: false

# More arguments of the run, for example --deep.
args: []

# ktriage.yaml: thresholds, what is off, what is suppressed until when.
config: {}

# More environment, for example KTRIAGE_WEBHOOK_URL from a Secret.
env: []

image:
  repository: ghcr.io/ktriage/ktriage
  # Else the chart's appVersion.
  tag: ""
  # sha256:…, in place of the tag.
  digest: ""
  pullPolicy: ""
  pullSecrets: []

resources:
  requests: {cpu: 50m, memory: 128Mi}
  limits: {memory: 512Mi}

# Added to the toleration of the control-plane taint.
tolerations: []
nodeSelector: {}
affinity: {}
priorityClassName: ""

# In place of a name made of the release's.
fullnameOverride: ""
