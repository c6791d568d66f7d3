# A quota has no room for the second pod of a ReplicaSet.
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
kind: ResourceQuota
metadata: {name: sandbox, namespace: everyday, creationTimestamp: "$LAST_MONTH"}
spec: {hard: {pods: "1"}}
status: {hard: {pods: "1"}, used: {pods: "1"}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: sandbox-5d8f7c9b6d, namespace: everyday, generation: 1, creationTimestamp: "$BEGAN"}
spec:
  replicas: 2
  selector: {matchLabels: {app: sandbox}}
  template: {metadata: {labels: {app: sandbox}}, spec: {containers: [{name: app, image: sandbox}]}}
status:
  observedGeneration: 1
  replicas: 1
  readyReplicas: 1
  conditions:
  - type: ReplicaFailure
    status: "True"
    reason: FailedCreate
    lastTransitionTime: "$BEGAN"
    message: 'pods "sandbox-5d8f7c9b6d-x2x4z" is forbidden: exceeded quota: sandbox, requested: pods=1, used: pods=1, limited: pods=1'
---
apiVersion: v1
kind: Event
metadata: {name: sandbox-5d8f7c9b6d.1, namespace: everyday, creationTimestamp: "$BEGAN"}
involvedObject: {kind: ReplicaSet, namespace: everyday, name: sandbox-5d8f7c9b6d}
type: Warning
reason: FailedCreate
message: 'Error creating: pods "sandbox-5d8f7c9b6d-x2x4z" is forbidden: exceeded quota: sandbox, requested: pods=1, used: pods=1, limited: pods=1'
source: {component: replicaset-controller}
count: 9
firstTimestamp: "$BEGAN"
lastTimestamp: "$NOW"
