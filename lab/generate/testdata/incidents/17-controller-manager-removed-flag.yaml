title: The controller manager has a flag that its version has removed
procedure: >
  The operator copied a setting from an old runbook, to evict pods sooner.
source: https://kubernetes.io/docs/reference/command-line-tools-reference/kube-controller-manager/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  cluster: [default, hardened]
run:
  - node: all
    script: |
      sed -i 's/^\( *\)- kube-controller-manager$/&\n\1- --pod-eviction-timeout=30s/' /etc/kubernetes/manifests/kube-controller-manager.yaml
undo:
  - node: all
    script: |
      cp -p /etc/kubernetes/manifests/kube-controller-manager.yaml /etc/kubernetes/.edited
      sed -i /--pod-eviction-timeout=/d /etc/kubernetes/.edited
      mv /etc/kubernetes/.edited /etc/kubernetes/manifests/kube-controller-manager.yaml
