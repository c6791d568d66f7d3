# A worker is reserved for batch work.
apiVersion: v1
kind: Node
metadata:
  name: batch-1
  creationTimestamp: "$LAST_MONTH"
  labels: {kubernetes.io/hostname: batch-1, kubernetes.io/os: linux, dedicated: batch}
  managedFields: [{manager: kubectl, time: "$LAST_MONTH", fieldsV1: {"f:spec": {"f:taints": {}, "f:unschedulable": {}}}}]
spec:
  podCIDR: 10.244.200.0/24
  taints: [{key: dedicated, value: batch, effect: NoSchedule}]
status:
  capacity: {cpu: "2", memory: 4Gi, pods: "110"}
  allocatable: {cpu: "2", memory: 4Gi, pods: "110"}
  conditions: [{type: Ready, status: "True", reason: KubeletReady, lastHeartbeatTime: "$NOW", lastTransitionTime: "$LAST_MONTH"}]
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: batch-1, namespace: kube-node-lease, creationTimestamp: "$LAST_MONTH"}
spec: {holderIdentity: batch-1, leaseDurationSeconds: 40, renewTime: "$RENEWED"}
