title: The volume provisioner is left at zero replicas
procedure: >
  The operator stopped the provisioner while they moved its directory to another disk, and did not start it again.
  The next workload that needs a volume stays Pending.
source: https://github.com/rancher/local-path-provisioner#configuration
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  cluster: [default, customised]
  addOns: [true]
run:
  - node: workstation
    script: |
      kubectl -n local-path-storage scale deployment local-path-provisioner --replicas=0
      kubectl -n local-path-storage wait pods -l app=local-path-provisioner --for=delete --timeout=90s
      kubectl create -f - <<END
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: ledger, namespace: shop}
      spec:
        replicas: $([ $EXTENT = one ] && echo 1 || echo 3)
        podManagementPolicy: Parallel
        selector: {matchLabels: {app: ledger}}
        template:
          metadata: {labels: {app: ledger}}
          spec:
            tolerations: $TOLERATIONS
            containers: [{name: main, image: "registry.k8s.io/pause:3.10.1", volumeMounts: [{name: data, mountPath: /data}]}]
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {storageClassName: local-path, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
      END
      sleep 60
works:
  - node: workstation
    script: |
      claims=$(kubectl -n shop get persistentvolumeclaims -o jsonpath='{.items[*].status.phase}')
      [[ $claims != *Pending* ]]
undo:
  - node: workstation
    script: |
      kubectl -n local-path-storage scale deployment local-path-provisioner --replicas=1
