title: CoreDNS is scaled to 0 instead of its autoscaler
procedure: >
  The operator wanted to turn off DNS autoscaling by scaling the autoscaler's Deployment to 0, and named the DNS Deployment instead.
source: https://kubernetes.io/docs/tasks/administer-cluster/dns-horizontal-autoscaling/
nodes: 1
repairable: true
run:
  - node: cp-1
    script: |
      kubectl -n kube-system scale deployment coredns --replicas=0
      kubectl -n kube-system wait --for=delete pod --selector=k8s-app=kube-dns --timeout=60s
undo:
  - node: cp-1
    script: kubectl -n kube-system scale deployment coredns --replicas=2
