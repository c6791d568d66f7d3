title: One member's database is damaged after its machine was switched off
procedure: >
  To give cp-2 more CPUs, the operator switched its virtual machine off without a shutdown. Since then its etcd panics while it opens
  the database, and its API server is down with it. The other two members still have a quorum.
source: https://github.com/etcd-io/etcd/issues/10518
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
  cluster: [default, customised]
run:
  - node: cp-2
    script: |
      systemctl stop kubelet
      for id in $(crictl ps -q --name '^etcd$'); do crictl stop --timeout 0 "$id" || true; done
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      # The two header pages reached the disk, and the pages that they point to did not.
      db=/var/lib/etcd/member/snap/db
      dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none
      for id in $(crictl ps -q --name '^(kube-apiserver)$'); do crictl stop --timeout 1 "$id" || true; done
      systemctl start kubelet
      sleep 20
undo:
  - node: cp-2
    script: |
      mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      sleep 5
      mv /var/lib/etcd/member /root/etcd-member.damaged
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      id=$(etcdctl member list | awk -F ', ' '$3 == "cp-2" { print $1 }')
      until etcdctl member remove "$id"; do sleep 3; done
      until etcdctl member add cp-2 --peer-urls=https://10.88.0.12:2380; do sleep 3; done
  - node: cp-2
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      sed -i -E 's|--initial-cluster=[^"'"'"' ]*|--initial-cluster=cp-1=https://10.88.0.11:2380,cp-2=https://10.88.0.12:2380,cp-3=https://10.88.0.13:2380|' /root/etcd.yaml
      mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until etcdctl endpoint health; do sleep 2; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
