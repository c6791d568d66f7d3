title: The only StorageClass is not the default
procedure: >
  The operator installed a provisioner, and then a chart whose claim names no class.
source: https://kubernetes.io/docs/tasks/administer-cluster/change-default-storage-class/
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
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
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
      kubectl annotate storageclass local-path --overwrite storageclass.kubernetes.io/is-default-class=true
      # The controller would give the claim this class only at its next resync.
      kubectl -n team patch persistentvolumeclaim data -p '{"spec": {"storageClassName": "local-path"}}'
