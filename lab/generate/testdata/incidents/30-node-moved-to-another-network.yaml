title: The only node has moved to another network
procedure: >
  A virtual machine was started on another network. Its old address is on none of its links, so etcd cannot bind to it.
source: https://github.com/kubernetes/kubeadm/issues/338
nodes: 1
repairable: true
conditions:
  nodes: [1]
  cluster: [default, customised]
  access: [node]
run:
  - node: workstation
    script: |
      ip address add 10.89.0.1/24 dev "$(ip -o -4 address show to 10.88.0.0/24 | awk '{print $2; exit}')"
      ip route add 10.88.0.11 via 10.89.0.11
  - node: cp-1
    script: |
      systemctl stop kubelet
      crictl stop --timeout 2 $(crictl ps -q --name '^(etcd|kube-apiserver)$')
      ip -4 address flush dev eth0
      ip address add 10.89.0.11/24 dev eth0
      ip route add default via 10.89.0.1
      systemctl start kubelet
      sleep 30
undo:
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      # The router still sends the old address to this node.
      ip address add 10.88.0.11/32 dev eth0
      restart 'etcd|kube-apiserver|kube-controller-manager'
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
