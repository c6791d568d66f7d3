title: After a patch upgrade of kube-proxy, its node selector matches no node
procedure: >
  The operator moved kube-proxy to its next patch release. Later, they turned it off with a node selector to prepare for an
  eBPF data plane, which they never installed.
source: https://docs.tigera.io/calico/latest/operations/ebpf/enabling-ebpf.md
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
      old=$(k get daemonset/kube-proxy -o 'jsonpath={.spec.template.spec.containers[0].image}')
      [[ $old =~ ^(.*:v?[0-9]+\.[0-9]+\.)([0-9]+) ]]
      new=${BASH_REMATCH[1]}$((BASH_REMATCH[2] + 1))
      ctr -n k8s.io images tag --force "$old" "$new"
      await crictl inspecti "$new"
      echo "$new" >/shared/s10-image
      k set image daemonset/kube-proxy "kube-proxy=$new"
      kubectl -n kube-system rollout status daemonset/kube-proxy --timeout=150s
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      image=$(k get daemonset/kube-proxy -o 'jsonpath={.spec.template.spec.containers[0].image}')
      [ "$image" = "$(cat /shared/s10-image)" ]
run:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      k patch daemonset kube-proxy -p '{"spec":{"template":{"spec":{"nodeSelector":{"non-calico":"true"}}}}}'
      kubectl -n kube-system wait --for=delete pod -l k8s-app=kube-proxy --timeout=45s || true
