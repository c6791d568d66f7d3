title: After audit logging is turned on, etcd's quota is given in the wrong unit
procedure: >
  The operator turned on the API server's audit log and turned off its profiling. Later, they meant to raise etcd's quota to 8
  GiB, and gave it in MiB instead of bytes.
source: https://github.com/etcd-io/etcd/issues/7047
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
      mkdir -p /etc/kubernetes/audit /var/log/kube-audit
      cat >/etc/kubernetes/audit/policy.yaml <<END
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitStages: [RequestReceived]
      rules:
      - level: Metadata
        verbs: [create, update, patch, delete]
      END
      api=$(cid kube-apiserver)
      edit /etc/kubernetes/manifests/kube-apiserver.yaml \
        -e '/^    - kube-apiserver$/a\    - --audit-policy-file=/etc/kubernetes/audit/policy.yaml' \
        -e '/^    - kube-apiserver$/a\    - --audit-log-path=/var/log/kube-audit/audit.log' \
        -e '/^    - kube-apiserver$/a\    - --audit-log-maxsize=20' \
        -e '/^    - kube-apiserver$/a\    - --audit-log-maxbackup=2' \
        -e '/^    - kube-apiserver$/a\    - --profiling=false' \
        -e 's|^    volumeMounts:|&\n    - mountPath: /etc/kubernetes/audit\n      name: audit-policy\n      readOnly: true|' \
        -e 's|^  volumes:|&\n  - hostPath:\n      path: /etc/kubernetes/audit\n      type: DirectoryOrCreate\n    name: audit-policy|' \
        -e 's|^    volumeMounts:|&\n    - mountPath: /var/log/kube-audit\n      name: audit-log|' \
        -e 's|^  volumes:|&\n  - hostPath:\n      path: /var/log/kube-audit\n      type: DirectoryOrCreate\n    name: audit-log|'
      await replaced kube-apiserver "$api"
      await settled
      await test -s /var/log/kube-audit/audit.log
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      holds /etc/kubernetes/manifests/kube-apiserver.yaml \
        '--audit-policy-file=/etc/kubernetes/audit/policy.yaml' \
        '--audit-log-path=/var/log/kube-audit/audit.log' \
        '--audit-log-maxsize=20' \
        '--audit-log-maxbackup=2' \
        '--profiling=false' \
        'mountPath: /etc/kubernetes/audit' \
        'path: /etc/kubernetes/audit' \
        'mountPath: /var/log/kube-audit' \
        'path: /var/log/kube-audit'
      holds /etc/kubernetes/audit/policy.yaml 'level: Metadata'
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
      edit /etc/kubernetes/manifests/etcd.yaml -e '/^    - etcd$/a\    - --quota-backend-bytes=8192'
      await gone etcd "$etcd"
      sleep 15
