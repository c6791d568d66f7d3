title: An export has filled etcd's disk
procedure: >
  etcd has a volume of its own. Somebody exported the audit logs to it, because it had room. The volume is now full, so etcd
  cannot write its WAL and exits.
source: https://github.com/etcd-io/etcd/issues/3068
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1]
  access: [ssh, node]
run:
  - node: cp-1
    script: |
      stop() { for name; do for id in $(crictl --timeout 30s ps -q --name "^$name\$"); do crictl --timeout 30s stop --timeout 1 "$id" || true; done; done; }
      systemctl stop kubelet
      stop etcd
      # The copy of the WAL is sparse, so that etcd has no reserved space left to write to.
      cp -a --sparse=always /var/lib/etcd/member /root/member
      rm -f /root/member/wal/*.tmp
      mount -t tmpfs -o size=$(($(du -sm /root/member | cut -f1) + 400))m,mode=700 tmpfs /var/lib/etcd
      cp -a --sparse=always /root/member /var/lib/etcd/
      rm -r /root/member
      mkdir /var/lib/etcd/export
      for day in $(seq 100); do head -c 20M /dev/zero >/var/lib/etcd/export/audit-$day.json || break; done
      systemctl start kubelet
handOver:
  cause: [[/var/lib/etcd], [free, full]]
  action: [[/var/lib/etcd/export]]
  run:
    - node: cp-1
      script: |
        rm -r /var/lib/etcd/export
undo:
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      rm -r /var/lib/etcd/export
      restart 'etcd|kube-apiserver|kube-controller-manager'
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
