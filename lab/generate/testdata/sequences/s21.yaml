title: After joining is locked down, CoreDNS loses its role binding
procedure: >
  The operator removed the automatic approval of new nodes and the anonymous access to cluster-info. Later, while removing a
  trial Helm release of CoreDNS, they also deleted the binding of the real one and restarted its pods.
source: https://github.com/coredns/coredns/issues/2463
nodes: 1
repairable: true
change:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      k delete clusterrolebinding kubeadm:node-autoapprove-bootstrap
      kubectl --request-timeout=10s -n kube-public delete rolebinding kubeadm:bootstrap-signer-clusterinfo
kept:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      found=$(k get clusterrolebinding kubeadm:node-autoapprove-bootstrap --ignore-not-found -o name)
      [ -z "$found" ]
      found=$(kubectl --request-timeout=10s -n kube-public get rolebinding kubeadm:bootstrap-signer-clusterinfo --ignore-not-found -o name)
      [ -z "$found" ]
run:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      k delete clusterrolebinding system:coredns
      kubectl -n kube-system delete pod -l k8s-app=kube-dns --timeout=60s
