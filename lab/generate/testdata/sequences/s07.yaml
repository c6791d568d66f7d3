title: After its credentials are renewed, the scheduler's kubeconfig names the wrong server
procedure: >
  The operator renewed the keys and certificates of the scheduler and the controller manager, and kept the old kubeconfigs as
  .bak files. Later, they pointed the scheduler at 127.0.0.1, as a guide does. The API server's certificate lacks that address.
source: https://github.com/mmumshad/kubernetes-the-hard-way/issues/327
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
      settled() {
        k get --raw /readyz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10257/healthz &&
          curl -fsk -m 3 --noproxy '*' https://127.0.0.1:10259/healthz &&
          k get pods -o json | jq -e 'all(.items[]; .metadata.deletionTimestamp == null and any(.status.conditions[]?; .type == "Ready" and .status == "True"))'
      }
      clientkey() { kubectl --kubeconfig "$1" config view --raw --flatten --minify -o 'jsonpath={.users[0].user.client-certificate-data}' | base64 -d | openssl x509 -noout -pubkey; }
      scheduler=$(cid kube-scheduler)
      manager=$(cid kube-controller-manager)
      for name in scheduler controller-manager; do
        clientkey /etc/kubernetes/$name.conf >/shared/s07-$name.pub
        cp -p /etc/kubernetes/$name.conf{,.bak}
        kubeadm certs renew $name.conf --config /root/kubeadm.yaml
      done
      crictl stop --timeout 3 "$scheduler" || true
      crictl stop --timeout 3 "$manager" || true
      await replaced kube-scheduler "$scheduler"
      await replaced kube-controller-manager "$manager"
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      clientkey() { kubectl --kubeconfig "$1" config view --raw --flatten --minify -o 'jsonpath={.users[0].user.client-certificate-data}' | base64 -d | openssl x509 -noout -pubkey; }
      for name in scheduler controller-manager; do
        key=$(clientkey /etc/kubernetes/$name.conf)
        [ "$key" != "$(cat /shared/s07-$name.pub)" ]
      done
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
      scheduler=$(cid kube-scheduler)
      edit /etc/kubernetes/scheduler.conf -e 's|server: https://.*|server: https://127.0.0.1:6443|'
      crictl stop --timeout 3 "$scheduler" || true
      await gone kube-scheduler "$scheduler"
