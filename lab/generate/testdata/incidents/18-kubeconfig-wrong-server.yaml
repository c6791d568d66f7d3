title: The controller managers' kubeconfigs name a port on which nothing listens
procedure: >
  The operator prepared the move to a local load balancer on port 8443, which was never installed.
source: https://github.com/kubernetes/kubeadm/blob/main/docs/ha-considerations.md
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: all
    script: |
      sed -i 's/^\( *server: .*\):6443$/\1:8443/' /etc/kubernetes/controller-manager.conf
      crictl stop $(crictl ps -q --name '^kube-controller-manager$')
undo:
  - node: all
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      sed -i 's/^\( *server: .*\):8443$/\1:6443/' /etc/kubernetes/controller-manager.conf
      restart kube-controller-manager
