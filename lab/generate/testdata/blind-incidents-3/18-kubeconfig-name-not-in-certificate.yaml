title: The controller managers use a new name for the API that its certificate lacks
procedure: >
  The operator began to move the components from addresses to a DNS name, and changed the controller manager's kubeconfig on all three
  nodes. The name resolves to the load balancer, but is not in the API servers' certificates. No controller manager can read its Lease.
source: https://github.com/kelseyhightower/kubernetes-the-hard-way/issues/877
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
  cluster: [default, customised]
run:
  - node: all
    script: |
      echo '10.88.0.1 api.prod.internal' >>/etc/hosts
      sed -i -E 's|^( *server:).*|\1 https://api.prod.internal:6443|' /etc/kubernetes/controller-manager.conf
      for id in $(crictl ps -q --name '^(kube-controller-manager)$'); do crictl stop --timeout 1 "$id" || true; done
  - node: workstation
    script: |
      sleep 20
works:
  - node: cp-1
    script: |
      kubectl --kubeconfig /etc/kubernetes/controller-manager.conf --request-timeout=10s -n kube-system get lease kube-controller-manager
  - node: cp-2
    script: |
      kubectl --kubeconfig /etc/kubernetes/controller-manager.conf --request-timeout=10s -n kube-system get lease kube-controller-manager
  - node: cp-3
    script: |
      kubectl --kubeconfig /etc/kubernetes/controller-manager.conf --request-timeout=10s -n kube-system get lease kube-controller-manager
undo:
  - node: cp-1
    script: |
      sed -i -E 's|^( *server:).*|\1 https://10.88.0.11:6443|' /etc/kubernetes/controller-manager.conf
      for id in $(crictl ps -q --name '^(kube-controller-manager)$'); do crictl stop --timeout 1 "$id" || true; done
  - node: cp-2
    script: |
      sed -i -E 's|^( *server:).*|\1 https://10.88.0.12:6443|' /etc/kubernetes/controller-manager.conf
      for id in $(crictl ps -q --name '^(kube-controller-manager)$'); do crictl stop --timeout 1 "$id" || true; done
  - node: cp-3
    script: |
      sed -i -E 's|^( *server:).*|\1 https://10.88.0.13:6443|' /etc/kubernetes/controller-manager.conf
      for id in $(crictl ps -q --name '^(kube-controller-manager)$'); do crictl stop --timeout 1 "$id" || true; done
