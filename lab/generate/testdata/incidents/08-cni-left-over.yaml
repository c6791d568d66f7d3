title: An uninstalled network plugin left its configuration behind
procedure: >
  The operator tried Cilium and uninstalled it. Its file sorts before that of the working plugin.
source: https://docs.cilium.io/en/stable/network/kubernetes/configuration/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: apps
    script: |
      echo '{"cniVersion": "0.3.1", "name": "cilium", "plugins": [{"type": "cilium-cni"}]}' > /etc/cni/net.d/05-cilium.conflist
undo:
  - node: apps
    script: |
      mv /etc/cni/net.d/05-cilium.conflist /root/
  - node: workstation
    script: |
      kubectl -n shop delete pods -l app=cart --field-selector status.phase=Pending --wait=false
