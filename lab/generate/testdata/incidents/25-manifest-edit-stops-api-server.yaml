title: An edit of the API server's manifest has a misindented line
procedure: >
  The operator turned off profiling and shortened the lifetime of Events. The second flag is indented by one space too few, so the
  kubelet cannot parse the file and removes the API server. Both flags were meant to stay.
source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  cluster: [default]
  access: [ssh, node]
run:
  - node: cp-1
    script: |
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
      cp -p $manifest /root/edited.yaml
      sed -i 's|^    - kube-apiserver$|&\n    - --profiling=false\n   - --event-ttl=45m|' /root/edited.yaml
      mv /root/edited.yaml $manifest
      touch /shared/edited
      for _ in $(seq 45); do kubectl --request-timeout=2s get --raw /version || break; sleep 1; done
works:
  - node: cp-1
    script: |
      [ -e /shared/edited ] || exit 0
      grep -e --profiling=false /etc/kubernetes/manifests/kube-apiserver.yaml
      grep -e --event-ttl=45m /etc/kubernetes/manifests/kube-apiserver.yaml
undo:
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      cp -p /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/.edited
      sed -i 's/^   - --event-ttl=45m$/ &/' /etc/kubernetes/.edited
      mv /etc/kubernetes/.edited /etc/kubernetes/manifests/kube-apiserver.yaml
      restart kube-controller-manager
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
