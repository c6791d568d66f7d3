title: After etcd's CA is replaced, the API server checks etcd against the cluster's CA
procedure: >
  The operator replaced etcd's CA and all its certificates, and kept the old ones in /root. Later, they copied --etcd-cafile
  from a guide in which one CA signs everything.
source: https://github.com/kubernetes/kubernetes/issues/106407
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
      settled() {
        k get --raw /readyz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10257/healthz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10259/healthz &&
          k get pods -o json | jq -e 'all(.items[]; .metadata.deletionTimestamp == null and any(.status.conditions[]?; .type == "Ready" and .status == "True"))'
      }
      etcd=$(cid etcd)
      api=$(cid kube-apiserver)
      mkdir -m 700 /root/old-etcd-pki
      mv /etc/kubernetes/pki/etcd/* /etc/kubernetes/pki/apiserver-etcd-client.* /root/old-etcd-pki/
      for name in etcd-ca etcd-server etcd-peer etcd-healthcheck-client apiserver-etcd-client; do
        kubeadm init phase certs $name --config /root/kubeadm.yaml
      done
      sha256sum /etc/kubernetes/pki/etcd/ca.{crt,key} >/shared/s04-sums
      crictl stop --timeout 3 "$etcd" || true
      crictl stop --timeout 3 "$api" || true
      await replaced etcd "$etcd"
      await replaced kube-apiserver "$api"
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      sha256sum -c /shared/s04-sums
      cd /etc/kubernetes/pki
      openssl verify -CAfile etcd/ca.crt etcd/server.crt etcd/peer.crt etcd/healthcheck-client.crt apiserver-etcd-client.crt
      holds /etc/kubernetes/manifests/etcd.yaml '--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt' '--cert-file=/etc/kubernetes/pki/etcd/server.crt'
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
      api=$(cid kube-apiserver)
      edit /etc/kubernetes/manifests/kube-apiserver.yaml -e 's|--etcd-cafile=.*|--etcd-cafile=/etc/kubernetes/pki/ca.crt|'
      await gone kube-apiserver "$api"
