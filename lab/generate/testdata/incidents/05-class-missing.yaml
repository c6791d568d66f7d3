title: A claim names a StorageClass that the cluster does not have
procedure: >
  The operator installed a chart that was written for another cluster. Its claim names the class standard.
source: https://kubernetes.io/docs/concepts/storage/persistent-volumes/#class-1
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  addOns: [true]
  cluster: [default, customised]
run:
  - node: workstation
    script: |
      kubectl create namespace team
      kubectl label namespace team pod-security.kubernetes.io/enforce=privileged
      kubectl apply -f - <<END
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data, namespace: team}
      spec: {storageClassName: standard, accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
      END
      kubectl apply -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: db, namespace: team}
      spec:
        replicas: 1
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec:
            tolerations: $TOLERATIONS
            volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
      END
works:
  - node: workstation
    script: |
      ! kubectl get namespace team || kubectl -n team rollout status deployment/db --timeout=5s
undo:
  - node: workstation
    script: |
      kubectl create -f - <<END
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: standard}
      provisioner: rancher.io/local-path
      volumeBindingMode: WaitForFirstConsumer
      END
