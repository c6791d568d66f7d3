title: The CNI bridge has the address of an earlier installation
procedure: >
  The node uses the bridge plugin. Its bridge has an address in the pod range of an earlier installation, and the plugin
  refuses to set up any pod.
source: https://github.com/kubernetes/kubernetes/issues/39557
nodes: 1
repairable: true
conditions:
  nodes: [1]
  cluster: [default, customised]
  addOns: [false]
change:
  - node: cp-1
    script: |
      sed -i 's/"type": "ptp"/"type": "bridge", "isGateway": true/' /etc/cni/net.d/*.conflist
      sleep 2
      kubectl -n kube-system rollout restart deployment coredns
      kubectl -n kube-system rollout status deployment coredns --timeout=90s
kept:
  - node: cp-1
    script: |
      grep -q bridge /etc/cni/net.d/*.conflist
run:
  - node: cp-1
    script: |
      ip -4 address flush dev cni0
      ip address add 10.244.77.1/24 dev cni0
      kubectl -n kube-system delete pods -l k8s-app=kube-dns --wait=false
      sleep 45
undo:
  - node: cp-1
    script: |
      # The plugin gives the bridge the right address when it sets up the next pod.
      ip address delete 10.244.77.1/24 dev cni0
      kubectl -n kube-system delete pods -l k8s-app=kube-dns --field-selector status.phase=Pending --wait=false
      kubectl -n shop delete pods -l app=cart --field-selector status.phase=Pending --wait=false
