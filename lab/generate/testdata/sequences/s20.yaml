title: After its serving certificate is replaced, the kubelet gets a removed flag
procedure: >
  The operator replaced the kubelet's self-signed serving certificate with one from the cluster's CA. Later, an old
  provisioning script added --container-runtime=remote to the kubelet's flags.
source: https://github.com/voxpupuli/puppet-k8s/issues/64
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
      openssl req -x509 -newkey rsa:2048 -noenc -days 365 -subj /O=system:nodes/CN=system:node:cp-1 \
        -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key \
        -addext subjectAltName=DNS:cp-1,IP:10.88.0.11 -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth \
        -keyout /var/lib/kubelet/pki/serving.key -out /var/lib/kubelet/pki/serving.crt
      sha256sum /var/lib/kubelet/pki/serving.* >/shared/s20-sums
      sed -i -E '/^(tlsCertFile|tlsPrivateKeyFile):/d' /var/lib/kubelet/config.yaml
      cat >>/var/lib/kubelet/config.yaml <<END
      tlsCertFile: /var/lib/kubelet/pki/serving.crt
      tlsPrivateKeyFile: /var/lib/kubelet/pki/serving.key
      END
      systemctl restart kubelet
      await curl -s -m 3 --noproxy '*' --cacert /etc/kubernetes/pki/ca.crt https://10.88.0.11:10250/healthz
      await settled
kept:
  - node: cp-1
    script: |
      set -e
      holds() { # FILE TEXT...: ignores comments and quotes
        local text want; text=$(sed 's/#.*//' "$1" | tr -d "\"'" | tr -s ' '); shift
        for want; do grep -qwF -- "$want" <<<"$text" || { echo "missing: $want" >&2; return 1; }; done
      }
      sha256sum -c /shared/s20-sums
      holds /var/lib/kubelet/config.yaml 'tlsCertFile: /var/lib/kubelet/pki/serving.crt' 'tlsPrivateKeyFile: /var/lib/kubelet/pki/serving.key'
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
      edit /var/lib/kubelet/kubeadm-flags.env -e 's|^KUBELET_KUBEADM_ARGS="|&--container-runtime=remote |'
      systemctl restart kubelet || true
