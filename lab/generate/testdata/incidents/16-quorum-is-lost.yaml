title: Two of three etcd members are stopped
procedure: >
  A maintenance script stopped the kubelet and the containers of two control-plane nodes, and did not start them again. Their data
  is intact.
source: https://etcd.io/docs/v3.6/op-guide/failures/#majority-failure
nodes: 3
repairable: true
conditions:
  workers: [0, 2]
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
undo:
  - node: cp-2
    script: |
      systemctl start kubelet
  - node: cp-3
    script: |
      systemctl start kubelet
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      restart 'kube-apiserver|kube-controller-manager'
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
