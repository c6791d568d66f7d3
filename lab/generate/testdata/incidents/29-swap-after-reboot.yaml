title: Swap is on again after a reboot
procedure: >
  The operator ran swapoff during the installation, and left the entry in /etc/fstab. After a reboot, the kubelet refuses to start.
  The lab cannot turn swap on, so it shows the node's processes a /proc/swaps with one file.
source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/install-kubeadm/#swap-configuration
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  access: [kubeconfig, ssh, node]
run:
  - node: app-1
    script: |
      printf 'Filename\tType\tSize\tUsed\tPriority\n/swap.img\tfile\t2097148\t0\t-2\n' >/run/swaps
      mount --bind /run/swaps /proc/swaps
      systemctl restart kubelet || true
undo:
  - node: app-1
    script: |
      # This stands for swapoff -a, and for removing the entry from /etc/fstab.
      umount /proc/swaps
      systemctl restart kubelet
