title: etcd's leader is behind a slow link
procedure: >
  After a line failed, the network that carries cp-2's peer traffic switched to a distant backup route. A round trip to either other
  member now takes 300 ms. Nothing is lost and the heartbeats arrive steadily, so cp-2 stays the leader. Every write and quorum read
  needs that route, twice if it starts at another member, so API requests take 0.6 s or more. The other two reach each other well.
source: https://github.com/etcd-io/etcd/issues/11836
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
      # A controller manager uses its own node's API server. One that is active on cp-2 would stay slow under any etcd leader.
      holder() { kubectl --request-timeout=10s -n kube-system get lease kube-controller-manager -o jsonpath='{.spec.holderIdentity}'; }
      if [[ $(holder) == cp-2_* ]]; then
        mv /etc/kubernetes/manifests/kube-controller-manager.yaml /root/
        until [[ $(holder) == cp-[13]_* ]]; do sleep 2; done
        mv /root/kube-controller-manager.yaml /etc/kubernetes/manifests/
        until kubectl -n kube-system wait --for=condition=Ready pod/kube-controller-manager-cp-2 --timeout=10s; do sleep 2; done
      fi
  - node: cp-2
    script: |
      # This program and the rules stand for the long route, because the kernel has no netem. Perl comes from the host's /usr.
      # A steady delay leaves no silence that could start an election. A transfer of the leadership needs up to one round trip, and is
      # abandoned after 1 s. Only incoming packets wait: outgoing ones would count against their socket's limit, and throttle it.
      mkdir -p /opt/platform
      cat >/opt/platform/peer-link.pl <<'END'
      # Holds each packet of a netfilter queue for 300 ms, and keeps their order.
      use strict;
      use POSIX ();
      my ($queue, $delay) = (23, 0.3);
      my ($AF_NETLINK, $SOCK_RAW, $NETLINK_NETFILTER) = (16, 3, 12);
      my ($PACKET, $CONFIG, $VERDICT_BATCH) = (0x300, 0x302, 0x303);
      my $hz = POSIX::sysconf(POSIX::_SC_CLK_TCK());
      sub now { (POSIX::times())[0] / $hz }
      socket(my $netlink, $AF_NETLINK, $SOCK_RAW, $NETLINK_NETFILTER) or die "socket: $!";
      sub request {
        my ($type, %attributes) = @_;
        my $body = pack 'CCn', 0, 0, $queue;
        $body .= pack 'SSa*x!4', 4 + length $attributes{$_}, $_, $attributes{$_} for keys %attributes;
        send($netlink, pack('LSSLL', 16 + length $body, $type, 1, 0, 0) . $body, 0) or die "send: $!";
      }
      # Bind the queue, copy only metadata, hold up to 65535 packets, and let packets pass instead of dropping them on overflow.
      request($CONFIG, 1 => pack('Cxn', 1, 0), 2 => pack('NC', 0, 1), 3 => pack('N', 65535), 4 => pack('N', 1), 5 => pack('N', 1));
      vec(my $sockets = '', fileno $netlink, 1) = 1;
      my @held;
      while (1) {
        my ($now, $id) = now();
        $id = (shift @held)->{id} while @held && $held[0]{due} <= $now;
        # Accept all packets up to this one.
        request($VERDICT_BATCH, 2 => pack('NN', 1, $id)) if defined $id;
        select(my $ready = $sockets, undef, undef, @held ? $held[0]{due} - $now + 0.001 : undef) > 0 or next;
        sysread($netlink, my $message, 65536) or next;
        # A packet's first attribute starts with its ID.
        my ($type, $packet) = unpack 'x4 S x18 N', $message;
        push @held, { id => $packet, due => now() + $delay } if $type == $PACKET;
      }
      END
      systemd-run --unit=peer-link --description='Peer link' --collect -p Restart=always nice -n -15 perl /opt/platform/peer-link.pl
      for peer in 10.88.0.11 10.88.0.13; do
        iptables -w -t mangle -I INPUT -s $peer -p tcp -m multiport --ports 2380 -j NFQUEUE --queue-num 23 --queue-bypass
      done
      sleep 30
      systemctl is-active peer-link
      curl -sf -m 10 http://127.0.0.1:2381/metrics | grep -x 'etcd_server_is_leader 1'
works:
  - node: cp-1
    script: |
      # Small writes through the API servers of cp-1 and cp-3, whose own links are good. They normally take about 15 ms, and at least
      # 600 ms under the fault. At each server, three must take less than 300 ms before five have failed or taken longer.
      dir=$(mktemp -d)
      trap 'rm -r "$dir"' EXIT
      awk '$1 ~ /^client-(certificate|key)-data:$/ { print $2 }' /etc/kubernetes/admin.conf | base64 -d >"$dir/admin.pem"
      write() {
        curl -sSf -m 5 -o /dev/null -w '%{time_appconnect} %{time_total}' --cacert /etc/kubernetes/pki/ca.crt --cert "$dir/admin.pem" \
          -X PATCH -H 'Content-Type: application/apply-patch+yaml' \
          -d "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"heartbeat\"},\"data\":{\"at\":\"$(date +%s%N)\"}}" \
          "https://$1:6443/api/v1/namespaces/default/configmaps/heartbeat?fieldManager=heartbeat&force=true"
      }
      for server in 10.88.0.11 10.88.0.13; do
        fast=0 slow=0
        while [ $fast -lt 3 ]; do
          if times=$(write $server) &&
            echo "$times" | awk -v server=$server '{ ms = ($2 - $1) * 1000; printf "a write through %s took %d ms\n", server, ms; exit (ms >= 300) }'; then
            fast=$((fast + 1))
          else
            slow=$((slow + 1))
          fi
          [ $slow -lt 5 ] || exit 1
        done
      done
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
        iptables -w -t mangle -D INPUT -s $peer -p tcp -m multiport --ports 2380 -j NFQUEUE --queue-num 23 --queue-bypass || true
      done
      systemctl stop peer-link || true
      rm -f /opt/platform/peer-link.pl
