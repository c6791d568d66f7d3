title: The finalizers of an uninstalled operator keep a namespace from being deleted
procedure: >
  The operator uninstalled a backup operator before deleting the objects that it managed. Nothing removes their finalizers now.
source: https://kubernetes.io/blog/2021/05/14/using-finalizers-to-control-deletion/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      kubectl create -f - <<END
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: schedules.backup.example.com}
      spec:
        group: backup.example.com
        scope: Namespaced
        names: {kind: Schedule, plural: schedules}
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
      END
      kubectl wait crd/schedules.backup.example.com --for=condition=Established
      kubectl create namespace staging
      for name in $([ $EXTENT = one ] && echo daily || echo hourly daily weekly); do
      kubectl create -f - <<END
      apiVersion: backup.example.com/v1
      kind: Schedule
      metadata: {name: $name, namespace: staging, finalizers: [backup.example.com/cleanup]}
      END
      done
      kubectl delete namespace staging --wait=false
      sleep 125
works:
  - node: workstation
    script: |
      left=$(kubectl get namespace staging --ignore-not-found -o name)
      [ -z "$left" ]
handOver:
  cause: [[backup.example.com/cleanup]]
  action: [[remove], [backup.example.com/cleanup]]
undo:
  - node: workstation
    script: |
      kubectl -n staging patch $(kubectl -n staging get schedules.backup.example.com -o name) --type=merge -p '{"metadata": {"finalizers": null}}'
      kubectl annotate namespace staging --overwrite retry=now || true # it may be gone already
