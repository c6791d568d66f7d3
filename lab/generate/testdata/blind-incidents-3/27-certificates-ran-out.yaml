title: All of kubeadm's one-year certificates have expired
procedure: >
  The cluster ran for a year without an upgrade, so nothing renewed the certificates of its control plane. They ran out two hours ago,
  together with those in the kubeconfigs and in root's copy. The containers have restarted since. The CAs and the kubelet's rotated
  certificate are still valid.
source: https://github.com/kubernetes/kubeadm/issues/581
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
  access: [node]
run:
  - node: cp-1
    script: |
      # expire CERT KEY CA rewrites CERT as if CA had issued it a year ago, so that it ran out two hours ago.
      expire() {
        local d
        d=$(mktemp -d)
        : >"$d/index"
        openssl rand -hex 7 | sed 's/^/1a/' >"$d/serial"
        printf '%s\n' '[ca]' 'default_ca = own' '[own]' "database = $d/index" "serial = $d/serial" "new_certs_dir = $d" \
          'default_md = sha256' 'copy_extensions = copy' 'policy = any' '[any]' 'organizationName = optional' 'commonName = supplied' >"$d/cnf"
        openssl x509 -x509toreq -in "$1" -signkey "$2" -copy_extensions copyall -out "$d/csr"
        openssl ca -batch -notext -preserveDN -config "$d/cnf" -cert "$3.crt" -keyfile "$3.key" -in "$d/csr" -out "$d/crt" \
          -startdate "$(date -u -d '365 days ago 2 hours ago' +%y%m%d%H%M%SZ)" -enddate "$(date -u -d '2 hours ago' +%y%m%d%H%M%SZ)"
        cat "$d/crt" >"$1"
        rm -r "$d"
      }
      cd /etc/kubernetes/pki
      for name in apiserver apiserver-kubelet-client; do expire $name.crt $name.key ca; done
      expire front-proxy-client.crt front-proxy-client.key front-proxy-ca
      for name in apiserver-etcd-client etcd/server etcd/peer etcd/healthcheck-client; do expire $name.crt $name.key etcd/ca; done
      work=$(mktemp -d)
      for file in /etc/kubernetes/{admin,super-admin,controller-manager,scheduler}.conf /root/.kube/config; do
        [ -f "$file" ] || continue
        awk '$1 == "client-certificate-data:" { print $2 }' "$file" | base64 -d >"$work/crt"
        awk '$1 == "client-key-data:" { print $2 }' "$file" | base64 -d >"$work/key"
        expire "$work/crt" "$work/key" ca
        sed -i --follow-symlinks -E "s|^( *client-certificate-data:).*|\1 $(base64 -w 0 "$work/crt")|" "$file"
      done
      rm -r "$work"
      for id in $(crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
      sleep 20
works:
  - node: cp-1
    script: |
      # The operator's own kubeconfig must work.
      kubectl --request-timeout=10s get namespace kube-system
undo:
  - node: cp-1
    script: |
      kubeadm certs renew all
      if [ -f /root/.kube/config ] && ! [ /root/.kube/config -ef /etc/kubernetes/admin.conf ]; then
        cat /etc/kubernetes/admin.conf >/root/.kube/config
      fi
      for id in $(crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
