title: The only control-plane node has got another address
procedure: >
  The node's DHCP lease ended during a power cut, and it came back with another address. etcd cannot listen, and every kubeconfig
  names the old address.
source: https://github.com/kubernetes/kubeadm/issues/338
nodes: 1
repairable: true
conditions:
  cluster: [default, customised]
  access: [node]
handOver:
  cause: [[10.88.0.11], [10.88.0.99]]
  action: [[10.88.0.11], [back]]
run:
  - node: cp-1
    script: |
      ip address flush dev eth0
      ip address add 10.88.0.99/24 dev eth0
      ip route replace default via 10.88.0.1
      crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$' | xargs crictl --timeout 30s stop --timeout 1
      systemctl restart kubelet
undo:
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      ip -4 address flush dev eth0
      ip address add 10.88.0.11/24 dev eth0
      ip route replace default via 10.88.0.1
      restart 'etcd|kube-apiserver|kube-controller-manager'
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
