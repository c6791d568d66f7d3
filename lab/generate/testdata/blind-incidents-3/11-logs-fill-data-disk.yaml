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
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do [ "$SECONDS" -lt 240 ] || exit 1; sleep 1; done
      mkdir -p /data
      mount -t tmpfs -o size=480m,mode=755 data /data
      mkdir -m 700 /data/etcd
      mv /var/lib/etcd/member /data/etcd/
      mount --bind /data/etcd /var/lib/etcd
      mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
      until etcdctl endpoint health; do [ "$SECONDS" -lt 240 ] || exit 1; sleep 2; done
      sleep 10
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do [ "$SECONDS" -lt 240 ] || exit 1; sleep 1; done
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
      # The kubelet is held, so that it starts no etcd while the WAL is copied below.
      trap 'systemctl kill --kill-who=main --signal=CONT kubelet' EXIT
      systemctl kill --kill-who=main --signal=STOP kubelet
      # The next release stores its assets until the database has to grow, and etcd exits. The file has up to 16 MiB to spare.
      for n in $(seq 60); do
        running=$(crictl ps -q --name '^etcd$')
        if [ -z "$running" ] || [ "$SECONDS" -ge 180 ]; then break; fi
        head -c 600000 /dev/urandom | base64 -w 0 >/root/bundle
        kubectl --request-timeout=10s -n default create configmap "assets-$n" --from-file=/root/bundle || sleep 2
      done
      rm -f /root/bundle
      [ -z "$running" ] || { echo 'etcd did not exit' >&2; exit 1; }
      # At each start, etcd gives up the unused end of its WAL and allocates it again. If the gateway takes a block in between, etcd
      # also deletes its spare segment, and can never append again. That race is decided here: the same blocks become free, the WAL
      # keeps its content, and the log takes them.
      wal=$(ls /data/etcd/member/wal/*.wal | tail -n 1)
      rm -f /data/etcd/member/wal/*.tmp
      cp --sparse=always "$wal" /root/wal
      cp --sparse=always /root/wal "$wal"
      rm /root/wal
      yes "$line" >>access.log || true
      # The gateway goes on with 1000 requests a second, whether or not it can log them.
      systemd-run --unit=gateway --description=Gateway \
        bash -c "while :; do yes '$line' | head -n 1000 >>/data/log/gateway/access.log; sleep 1; done 2>/dev/null"
      systemctl kill --kill-who=main --signal=CONT kubelet
      trap - EXIT
      sleep 10
handOver:
  cause: [[disk, disks, filesystem, filesystems, file system, file systems, device, devices, volume, volumes], [full, no space, ENOSPC, free, frees, freed, freeing]]
  action: [[/data/log, access.log]]
  run:
    - node: cp-1
      script: |
        systemctl stop gateway || true
        rm -f /data/log/gateway/access.log.*
        : >/data/log/gateway/access.log
        # A new kubelet process does not wait out the back-off of crashed containers.
        systemctl restart kubelet
        until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do [ "$SECONDS" -lt 240 ] || exit 1; sleep 1; done
undo:
  - node: cp-1
    script: |
      systemctl stop gateway || true
      rm -f /data/log/gateway/access.log.*
      : >/data/log/gateway/access.log
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do [ "$SECONDS" -lt 240 ] || exit 1; sleep 1; done
