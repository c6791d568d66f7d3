# No pod uses a claim whose class is gone.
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
kind: PersistentVolumeClaim
metadata: {name: old-uploads, namespace: everyday, creationTimestamp: "$BEGAN"}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 5Gi}}, storageClassName: retired-nfs}
status: {phase: Pending}
---
apiVersion: v1
kind: Event
metadata: {name: old-uploads.1, namespace: everyday, creationTimestamp: "$BEGAN"}
involvedObject: {kind: PersistentVolumeClaim, namespace: everyday, name: old-uploads}
type: Warning
reason: ProvisioningFailed
message: 'storageclass.storage.k8s.io "retired-nfs" not found'
source: {component: persistentvolume-controller}
count: 9
firstTimestamp: "$BEGAN"
lastTimestamp: "$NOW"
