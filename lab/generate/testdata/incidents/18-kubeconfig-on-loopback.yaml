title: The controller manager's kubeconfig names the loopback address
procedure: >
  The operator pointed the controller manager at 127.0.0.1, which kubeadm does not put into the API server's certificate.
source: https://kubernetes.io/docs/setup/best-practices/certificates/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  cluster: [default]
run:
  - node: all
    script: |
      sed -i 's|server: .*|server: https://127.0.0.1:6443|' /etc/kubernetes/controller-manager.conf
      crictl ps -q --name '^(kube-controller-manager)$' | xargs -r crictl --timeout 30s stop --timeout 1
undo:
  - node: all
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      sed -i "s|server: .*|server: https://$(hostname -i):6443|" /etc/kubernetes/controller-manager.conf
      restart kube-controller-manager
