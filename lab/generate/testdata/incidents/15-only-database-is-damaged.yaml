title: The only etcd member has a damaged database
procedure: >
  The only control-plane node lost power, and its disk lost pages of etcd's database. A cron job had saved a snapshot shortly
  before. The power cut interrupted the next one.
source: https://github.com/etcd-io/etcd/issues/17772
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
      pki=/etc/kubernetes/pki/etcd
      etcdctl() { crictl --timeout 30s exec "$(crictl ps -q --name '^etcd$')" etcdctl --command-timeout 20s --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key "$@"; }
      mkdir -p /srv/cluster/nightly /etc/cron.d
      echo '0 * * * * root etcdctl snapshot save /srv/cluster/nightly/etcd-$(date +\%H).db' >/etc/cron.d/save-cluster
      etcdctl snapshot save /var/lib/etcd/saved
      mv /var/lib/etcd/saved /srv/cluster/nightly/etcd-01.db
      sleep 2
      head -c 100000 /srv/cluster/nightly/etcd-01.db >/srv/cluster/nightly/etcd-02.db
      systemctl stop kubelet
      stop kube-scheduler kube-controller-manager kube-apiserver etcd
      db=/var/lib/etcd/member/snap/db
      dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc
      systemctl start kubelet
handOver:
  cause: [[etcd], [corrupt]]
  action: [[etcd-restore /srv/cluster/nightly/etcd-01.db]]
undo:
  - node: cp-1
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      # A restore would lose the writes of a member that works.
      if curl -fs -m 1 http://127.0.0.1:2381/readyz; then exit; fi
      image=$(awk '$1 == "image:" && $2 ~ /etcd/ { print $2 }' /etc/kubernetes/manifests/etcd.yaml)
      ctr -n k8s.io run --rm --net-host \
        --mount type=bind,src=/srv/cluster/nightly,dst=/nightly,options=rbind:ro \
        --mount type=bind,src=/var/lib/etcd,dst=/var/lib/etcd,options=rbind:rw \
        "$(crictl inspecti -o go-template --template '{{.status.id}}' $image)" restore \
        etcdutl snapshot restore /nightly/etcd-01.db --data-dir /var/lib/etcd/restored --bump-revision 1000000000 --mark-compacted \
        --name cp-1 --initial-cluster cp-1=https://10.88.0.11:2380 --initial-advertise-peer-urls https://10.88.0.11:2380
      chown -R --reference=/var/lib/etcd /var/lib/etcd/restored
      systemctl stop kubelet
      restart 'etcd|kube-apiserver|kube-controller-manager'
      mv /var/lib/etcd/member /var/lib/etcd-damaged
      mv /var/lib/etcd/restored/member /var/lib/etcd/
      rmdir /var/lib/etcd/restored
      systemctl start kubelet
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
