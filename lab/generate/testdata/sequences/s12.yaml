title: After the scheduler is hardened, its new configuration file is not mounted
procedure: >
  The operator turned off profiling and required TLS 1.3 in the scheduler and the controller manager. Later, they gave the
  scheduler a configuration file, but did not mount it into the pod.
source: https://github.com/kubernetes/website/issues/27816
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
      scheduler=$(cid kube-scheduler)
      manager=$(cid kube-controller-manager)
      edit /etc/kubernetes/manifests/kube-scheduler.yaml \
        -e '/^    - kube-scheduler$/a\    - --profiling=false' \
        -e '/^    - kube-scheduler$/a\    - --tls-min-version=VersionTLS13'
      edit /etc/kubernetes/manifests/kube-controller-manager.yaml \
        -e '/^    - kube-controller-manager$/a\    - --profiling=false' \
        -e '/^    - kube-controller-manager$/a\    - --tls-min-version=VersionTLS13'
      await replaced kube-scheduler "$scheduler"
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
      holds /etc/kubernetes/manifests/kube-scheduler.yaml '--profiling=false' '--tls-min-version=VersionTLS13'
      holds /etc/kubernetes/manifests/kube-controller-manager.yaml '--profiling=false' '--tls-min-version=VersionTLS13'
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
      cat >/etc/kubernetes/scheduler-config.yaml <<END
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: KubeSchedulerConfiguration
      clientConnection:
        kubeconfig: /etc/kubernetes/scheduler.conf
      enableProfiling: false
      percentageOfNodesToScore: 100
      END
      scheduler=$(cid kube-scheduler)
      edit /etc/kubernetes/manifests/kube-scheduler.yaml -e '/^    - kube-scheduler$/a\    - --config=/etc/kubernetes/scheduler-config.yaml'
      await gone kube-scheduler "$scheduler"
