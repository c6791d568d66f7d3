title: After kube-proxy is tuned, its kubeconfig names a load balancer that does not run
procedure: >
  The operator lengthened kube-proxy's sync periods and exposed its metrics. Later, they pointed its kubeconfig, in the same
  ConfigMap, at a load balancer that had not been set up yet.
source: https://github.com/kubernetes-sigs/kubespray/issues/3071
nodes: 1
repairable: true
change:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      settled() {
        k get --raw /readyz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10257/healthz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10259/healthz &&
          k get pods -o json | jq -e 'all(.items[]; .metadata.deletionTimestamp == null and any(.status.conditions[]?; .type == "Ready" and .status == "True"))'
      }
      entry() { k get configmap "$1" -o json | jq -er --arg key "$2" '.data[$key]'; }
      store() { k patch configmap "$1" --type merge -p "$(jq -n --arg key "$2" --arg text "$3" '{data: {($key): ($text + "\n")}}')"; }
      text=$(entry kube-proxy config.conf)
      text=$(sed -e '/^iptables:/,/^[a-z]/{s/ minSyncPeriod:.*/ minSyncPeriod: 2s/;s/ syncPeriod:.*/ syncPeriod: 45s/}' \
        -e 's/^metricsBindAddress:.*/metricsBindAddress: 10.88.0.11:10249/' <<<"$text")
      store kube-proxy config.conf "$text"
      k rollout restart daemonset/kube-proxy
      kubectl -n kube-system rollout status daemonset/kube-proxy --timeout=150s
      await curl -fs -m 3 --noproxy '*' http://10.88.0.11:10249/metrics
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      entry() { k get configmap "$1" -o json | jq -er --arg key "$2" '.data[$key]'; }
      holds <(entry kube-proxy config.conf) \
        'minSyncPeriod: 2s' \
        'syncPeriod: 45s' \
        'metricsBindAddress: 10.88.0.11:10249'
run:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      entry() { k get configmap "$1" -o json | jq -er --arg key "$2" '.data[$key]'; }
      store() { k patch configmap "$1" --type merge -p "$(jq -n --arg key "$2" --arg text "$3" '{data: {($key): ($text + "\n")}}')"; }
      text=$(entry kube-proxy kubeconfig.conf)
      store kube-proxy kubeconfig.conf "$(sed 's|server: .*|server: https://10.88.0.1:8443|' <<<"$text")"
      kubectl -n kube-system delete pod -l k8s-app=kube-proxy --timeout=60s
