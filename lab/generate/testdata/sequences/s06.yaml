title: After the API server's certificate is reissued, its key is overwritten
procedure: >
  The operator reissued the API server's certificate with a new key and two more names, and kept the old pair in /root. Later,
  they prepared a request for the company's CA in the pki directory, and openssl overwrote the key. The API server fails at its
  next restart.
source: https://github.com/kubernetes/kubernetes/issues/127538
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
      api=$(cid kube-apiserver)
      edit /root/kubeadm.yaml -e 's|^kind: ClusterConfiguration$|&\napiServer: {certSANs: [api.shop.example, 10.88.0.1]}|'
      openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -pubkey >/shared/s06-old.pub
      mkdir -m 700 /root/old-pki
      mv /etc/kubernetes/pki/apiserver.{crt,key} /root/old-pki/
      kubeadm init phase certs apiserver --config /root/kubeadm.yaml
      crictl stop --timeout 3 "$api" || true
      await replaced kube-apiserver "$api"
      await settled
      k --tls-server-name=api.shop.example get --raw /version
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      holds <(openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName) DNS:api.shop.example 'IP Address:10.88.0.1'
      key=$(openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -pubkey)
      [ "$key" != "$(cat /shared/s06-old.pub)" ]
      holds /etc/kubernetes/manifests/kube-apiserver.yaml '--tls-cert-file=/etc/kubernetes/pki/apiserver.crt'
run:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      cid() { crictl ps -q --state running --name "^$1\$"; }
      gone() { local now; now=$(cid "$1") && [[ $now != *"${2:-none}"* ]]; }
      api=$(cid kube-apiserver)
      cd /etc/kubernetes/pki
      openssl req -new -newkey rsa:2048 -noenc -subj /CN=kube-apiserver -keyout apiserver.key -out apiserver.csr
      crictl stop --timeout 3 "$api" || true
      await gone kube-apiserver "$api"
