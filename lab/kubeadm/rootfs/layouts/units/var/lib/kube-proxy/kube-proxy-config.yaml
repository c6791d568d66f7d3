apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection:
  kubeconfig: /var/lib/kube-proxy/kubeconfig
clusterCIDR: 10.244.0.0/16
mode: iptables
oomScoreAdj: 0
# nf_conntrack_max is global to the kernel.
conntrack: {maxPerCore: 0}
