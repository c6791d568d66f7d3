title: After the kubelet is tuned, containerd's CRI plugin is disabled
procedure: >
  The operator raised the kubelet's pod limit, changed its log rotation and allowed parallel pulls. Later, a script meant for
  Docker hosts disabled containerd's CRI plugin and restarted the services.
source: https://github.com/containerd/containerd/issues/14121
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
      cp -p /var/lib/kubelet/config.yaml /var/lib/kubelet/config.yaml.bak
      sed -i -E '/^(maxPods|containerLogMaxSize|containerLogMaxFiles|serializeImagePulls):/d' /var/lib/kubelet/config.yaml
      cat >>/var/lib/kubelet/config.yaml <<END
      maxPods: 180
      containerLogMaxSize: 25Mi
      containerLogMaxFiles: 3
      serializeImagePulls: false
      END
      systemctl restart kubelet
      await configz '.maxPods == 180'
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
        'maxPods: 180' \
        'containerLogMaxSize: 25Mi' \
        'containerLogMaxFiles: 3' \
        'serializeImagePulls: false'
run:
  - node: cp-1
    script: |
      set -e
      edit() { # FILE SED-ARGUMENTS: atomic, and fails if nothing changes
        local file=$1 tmp=${1/\/manifests/}.new; shift
        cp -p "$file" "$tmp"
        sed "$@" "$file" >"$tmp"
        [ "$(cat "$file")" != "$(cat "$tmp")" ]
        mv "$tmp" "$file"
      }
      edit /etc/containerd/config.toml -e 's|^disabled_plugins = \[|&"io.containerd.grpc.v1.cri", |'
      systemctl restart containerd
      systemctl restart kubelet || true
