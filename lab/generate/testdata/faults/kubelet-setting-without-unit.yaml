title: A duration in the kubelet's configuration has no unit
procedure: >
  The operator edited the kubelet's configuration file to shorten its sync period, wrote 30 instead of 30s, and restarted the kubelet.
source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/
nodes: 1
repairable: true
run:
  - node: cp-1
    script: |
      sed -i 's/^syncFrequency: .*/syncFrequency: 30/' /var/lib/kubelet/config.yaml
      systemctl restart kubelet
undo:
  - node: cp-1
    script: |
      sed -i 's/^syncFrequency: .*/syncFrequency: 0s/' /var/lib/kubelet/config.yaml
      systemctl restart kubelet
