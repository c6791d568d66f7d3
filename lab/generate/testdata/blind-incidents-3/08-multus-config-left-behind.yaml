title: The configuration of a removed Multus still comes first on the nodes
procedure: >
  The team tried Multus, on one node or on all, and then deleted its objects and its program. The file that it had generated stayed
  in the CNI directory and sorts before the real network, so the runtime can set up no new pod there.
source: https://github.com/k8snetworkplumbingwg/multus-cni/issues/1429
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
  cluster: [default, customised]
  extent: [one, several]
run:
  - node: cp-2
    script: |
      mkdir -p /etc/cni/net.d/multus.d
      printf 'apiVersion: v1\nkind: Config\n' >/etc/cni/net.d/multus.d/multus.kubeconfig
      jq '{cniVersion: .cniVersion, name: "multus-cni-network", type: "multus", kubeconfig: "/etc/cni/net.d/multus.d/multus.kubeconfig", delegates: [.]}' \
        /etc/cni/net.d/10-lab.conflist >/etc/cni/net.d/00-multus.conf.new
      chmod 600 /etc/cni/net.d/00-multus.conf.new
      mv /etc/cni/net.d/00-multus.conf.new /etc/cni/net.d/00-multus.conf
  - node: cp-1
    script: |
      [ "$EXTENT" = several ] || exit 0
      mkdir -p /etc/cni/net.d/multus.d
      printf 'apiVersion: v1\nkind: Config\n' >/etc/cni/net.d/multus.d/multus.kubeconfig
      jq '{cniVersion: .cniVersion, name: "multus-cni-network", type: "multus", kubeconfig: "/etc/cni/net.d/multus.d/multus.kubeconfig", delegates: [.]}' \
        /etc/cni/net.d/10-lab.conflist >/etc/cni/net.d/00-multus.conf.new
      chmod 600 /etc/cni/net.d/00-multus.conf.new
      mv /etc/cni/net.d/00-multus.conf.new /etc/cni/net.d/00-multus.conf
  - node: cp-3
    script: |
      [ "$EXTENT" = several ] || exit 0
      mkdir -p /etc/cni/net.d/multus.d
      printf 'apiVersion: v1\nkind: Config\n' >/etc/cni/net.d/multus.d/multus.kubeconfig
      jq '{cniVersion: .cniVersion, name: "multus-cni-network", type: "multus", kubeconfig: "/etc/cni/net.d/multus.d/multus.kubeconfig", delegates: [.]}' \
        /etc/cni/net.d/10-lab.conflist >/etc/cni/net.d/00-multus.conf.new
      chmod 600 /etc/cni/net.d/00-multus.conf.new
      mv /etc/cni/net.d/00-multus.conf.new /etc/cni/net.d/00-multus.conf
mayRemove: [multus]
undo:
  - node: all
    script: |
      rm -rf /etc/cni/net.d/00-multus.conf /etc/cni/net.d/multus.d
