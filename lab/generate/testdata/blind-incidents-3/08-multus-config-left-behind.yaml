title: The configuration of a removed Multus still comes first on the nodes
procedure: >
  The team tried Multus, on one node or on all, and then deleted its objects and its program. The file that it had generated stayed
  in the CNI directory and sorts before the real network, so the runtime can set up no new pod there. The team notices when it next
  rolls out its edge proxy.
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
  - node: workstation
    script: |
      kubectl create namespace edge
      kubectl -n edge apply -f - <<'END'
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: edge-proxy
      spec:
        # One node at a time, a rollout could stall on another broken node before it reaches cp-2.
        # Without a surge, the new pod would wait for the old one, whose network the runtime cannot tear down either.
        updateStrategy:
          rollingUpdate:
            maxSurge: 100%
            maxUnavailable: 0
        selector:
          matchLabels:
            app: edge-proxy
        template:
          metadata:
            labels:
              app: edge-proxy
          spec:
            terminationGracePeriodSeconds: 2
            tolerations:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
                effect: NoSchedule
            securityContext:
              runAsNonRoot: true
              runAsUser: 65535
              seccompProfile:
                type: RuntimeDefault
            containers:
              - name: proxy
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: 10m
                    memory: 32Mi
      END
      kubectl -n edge rollout status daemonset/edge-proxy --timeout=120s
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
  - node: workstation
    script: |
      # The runtime needs a moment to load the new file.
      sleep 2
      kubectl -n edge rollout restart daemonset/edge-proxy
      until kubectl -n edge get pods --field-selector=spec.nodeName=cp-2,status.phase=Pending -o name | grep -q .; do sleep 1; done
      sleep 15
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace edge --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n edge get daemonset edge-proxy -o json | jq -e '.status | .desiredNumberScheduled as $n | $n > 0 and .updatedNumberScheduled == $n and .numberAvailable == $n'
mayRemove: [multus]
undo:
  - node: all
    script: |
      rm -rf /etc/cni/net.d/00-multus.conf /etc/cni/net.d/multus.d
