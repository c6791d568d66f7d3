title: The only member's database is damaged after a power cut, and snapshots exist
procedure: >
  The node lost power, and etcd now panics at each start. A backup job has been saving snapshots to a directory on the node. The operator
  has to accept the loss of everything since the newest one, and restore it.
source: https://github.com/etcd-io/etcd/issues/12492
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
run:
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      mkdir -p /var/backups/etcd
      etcdctl snapshot save /var/lib/etcd/snapshot.db
      mv /var/lib/etcd/snapshot.db /var/backups/etcd/etcd-snapshot-0412.db
      touch -d '6 hours ago' /var/backups/etcd/etcd-snapshot-0412.db
      kubectl -n default create configmap price-list --from-literal=currency=EUR
      sleep 5
      etcdctl snapshot save /var/lib/etcd/snapshot.db
      # Only for undo: etcdutl is at hand while etcd runs, so the restored directory is prepared now.
      crictl exec "$(etcd_id)" etcdutl snapshot restore /var/lib/etcd/snapshot.db --data-dir=/var/lib/etcd/restored --name=cp-1 \
        --initial-cluster=cp-1=https://10.88.0.11:2380 --initial-advertise-peer-urls=https://10.88.0.11:2380 \
        --bump-revision=1000000 --mark-compacted
      busybox tar -C /var/lib/etcd/restored -cf - member | busybox gzip >/shared/undo-15
      rm -r /var/lib/etcd/restored
      mv /var/lib/etcd/snapshot.db /var/backups/etcd/etcd-snapshot-0413.db
      sleep 10
      systemctl stop kubelet
      for id in $(crictl ps -q --name '^etcd$'); do crictl stop --timeout 0 "$id" || true; done
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      # The two header pages reached the disk, and the pages that they point to did not.
      db=/var/lib/etcd/member/snap/db
      dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none
      for id in $(crictl ps -q --name '^(kube-apiserver)$'); do crictl stop --timeout 1 "$id" || true; done
      systemctl start kubelet
      sleep 20
handOver:
  cause: [[etcd, etcd-cp-1], [corrupt, corrupts, corrupted, corruption, damage, damages, damaged, panic, panics, panicked, panicking, unreadable]]
  action: [[etcd-snapshot-0413.db], [restore, restores, restored, etcd-restore]]
undo:
  - node: cp-1
    script: |
      mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      sleep 5
      mv /var/lib/etcd/member /root/etcd-member.damaged
      busybox gzip -dc </shared/undo-15 | busybox tar -C /var/lib/etcd -xf -
      mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
      for id in $(crictl ps -q --name '^(kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
