title: After the Corefile is tuned, CoreDNS forwards to itself
procedure: >
  The operator added a static host and a cached stub zone to the Corefile. Later, they pointed the default upstream at
  127.0.0.53, meaning the node's resolver. Inside the pod, that is CoreDNS itself.
source: https://github.com/coredns/coredns/issues/1986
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
      text=$(entry coredns Corefile)
      text=$(sed 's|^\.:53 *{.*|&\n    hosts {\n       10.88.0.1 registry.shop.example\n       fallthrough\n    }|' <<<"$text")
      grep -q registry.shop.example <<<"$text"
      store coredns Corefile "$text
      corp.example:53 {
          errors
          cache 300
          forward . 10.88.0.1
      }"
      k rollout restart deployment/coredns
      kubectl -n kube-system rollout status deployment/coredns --timeout=150s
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
      holds <(entry coredns Corefile) \
        '10.88.0.1 registry.shop.example' \
        'corp.example:53' \
        'cache 300' \
        'forward . 10.88.0.1'
run:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      entry() { k get configmap "$1" -o json | jq -er --arg key "$2" '.data[$key]'; }
      store() { k patch configmap "$1" --type merge -p "$(jq -n --arg key "$2" --arg text "$3" '{data: {($key): ($text + "\n")}}')"; }
      text=$(entry coredns Corefile)
      text=$(sed '/^\.:53/,/^}/s|forward \. [^ ]*|forward . 127.0.0.53|' <<<"$text")
      grep -qF 127.0.0.53 <<<"$text" || text=$(sed 's|^\.:53 *{.*|&\n    forward . 127.0.0.53|' <<<"$text")
      grep -qw loop <<<"$text" || text=$(sed 's|^\.:53 *{.*|&\n    loop|' <<<"$text")
      store coredns Corefile "$text"
      kubectl -n kube-system delete pod -l k8s-app=kube-dns --timeout=60s
