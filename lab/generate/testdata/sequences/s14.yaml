title: After Secrets are encrypted, the API server gets an unknown admission plugin
procedure: >
  The operator turned on encryption at rest and rewrote the Secrets. Later, they followed an old guide and enabled
  PodSecurityPolicy, which has been removed.
source: https://github.com/k3s-io/k3s/issues/516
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
      mkdir -m 700 /etc/kubernetes/enc
      openssl rand -base64 32 >/shared/s14-key
      cat >/etc/kubernetes/enc/config.yaml <<END
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
      - resources: [secrets]
        providers:
        - secretbox:
            keys:
            - name: first
              secret: "$(cat /shared/s14-key)"
        - identity: {}
      END
      chmod 600 /etc/kubernetes/enc/config.yaml
      kubectl --request-timeout=10s -n shop create secret generic payment --from-literal=token=example
      api=$(cid kube-apiserver)
      edit /etc/kubernetes/manifests/kube-apiserver.yaml \
        -e '/^    - kube-apiserver$/a\    - --encryption-provider-config=/etc/kubernetes/enc/config.yaml' \
        -e 's|^    volumeMounts:|&\n    - mountPath: /etc/kubernetes/enc\n      name: enc\n      readOnly: true|' \
        -e 's|^  volumes:|&\n  - hostPath:\n      path: /etc/kubernetes/enc\n      type: DirectoryOrCreate\n    name: enc|'
      await replaced kube-apiserver "$api"
      await settled
      rewrite() { kubectl --request-timeout=10s get secrets -A -o json | kubectl --request-timeout=10s replace -f -; }
      await rewrite
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      holds /etc/kubernetes/manifests/kube-apiserver.yaml \
        '--encryption-provider-config=/etc/kubernetes/enc/config.yaml' \
        'mountPath: /etc/kubernetes/enc' \
        'path: /etc/kubernetes/enc'
      holds /etc/kubernetes/enc/config.yaml secretbox "$(cat /shared/s14-key)"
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
      edit /etc/kubernetes/manifests/kube-apiserver.yaml -e 's|--enable-admission-plugins=NodeRestriction|&,PodSecurityPolicy|'
      await gone kube-apiserver "$api"
