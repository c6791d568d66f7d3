# A worker was cordoned a month ago.
apiVersion: v1
kind: Node
metadata:
  name: spare-1
  creationTimestamp: "$LAST_MONTH"
  labels: {kubernetes.io/hostname: spare-1, kubernetes.io/os: linux}
  managedFields: [{manager: kubectl, time: "$LAST_MONTH", fieldsV1: {"f:spec": {"f:taints": {}, "f:unschedulable": {}}}}]
spec:
  podCIDR: 10.244.200.0/24
  unschedulable: true
  taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule, timeAdded: "$LAST_MONTH"}]
status:
  capacity: {cpu: "2", memory: 4Gi, pods: "110"}
  allocatable: {cpu: "2", memory: 4Gi, pods: "110"}
  conditions: [{type: Ready, status: "True", reason: KubeletReady, lastHeartbeatTime: "$NOW", lastTransitionTime: "$LAST_MONTH"}]
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: spare-1, namespace: kube-node-lease, creationTimestamp: "$LAST_MONTH"}
spec: {holderIdentity: spare-1, leaseDurationSeconds: 40, renewTime: "$RENEWED"}
