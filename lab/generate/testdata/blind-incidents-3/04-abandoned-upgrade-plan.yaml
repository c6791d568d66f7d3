title: An upgrade plan was deleted, and the nodes that it had cordoned stay cordoned
procedure: >
  An upgrade controller cordoned each general-purpose node before it started its job there. The jobs failed, and the operator deleted
  the plan. The controller lifts a cordon only after a successful job, so no node takes new pods.
source: https://github.com/rancher/system-upgrade-controller/issues/71
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, dedicated-pool]
  cluster: [default, customised]
run:
  - node: workstation
    script: |
      for node in $(kubectl get nodes -l 'pool!=gpu' -o name); do
        kubectl patch "$node" --field-manager=system-upgrade-controller -p '{"spec":{"unschedulable":true}}'
        sleep 5
      done
works:
  - node: workstation
    script: |
      set -eo pipefail
      kubectl get nodes -l 'pool!=gpu' -o json | jq -e 'all(.items[]; .spec.unschedulable != true)'
undo:
  - node: workstation
    script: |
      kubectl uncordon -l 'pool!=gpu'
