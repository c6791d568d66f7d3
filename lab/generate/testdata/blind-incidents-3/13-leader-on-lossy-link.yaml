title: etcd's leader is behind a link that loses packets
procedure: >
  The network port that carries cp-2's peer traffic has become faulty. It loses one in six of the packets that it receives, but spares
  the smallest, such as bare TCP acknowledgements. Its heartbeats get out and enough answers arrive, so cp-2 stays the leader. The reads
  and writes that the other two members forward to it, and their answers to its own messages, wait for retransmissions. Those two
  reach each other well.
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
      # These rules stand for the faulty port. The leader steps down if it hears from neither follower for 1 s. TCP retransmits after
      # about 0.2, 0.6 and 1.4 s, so such a silence needs two timed retransmissions in a row to fail, which random loss soon brings about.
      # Here each follower's stream has a counter almost to itself, so the five packets after a lost one arrive.
      # Keep the period even: a read sends a request and a heartbeat's answer in turn, and only a lost request holds it up for long.
      for peer in 10.88.0.11 10.88.0.13; do
        for side in --sport --dport; do
          iptables -w -I INPUT -i eth0 -s $peer -p tcp $side 2380 -m length --length 100:65535 \
            -m statistic --mode nth --every 6 --packet 0 -j DROP
        done
      done
      sleep 30
works:
  - node: cp-1
    script: |
      etcdctl() {
        crictl exec "$(crictl ps -q --name '^etcd$' | head -n 1)" etcdctl --endpoints=https://127.0.0.1:2379 \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      another_member_leads() {
        leader=$(etcdctl endpoint status -w json | grep -oE '"leader":[1-9][0-9]*') || return 1
        members=$(etcdctl member list) || return 1
        echo "$members" | grep -E "^0*$(printf %x "${leader#*:}"), " | grep -qv ', cp-2, '
      }
      # Each request is a quorum read through cp-1, whose own link is good. They normally take a few milliseconds.
      # Under the fault, up to half of them wait for as much as 100 ms, until a later packet shows TCP the loss.
      for attempt in 1 2; do
        times=$(timeout 15 curl -sf --fail-early -o /dev/null -w '%{time_total}\n' 'http://127.0.0.1:2381/health?n=[1-200]') || continue
        slow=$(echo "$times" | awk '$1 > 0.015 { n++ } END { print n + 0 }')
        echo "$slow of 200 quorum reads took more than 15 ms"
        if [ "$slow" -lt 20 ]; then exit 0; fi
        # With another leader, no read needs the faulty port. The delay is then the busy machine's, and finishing in time is enough.
        if another_member_leads; then exit 0; fi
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
      for peer in 10.88.0.11 10.88.0.13; do
        for side in --sport --dport; do
          iptables -w -D INPUT -i eth0 -s $peer -p tcp $side 2380 -m length --length 100:65535 \
            -m statistic --mode nth --every 6 --packet 0 -j DROP || true
        done
      done
