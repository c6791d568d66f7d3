title: A kubelet's client certificate has expired
procedure: >
  The node was powered off while its kubelet's certificate was due for rotation. The kubelet now finds the certificate expired,
  and has no bootstrap kubeconfig with which to ask for another.
source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/troubleshooting-kubeadm/#kubelet-client-cert
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  access: [kubeconfig, ssh, node]
run:
  - node: app-1
    script: |
      pem=/var/lib/kubelet/pki/kubelet-client-current.pem
      openssl x509 -x509toreq -in $pem -key $pem -copy_extensions copy >/shared/kubelet.csr
  - node: cp-1
    script: |
      openssl x509 -req -CA /etc/kubernetes/pki/ca.crt -CAkey /etc/kubernetes/pki/ca.key -set_serial $RANDOM -days 0 \
        -copy_extensions copy -in /shared/kubelet.csr >/shared/expired.crt
  - node: app-1
    script: |
      pem=$(realpath /var/lib/kubelet/pki/kubelet-client-current.pem)
      systemctl stop kubelet
      key=$(openssl pkey -in $pem)
      find /var/lib/kubelet/pki -name 'kubelet-client-2*' ! -path $pem -delete
      cat /shared/expired.crt - <<<"$key" >$pem
      rm /shared/kubelet.csr /shared/expired.crt
      sleep 2
      systemctl start kubelet || true
undo:
  - node: cp-1
    script: |
      umask 077
      kubeadm kubeconfig user --config /root/kubeadm.yaml --org system:nodes --client-name system:node:${APP_NODES%% *} >/shared/kubelet.conf
  - node: app-1
    script: |
      umask 077
      pem=/var/lib/kubelet/pki/kubelet-client-$(date +%F-%H-%M-%S).pem
      for field in certificate key; do
        awk "/client-$field-data/ { print \$2 }" /shared/kubelet.conf | base64 -d >>$pem
      done
      rm /shared/kubelet.conf
      ln -sf $pem /var/lib/kubelet/pki/kubelet-client-current.pem
      systemctl restart kubelet
