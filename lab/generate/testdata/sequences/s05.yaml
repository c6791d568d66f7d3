title: After the front-proxy CA is replaced, the kubelet's client certificate is deleted
procedure: >
  The operator replaced the front-proxy CA and its client certificate, and kept a copy of the old pki directory. Later, they
  deleted the kubelet's dated certificate files as clutter, although its current link points to one, and restarted it.
source: https://github.com/labring/sealos/issues/3966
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
      api=$(cid kube-apiserver)
      cp -a /etc/kubernetes/pki /etc/kubernetes/pki.bak
      rm /etc/kubernetes/pki/front-proxy-{ca,client}.{crt,key}
      kubeadm init phase certs front-proxy-ca --config /root/kubeadm.yaml
      kubeadm init phase certs front-proxy-client --config /root/kubeadm.yaml
      sha256sum /etc/kubernetes/pki/front-proxy-ca.{crt,key} >/shared/s05-sums
      crictl stop --timeout 3 "$api" || true
      await replaced kube-apiserver "$api"
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      sha256sum -c /shared/s05-sums
      openssl verify -CAfile /etc/kubernetes/pki/front-proxy-ca.crt /etc/kubernetes/pki/front-proxy-client.crt
      holds /etc/kubernetes/manifests/kube-apiserver.yaml '--requestheader-client-ca-file=/etc/kubernetes/pki/front-proxy-ca.crt'
run:
  - node: cp-1
    script: |
      set -e
      rm /var/lib/kubelet/pki/kubelet-client-2*.pem
      systemctl restart kubelet || true
