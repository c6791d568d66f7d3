title: Kueue is OOM-killed, so its webhooks reject new pods
procedure: >
  The operator lowered Kueue's memory to make room on the node. Its pod was then replaced, as by a drain.
source: https://kubernetes.io/docs/tasks/configure-pod-container/assign-memory-resource/#exceed-a-container-s-memory-limit
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  cluster: [default, customised]
  addOns: [true]
run:
  - node: workstation
    script: |
      k() { kubectl -n kueue-system "$@"; }
      old=$(k get replicasets -o name)
      k set resources deployment kueue-controller-manager --requests=memory=16Mi --limits=memory=16Mi
      sleep 5
      k delete $old --cascade=foreground
      sleep 30
undo:
  - node: workstation
    script: |
      kubectl -n kueue-system set resources deployment kueue-controller-manager --requests=memory=512Mi --limits=memory=512Mi
      until kubectl -n shop run test --image=registry.k8s.io/pause:3.10.1 --dry-run=server; do sleep 0.5; done
      kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
