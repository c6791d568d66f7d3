title: After etcd is tuned, its metrics listener takes the client port
procedure: >
  The operator raised etcd's quota and lengthened its timeouts for a slow disk. Later, they exposed its metrics on the node's
  address, and chose port 2379, on which etcd already listens.
source: https://github.com/kubernetes/kubeadm/issues/1973
nodes: 1
repairable: true
change:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      cid() { crictl ps -q --state running --name "^$1\$"; }
      replaced() { local now; now=$(cid "$1") && [[ -n $now && $now != *"${2:-none}"* ]]; }
      edit() { # FILE SED-ARGUMENTS: atomic, and fails if nothing changes
        local file=$1 tmp=${1/\/manifests/}.new; shift
        cp -p "$file" "$tmp"
        sed "$@" "$file" >"$tmp"
        [ "$(cat "$file")" != "$(cat "$tmp")" ]
        mv "$tmp" "$file"
      }
      settled() {
        k get --raw /readyz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10257/healthz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10259/healthz &&
          k get pods -o json | jq -e 'all(.items[]; .metadata.deletionTimestamp == null and any(.status.conditions[]?; .type == "Ready" and .status == "True"))'
      }
      cp -p /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml.bak
      etcd=$(cid etcd)
      edit /etc/kubernetes/manifests/etcd.yaml \
        -e '/^    - etcd$/a\    - --quota-backend-bytes=4294967296' \
        -e '/^    - etcd$/a\    - --heartbeat-interval=250' \
        -e '/^    - etcd$/a\    - --election-timeout=2500'
      await replaced etcd "$etcd"
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      holds /etc/kubernetes/manifests/etcd.yaml \
        '--quota-backend-bytes=4294967296' \
        '--heartbeat-interval=250' \
        '--election-timeout=2500'
run:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      cid() { crictl ps -q --state running --name "^$1\$"; }
      gone() { local now; now=$(cid "$1") && [[ $now != *"${2:-none}"* ]]; }
      edit() { # FILE SED-ARGUMENTS: atomic, and fails if nothing changes
        local file=$1 tmp=${1/\/manifests/}.new; shift
        cp -p "$file" "$tmp"
        sed "$@" "$file" >"$tmp"
        [ "$(cat "$file")" != "$(cat "$tmp")" ]
        mv "$tmp" "$file"
      }
      etcd=$(cid etcd)
      edit /etc/kubernetes/manifests/etcd.yaml -e 's|--listen-metrics-urls=.*|&,http://10.88.0.11:2379|'
      await gone etcd "$etcd"
