# A pod asks for a GPU that no node has.
apiVersion: v1
kind: Namespace
metadata: {name: everyday, creationTimestamp: "$LAST_MONTH"}
status: {phase: Active}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: default, namespace: everyday, creationTimestamp: "$LAST_MONTH"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kube-root-ca.crt, namespace: everyday, creationTimestamp: "$LAST_MONTH"}
---
apiVersion: v1
kind: Pod
metadata: {name: train-0, namespace: everyday, uid: train-0, creationTimestamp: "$BEGAN", labels: {app: train}}
spec:
  schedulerName: default-scheduler
  tolerations: [{key: node-role.kubernetes.io/control-plane}]
  containers: [{name: app, image: train, resources: {requests: {example.com/gpu: "1"}, limits: {example.com/gpu: "1"}}}]
status:
  phase: Pending
  conditions:
  - {type: PodScheduled, status: "False", reason: Unschedulable, lastTransitionTime: "$BEGAN", message: "0/1 nodes are available: 1 Insufficient example.com/gpu."}
---
apiVersion: v1
kind: Event
metadata: {name: train-0.1, namespace: everyday, creationTimestamp: "$BEGAN"}
involvedObject: {kind: Pod, namespace: everyday, name: train-0}
type: Warning
reason: FailedScheduling
message: '0/1 nodes are available: 1 Insufficient example.com/gpu.'
source: {component: default-scheduler}
count: 9
firstTimestamp: "$BEGAN"
lastTimestamp: "$NOW"
