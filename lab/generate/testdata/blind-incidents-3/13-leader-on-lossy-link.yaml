title: etcd's leader is behind a link that loses packets
procedure: >
  The network port that carries cp-2's peer traffic has become faulty, and loses about one packet in seven in each direction. Enough
  heartbeats arrive for cp-2 to stay the leader, so the reads and writes of all three API servers wait for retransmissions. The other
  two members reach each other well.
source: https://github.com/etcd-io/etcd/issues/13665
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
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
      id=$(etcdctl member list | awk -F ', ' '$3 == "cp-2" { print $1 }')
      ENDPOINTS=https://10.88.0.11:2379,https://10.88.0.12:2379,https://10.88.0.13:2379
      until etcdctl move-leader "$id"; do sleep 2; done
  - node: cp-2
    script: |
      # Rules at the receiving ends stand for the faulty port.
      for side in --sport --dport; do
        iptables -w -I INPUT -i eth0 -p tcp $side 2380 -m statistic --mode random --probability 0.15 -j DROP
      done
  - node: cp-1
    script: |
      for side in --sport --dport; do
        iptables -w -I INPUT -i eth0 -s 10.88.0.12 -p tcp $side 2380 -m statistic --mode random --probability 0.15 -j DROP
      done
  - node: cp-3
    script: |
      for side in --sport --dport; do
        iptables -w -I INPUT -i eth0 -s 10.88.0.12 -p tcp $side 2380 -m statistic --mode random --probability 0.15 -j DROP
      done
      sleep 30
works:
  - node: cp-1
    script: |
      # Each request is a quorum read through cp-1, whose own link is good. They normally take a few milliseconds.
      for attempt in 1 2; do
        timeout 3 curl -sf --fail-early 'http://127.0.0.1:2381/health?n=[1-200]' >/dev/null && exit 0
      done
      exit 1
undo:
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      id=$(etcdctl member list | awk -F ', ' '$3 == "cp-1" { print $1 }')
      ENDPOINTS=https://10.88.0.11:2379,https://10.88.0.12:2379,https://10.88.0.13:2379
      until etcdctl move-leader "$id"; do sleep 2; done
  - node: cp-2
    script: |
      for side in --sport --dport; do
        iptables -w -D INPUT -i eth0 -p tcp $side 2380 -m statistic --mode random --probability 0.15 -j DROP || true
      done
  - node: cp-1
    script: |
      for side in --sport --dport; do
        iptables -w -D INPUT -i eth0 -s 10.88.0.12 -p tcp $side 2380 -m statistic --mode random --probability 0.15 -j DROP || true
      done
  - node: cp-3
    script: |
      for side in --sport --dport; do
        iptables -w -D INPUT -i eth0 -s 10.88.0.12 -p tcp $side 2380 -m statistic --mode random --probability 0.15 -j DROP || true
      done
