title: After the controller manager is tuned, the API server rejects the kubelet's certificate
procedure: >
  The operator raised the controller manager's rate limits and workers, and made it collect finished pods sooner. Later, they
  made the API server verify kubelets, although the kubelet's serving certificate is self-signed.
source: https://github.com/kubernetes/kubernetes/issues/62939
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
      manager=$(cid kube-controller-manager)
      edit /etc/kubernetes/manifests/kube-controller-manager.yaml \
        -e '/^    - kube-controller-manager$/a\    - --kube-api-qps=60' \
        -e '/^    - kube-controller-manager$/a\    - --kube-api-burst=90' \
        -e '/^    - kube-controller-manager$/a\    - --concurrent-deployment-syncs=10' \
        -e '/^    - kube-controller-manager$/a\    - --terminated-pod-gc-threshold=500'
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
      holds /etc/kubernetes/manifests/kube-controller-manager.yaml \
        '--kube-api-qps=60' \
        '--kube-api-burst=90' \
        '--concurrent-deployment-syncs=10' \
        '--terminated-pod-gc-threshold=500'
run:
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
      api=$(cid kube-apiserver)
      edit /etc/kubernetes/manifests/kube-apiserver.yaml -e '/^    - kube-apiserver$/a\    - --kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt'
      await replaced kube-apiserver "$api"
      await k get --raw /readyz
