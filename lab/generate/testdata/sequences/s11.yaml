title: After a patch upgrade of CoreDNS, its memory limit is too low
procedure: >
  The operator moved CoreDNS to its next patch release. Later, they meant to give it 400Mi of memory and typed 4Mi. When the
  rollout stalled, they scaled the Deployment down and up.
source: https://github.com/kubernetes/kubernetes/issues/92380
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
      old=$(k get deployment/coredns -o 'jsonpath={.spec.template.spec.containers[0].image}')
      [[ $old =~ ^(.*:v?[0-9]+\.[0-9]+\.)([0-9]+) ]]
      new=${BASH_REMATCH[1]}$((BASH_REMATCH[2] + 1))
      ctr -n k8s.io images tag --force "$old" "$new"
      await crictl inspecti "$new"
      echo "$new" >/shared/s11-image
      k set image deployment/coredns "coredns=$new"
      kubectl -n kube-system rollout status deployment/coredns --timeout=150s
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      image=$(k get deployment/coredns -o 'jsonpath={.spec.template.spec.containers[0].image}')
      [ "$image" = "$(cat /shared/s11-image)" ]
run:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      k set resources deployment/coredns --requests=memory=4Mi --limits=memory=4Mi
      sleep 5
      k scale deployment/coredns --replicas=0
      kubectl -n kube-system wait --for=delete pod -l k8s-app=kube-dns --timeout=45s || true
      k scale deployment/coredns --replicas=2
