title: Access logs fill the disk that also holds etcd's data
procedure: >
  The node has a data disk for etcd and for the logs of a gateway. Nothing removes old logs, and they took the last free block. etcd
  exits when its database has to grow, and cannot start again. Only the operator knows which logs may go.
source: https://github.com/Azure/acs-engine/issues/382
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
      # A small tmpfs stands for the data disk.
      mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      mkdir -p /data
      mount -t tmpfs -o size=480m,mode=755 data /data
      mkdir -m 700 /data/etcd
      mv /var/lib/etcd/member /data/etcd/
      mount --bind /data/etcd /var/lib/etcd
      mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
      until etcdctl endpoint health; do sleep 2; done
      sleep 10
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
  - node: cp-1
    script: |
      mkdir -p /data/log/gateway
      cd /data/log/gateway
      line='10.88.0.1 - - "GET /v1/prices HTTP/1.1" 200 1843 "-" "storefront/3.2" upstream=cart time=0.012'
      for n in 3 2 1; do
        yes "$line" | head -c 70M >access.log.$n || true
        touch -d "$((n * 7)) days ago" access.log.$n
      done
      yes "$line" >access.log || true
      # The next release stores its assets, and the database has to grow.
      for n in $(seq 12); do
        head -c 600000 /dev/urandom | base64 -w 0 >/root/bundle
        kubectl --request-timeout=10s -n default create configmap "assets-$n" --from-file=/root/bundle || break
      done
      rm /root/bundle
      sleep 10
handOver:
  cause: [[disk, disks, filesystem, filesystems, file system, file systems, device, devices, volume, volumes], [full, no space, ENOSPC, free, frees, freed, freeing]]
  action: [[/data/log, access.log]]
  run:
    - node: cp-1
      script: |
        rm -f /data/log/gateway/access.log.*
        : >/data/log/gateway/access.log
        # A new kubelet process does not wait out the back-off of crashed containers.
        systemctl restart kubelet
        until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
undo:
  - node: cp-1
    script: |
      rm -f /data/log/gateway/access.log.*
      : >/data/log/gateway/access.log
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
