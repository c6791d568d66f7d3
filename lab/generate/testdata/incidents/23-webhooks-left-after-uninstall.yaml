title: Kueue's namespace is deleted, and its webhooks and APIServices stay
procedure: >
  The operator removed Kueue by deleting its namespace. The webhook configurations and APIServices belong to no namespace.
source: https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  cluster: [default, customised]
  addOns: [true]
run:
  - node: workstation
    script: |
      kubectl delete namespace kueue-system --wait=false
      kubectl -n kueue-system wait pods --all --for=delete --timeout=90s
      sleep 10
mayRemove: [kueue]
undo:
  - node: workstation
    script: |
      kubectl delete mutatingwebhookconfiguration/kueue-mutating-webhook-configuration \
        validatingwebhookconfiguration/kueue-validating-webhook-configuration
      kubectl delete apiservices -l app.kubernetes.io/name=kueue
      until kubectl -n shop run test --image=registry.k8s.io/pause:3.10.1 --dry-run=server; do sleep 0.5; done
      kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
      kubectl annotate namespace kueue-system --overwrite retry=now || true # it may be gone already
