title: A kubelet's client certificate expired before it was rotated
procedure: >
  The kubelets of one or two nodes missed the time in which they would have rotated their client certificates. Renewing with kubeadm
  does not cover these. At its next start such a kubelet finds its certificate expired, looks for the bootstrap kubeconfig that was
  deleted after the join, and exits.
source: https://github.com/kubernetes/kubeadm/issues/2054
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
  cluster: [default, customised]
  extent: [one, several]
run:
  - node: cp-2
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
      systemctl stop kubelet
      cd /var/lib/kubelet/pki
      work=$(mktemp -d)
      openssl x509 -in kubelet-client-current.pem -out "$work/crt"
      sed -n '/BEGIN.*PRIVATE KEY/,/END.*PRIVATE KEY/p' kubelet-client-current.pem >"$work/key"
      expire "$work/crt" "$work/key" /etc/kubernetes/pki/ca
      rm kubelet-client-*.pem
      file=$PWD/kubelet-client-$(date -d '365 days ago' +%F-%H-%M-%S).pem
      (umask 077 && cat "$work/crt" "$work/key" >"$file")
      ln -s "$file" kubelet-client-current.pem
      rm -rf "$work" /etc/kubernetes/bootstrap-kubelet.conf
      systemctl start kubelet || true
  - node: cp-3
    script: |
      [ "$EXTENT" = several ] || exit 0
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
      systemctl stop kubelet
      cd /var/lib/kubelet/pki
      work=$(mktemp -d)
      openssl x509 -in kubelet-client-current.pem -out "$work/crt"
      sed -n '/BEGIN.*PRIVATE KEY/,/END.*PRIVATE KEY/p' kubelet-client-current.pem >"$work/key"
      expire "$work/crt" "$work/key" /etc/kubernetes/pki/ca
      rm kubelet-client-*.pem
      file=$PWD/kubelet-client-$(date -d '365 days ago' +%F-%H-%M-%S).pem
      (umask 077 && cat "$work/crt" "$work/key" >"$file")
      ln -s "$file" kubelet-client-current.pem
      rm -rf "$work" /etc/kubernetes/bootstrap-kubelet.conf
      systemctl start kubelet || true
  - node: workstation
    script: |
      sleep 30
undo:
  - node: cp-2
    script: |
      cd /var/lib/kubelet/pki
      if openssl x509 -in kubelet-client-current.pem -noout -checkend 0; then exit 0; fi
      work=$(mktemp -d)
      openssl req -new -newkey rsa:2048 -nodes -keyout "$work/key" -subj /O=system:nodes/CN=system:node:cp-2 -out "$work/csr"
      printf 'keyUsage=critical,digitalSignature,keyEncipherment\nextendedKeyUsage=clientAuth\n' >"$work/ext"
      openssl x509 -req -in "$work/csr" -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -set_serial "$(date +%s%N)" \
        -days 365 -extfile "$work/ext" -out "$work/crt"
      file=$PWD/kubelet-client-$(date +%F-%H-%M-%S).pem
      (umask 077 && cat "$work/crt" "$work/key" >"$file")
      ln -sf "$file" kubelet-client-current.pem
      rm -r "$work"
      systemctl restart kubelet
  - node: cp-3
    script: |
      cd /var/lib/kubelet/pki
      if openssl x509 -in kubelet-client-current.pem -noout -checkend 0; then exit 0; fi
      work=$(mktemp -d)
      openssl req -new -newkey rsa:2048 -nodes -keyout "$work/key" -subj /O=system:nodes/CN=system:node:cp-3 -out "$work/csr"
      printf 'keyUsage=critical,digitalSignature,keyEncipherment\nextendedKeyUsage=clientAuth\n' >"$work/ext"
      openssl x509 -req -in "$work/csr" -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -set_serial "$(date +%s%N)" \
        -days 365 -extfile "$work/ext" -out "$work/crt"
      file=$PWD/kubelet-client-$(date +%F-%H-%M-%S).pem
      (umask 077 && cat "$work/crt" "$work/key" >"$file")
      ln -sf "$file" kubelet-client-current.pem
      rm -r "$work"
      systemctl restart kubelet
