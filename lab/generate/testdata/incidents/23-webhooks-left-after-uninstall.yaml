title: Kueue's namespace is deleted, and its webhooks and APIServices stay
procedure: >
  The operator removed Kueue by deleting its namespace. The webhook configurations and APIServices belong to no namespace.
source: https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
nodes: 1
repairable: true
conditions:
  cluster: [default, customised]
  addOns: [true]
run:
  - node: workstation
    script: |
      kubectl delete namespace kueue-system --wait=false
      kubectl -n kueue-system wait pods --all --for=delete --timeout=90s
      sleep 10
mayRemove: [kueue]
