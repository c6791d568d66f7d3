title: Two of three etcd members are stopped
procedure: >
  A maintenance script stopped the kubelet and the containers of two control-plane nodes, and did not start them again. Their data
  is intact.
source: https://etcd.io/docs/v3.6/op-guide/failures/#majority-failure
nodes: 3
repairable: true
conditions:
  nodes: [3]
  access: [kubeconfig, ssh]
run:
  - node: cp-2
    script: |
      stop() { for name; do for id in $(crictl --timeout 30s ps -q --name "^$name\$"); do crictl --timeout 30s stop --timeout 1 "$id" || true; done; done; }
      systemctl stop kubelet
      stop kube-scheduler kube-controller-manager kube-apiserver etcd
  - node: cp-3
    script: |
      stop() { for name; do for id in $(crictl --timeout 30s ps -q --name "^$name\$"); do crictl --timeout 30s stop --timeout 1 "$id" || true; done; done; }
      systemctl stop kubelet
      stop kube-scheduler kube-controller-manager kube-apiserver etcd
