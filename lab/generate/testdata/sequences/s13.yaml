title: After etcd is hardened, a leftover CNI configuration stops new pods
procedure: >
  The operator restricted etcd's cipher suites and ruled out self-signed certificates. Later, a trial of Calico was
  uninstalled. Its plugin was removed, but its CNI configuration stayed and sorts first.
source: https://github.com/openshift/openshift-ansible/issues/11953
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
      etcd=$(cid etcd)
      edit /etc/kubernetes/manifests/etcd.yaml \
        -e '/^    - etcd$/a\    - --cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384' \
        -e '/^    - etcd$/a\    - --auto-tls=false' \
        -e '/^    - etcd$/a\    - --peer-auto-tls=false'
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
        '--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384' \
        '--auto-tls=false' \
        '--peer-auto-tls=false'
run:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      cat >/etc/cni/calico.new <<END
      {
        "name": "k8s-pod-network",
        "cniVersion": "0.3.1",
        "plugins": [{"type": "calico", "datastore_type": "kubernetes", "nodename": "cp-1", "ipam": {"type": "calico-ipam"}}]
      }
      END
      mv /etc/cni/calico.new /etc/cni/net.d/10-calico.conflist
      systemctl restart containerd
      await crictl info
