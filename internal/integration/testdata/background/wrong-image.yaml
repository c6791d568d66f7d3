# The tag of an image does not exist.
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
metadata: {name: preview-0, namespace: everyday, uid: preview-0, creationTimestamp: "$BEGAN", labels: {app: preview}}
spec:
  schedulerName: default-scheduler
  tolerations: [{key: node-role.kubernetes.io/control-plane}]
  nodeName: $NODE
  containers: [{name: app, image: "registry.example.com/shop/preview:typo"}]
status:
  phase: Pending
  startTime: "$BEGAN"
  conditions:
  - {type: PodScheduled, status: "True", lastTransitionTime: "$BEGAN"}
  - {type: PodReadyToStartContainers, status: "True", lastTransitionTime: "$BEGAN"}
  - {type: Initialized, status: "True", lastTransitionTime: "$BEGAN"}
  - {type: Ready, status: "False", reason: ContainersNotReady, lastTransitionTime: "$BEGAN"}
  containerStatuses:
  - name: app
    ready: false
    state: {waiting: {reason: ImagePullBackOff, message: 'Back-off pulling image "registry.example.com/shop/preview:typo"'}}
---
apiVersion: v1
kind: Event
metadata: {name: preview-0.1, namespace: everyday, creationTimestamp: "$BEGAN"}
involvedObject: {kind: Pod, namespace: everyday, name: preview-0}
type: Warning
reason: Failed
message: 'Failed to pull image "registry.example.com/shop/preview:typo": rpc error: code = NotFound desc = failed to pull and unpack image "registry.example.com/shop/preview:typo": failed to resolve reference "registry.example.com/shop/preview:typo": registry.example.com/shop/preview:typo: not found'
source: {component: kubelet, host: $NODE}
count: 9
firstTimestamp: "$BEGAN"
lastTimestamp: "$NOW"
