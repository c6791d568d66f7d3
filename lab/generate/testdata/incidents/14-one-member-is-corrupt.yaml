title: One of three etcd members has a damaged database
procedure: >
  A node lost power, and its disk lost pages of etcd's database. That member now panics at every start.
source: https://github.com/etcd-io/etcd/issues/17772
nodes: 3
repairable: true
conditions:
  workers: [0, 2]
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
undo:
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      systemctl stop kubelet
      restart 'etcd|kube-apiserver|kube-controller-manager'
      mv /var/lib/etcd/member /var/lib/etcd-damaged-$(date +%s)
  - node: cp-2
    script: |
      pki=/etc/kubernetes/pki/etcd
      etcd=$(crictl ps -q --name '^etcd$')
      etcdctl() { crictl --timeout 60s exec $etcd etcdctl --command-timeout 60s --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key "$@"; }
      etcdctl member remove "$(etcdctl member list | awk -F ', ' '$3 == "cp-1" { print $1 }')"
      until etcdctl member add cp-1 --peer-urls https://10.88.0.11:2380; do sleep 0.5; done
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      members=cp-1=https://10.88.0.11:2380,cp-2=https://10.88.0.12:2380,cp-3=https://10.88.0.13:2380
      cp -p /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/.edited
      sed -i "s|^\( *- \)--initial-cluster=.*|\1--initial-cluster=$members\n\1--initial-cluster-state=existing|" /etc/kubernetes/.edited
      mv /etc/kubernetes/.edited /etc/kubernetes/manifests/etcd.yaml
      systemctl start kubelet
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
