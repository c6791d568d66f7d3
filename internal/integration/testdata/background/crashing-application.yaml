# A container exits soon after each start.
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
metadata: {name: mailer-0, namespace: everyday, uid: mailer-0, creationTimestamp: "$BEGAN", labels: {app: mailer}}
spec:
  schedulerName: default-scheduler
  tolerations: [{key: node-role.kubernetes.io/control-plane}]
  nodeName: $NODE
  containers: [{name: app, image: mailer}]
status:
  phase: Running
  startTime: "$BEGAN"
  conditions:
  - {type: PodScheduled, status: "True", lastTransitionTime: "$BEGAN"}
  - {type: PodReadyToStartContainers, status: "True", lastTransitionTime: "$BEGAN"}
  - {type: Initialized, status: "True", lastTransitionTime: "$BEGAN"}
  - {type: Ready, status: "False", reason: ContainersNotReady, lastTransitionTime: "$BEGAN"}
  containerStatuses:
  - name: app
    ready: false
    restartCount: 9
    state: {waiting: {reason: CrashLoopBackOff, message: back-off 40s restarting failed container=app pod=mailer-0_everyday(mailer-0)}}
    lastState: {terminated: {exitCode: 1, reason: Error, startedAt: "$NOW", finishedAt: "$NOW"}}
---
apiVersion: v1
kind: Event
metadata: {name: mailer-0.1, namespace: everyday, creationTimestamp: "$BEGAN"}
involvedObject: {kind: Pod, namespace: everyday, name: mailer-0}
type: Warning
reason: BackOff
message: 'Back-off restarting failed container app in pod mailer-0_everyday(mailer-0)'
source: {component: kubelet, host: $NODE}
count: 9
firstTimestamp: "$BEGAN"
lastTimestamp: "$NOW"
