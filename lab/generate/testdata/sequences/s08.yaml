title: After the kubelet is hardened, its resolvConf names a missing file
procedure: >
  The operator limited the processes of a pod, turned off two debugging handlers of the kubelet and made it require TLS 1.3.
  Later, they copied resolvConf from a node with systemd-resolved, which this node lacks.
source: https://github.com/amimof/kubernetes-the-right-way/issues/26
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
      configz() { k get --raw /api/v1/nodes/cp-1/proxy/configz | jq -e ".kubeletconfig | $1" | grep true; }
      sed -i -E '/^(podPidsLimit|enableProfilingHandler|enableDebugFlagsHandler|tlsMinVersion):/d' /var/lib/kubelet/config.yaml
      cat >>/var/lib/kubelet/config.yaml <<END
      podPidsLimit: 4096
      enableProfilingHandler: false
      enableDebugFlagsHandler: false
      tlsMinVersion: VersionTLS13
      END
      systemctl restart kubelet
      await configz '.podPidsLimit == 4096'
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      holds /var/lib/kubelet/config.yaml \
        'podPidsLimit: 4096' \
        'enableProfilingHandler: false' \
        'enableDebugFlagsHandler: false' \
        'tlsMinVersion: VersionTLS13'
run:
  - node: cp-1
    script: |
      set -e
      [ ! -e /run/systemd/resolve/resolv.conf ]
      sed -i -E '/^(resolvConf):/d' /var/lib/kubelet/config.yaml
      cat >>/var/lib/kubelet/config.yaml <<END
      resolvConf: /run/systemd/resolve/resolv.conf
      END
      systemctl restart kubelet
