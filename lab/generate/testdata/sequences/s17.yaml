title: After the ServiceAccount key is rotated, the controller manager gets a removed flag
procedure: >
  The operator made a new key sign ServiceAccount tokens, while the old one still verifies. Later, they wanted faster failover
  and added --pod-eviction-timeout, which the controller manager no longer knows.
source: https://github.com/kubernetes/website/issues/39681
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
      openssl genrsa -traditional -out /etc/kubernetes/pki/sa-2.key 2048
      openssl rsa -in /etc/kubernetes/pki/sa-2.key -pubout -out /etc/kubernetes/pki/sa-2.pub
      chmod 600 /etc/kubernetes/pki/sa-2.*
      sha256sum /etc/kubernetes/pki/sa-2.* >/shared/s17-sums
      api=$(cid kube-apiserver)
      manager=$(cid kube-controller-manager)
      edit /etc/kubernetes/manifests/kube-apiserver.yaml \
        -e 's|--service-account-signing-key-file=.*|--service-account-signing-key-file=/etc/kubernetes/pki/sa-2.key|' \
        -e 's|--service-account-key-file=.*|&\n    - --service-account-key-file=/etc/kubernetes/pki/sa-2.pub|'
      edit /etc/kubernetes/manifests/kube-controller-manager.yaml -e 's|--service-account-private-key-file=.*|--service-account-private-key-file=/etc/kubernetes/pki/sa-2.key|'
      await replaced kube-apiserver "$api"
      await replaced kube-controller-manager "$manager"
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      sha256sum -c /shared/s17-sums
      holds /etc/kubernetes/manifests/kube-apiserver.yaml '--service-account-signing-key-file=/etc/kubernetes/pki/sa-2.key' '--service-account-key-file=/etc/kubernetes/pki/sa-2.pub'
      holds /etc/kubernetes/manifests/kube-controller-manager.yaml '--service-account-private-key-file=/etc/kubernetes/pki/sa-2.key'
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
      manager=$(cid kube-controller-manager)
      edit /etc/kubernetes/manifests/kube-controller-manager.yaml -e '/^    - kube-controller-manager$/a\    - --pod-eviction-timeout=30s'
      await gone kube-controller-manager "$manager"
