title: One of three etcd members has a damaged database
procedure: >
  A node lost power, and its disk lost pages of etcd's database. That member now panics at every start.
source: https://github.com/etcd-io/etcd/issues/17772
nodes: 3
repairable: true
conditions:
  nodes: [3]
  access: [ssh, node]
run:
  - node: cp-1
    script: |
      stop() { for name; do for id in $(crictl --timeout 30s ps -q --name "^$name\$"); do crictl --timeout 30s stop --timeout 1 "$id" || true; done; done; }
      systemctl stop kubelet
      stop etcd
      db=/var/lib/etcd/member/snap/db
      dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc
      systemctl start kubelet
