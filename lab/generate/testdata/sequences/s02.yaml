title: After containerd is tuned, it looks for CNI plugins in the wrong directory
procedure: >
  The operator let containerd download more layers at once and keep longer log lines. Later, they copied bin_dir from a node of
  another installer, which keeps the CNI plugins elsewhere.
source: https://github.com/easzlab/kubeasz/issues/1194
nodes: 1
repairable: true
change:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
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
      cp -p /etc/containerd/config.toml /etc/containerd/config.toml.bak
      edit /etc/containerd/config.toml -e 's|^sandbox_image = .*|&\nmax_concurrent_downloads = 8\nmax_container_log_line_size = 65536|'
      systemctl restart containerd
      await crictl info
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      holds <(tr -d ' ' </etc/containerd/config.toml) 'max_concurrent_downloads=8' 'max_container_log_line_size=65536'
run:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      edit() { # FILE SED-ARGUMENTS: atomic, and fails if nothing changes
        local file=$1 tmp=${1/\/manifests/}.new; shift
        cp -p "$file" "$tmp"
        sed "$@" "$file" >"$tmp"
        [ "$(cat "$file")" != "$(cat "$tmp")" ]
        mv "$tmp" "$file"
      }
      edit /etc/containerd/config.toml -e 's|^bin_dir = .*|bin_dir = "/opt/kube/bin"|'
      systemctl restart containerd
      await crictl info
