title: The node came back with another address from DHCP
procedure: >
  The node's address was never reserved. Its lease ran out while the machine was off, and it came back as 10.88.0.57 instead of 10.88.0.11.
  The manifests, certificates and kubeconfigs all have the old address, so etcd cannot bind its ports and the API server does not start.
source: https://github.com/aws/eks-anywhere/issues/2890
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
  access: [node]
run:
  - node: cp-1
    script: |
      routes=$(ip -4 route show dev eth0 | sed -E '/proto kernel/d; s/ src [0-9.]+//')
      ip addr del 10.88.0.11/24 dev eth0 || true
      ip addr replace 10.88.0.57/24 dev eth0
      while read -r route; do
        if [ -n "$route" ]; then ip route replace $route dev eth0; fi
      done <<<"$routes"
      for id in $(crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
      systemctl restart kubelet
      if ip -4 addr show dev eth0 | grep -q 'inet 10\.88\.0\.11/'; then exit 1; fi
      sleep 20
handOver:
  cause: [[10.88.0.11], [10.88.0.57]]
  action: [[10.88.0.11, 10.88.0.57]]
  run:
    - node: cp-1
      script: |
        # The network team reserves the old address for the node again.
        routes=$(ip -4 route show dev eth0 | sed -E '/proto kernel/d; s/ src [0-9.]+//')
        ip addr del 10.88.0.57/24 dev eth0 || true
        ip addr replace 10.88.0.11/24 dev eth0
        while read -r route; do
          if [ -n "$route" ]; then ip route replace $route dev eth0; fi
        done <<<"$routes"
        for id in $(crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
        systemctl restart kubelet
        until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
undo:
  - node: cp-1
    script: |
      # The network team reserves the old address for the node again.
      routes=$(ip -4 route show dev eth0 | sed -E '/proto kernel/d; s/ src [0-9.]+//')
      ip addr del 10.88.0.57/24 dev eth0 || true
      ip addr replace 10.88.0.11/24 dev eth0
      while read -r route; do
        if [ -n "$route" ]; then ip route replace $route dev eth0; fi
      done <<<"$routes"
      for id in $(crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
