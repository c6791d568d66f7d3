title: The control plane's certificates have expired
procedure: >
  The cluster was not upgraded for a year, so nothing renewed kubeadm's certificates. Those in the kubeconfigs have expired too,
  including root's copy of admin.conf. No valid earlier copy exists.
source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  cluster: [default, customised]
  access: [ssh, node]
run:
  - node: all
    script: |
      cd /etc/kubernetes
      expired() { # CERTIFICATE KEY CA
        openssl x509 -x509toreq -in "$1" -key "$2" -copy_extensions copy |
          openssl x509 -req -CA "$3.crt" -CAkey "$3.key" -set_serial $RANDOM -days 0 -copy_extensions copy
      }
      expire() { expired "pki/$1.crt" "pki/$1.key" "pki/$2" >/tmp/new.crt; cat /tmp/new.crt >"pki/$1.crt"; }
      for name in apiserver apiserver-kubelet-client; do expire $name ca; done
      for name in apiserver-etcd-client etcd/server etcd/peer etcd/healthcheck-client; do expire $name etcd/ca; done
      expire front-proxy-client front-proxy-ca
      for file in admin.conf controller-manager.conf scheduler.conf $(ls super-admin.conf); do
        awk '/client-certificate-data/ {print $2}' $file | base64 -d >/tmp/old.crt
        awk '/client-key-data/ {print $2}' $file | base64 -d >/tmp/old.key
        sed -i "s|client-certificate-data: .*|client-certificate-data: $(expired /tmp/old.crt /tmp/old.key pki/ca | base64 -w0)|" $file
      done
      rm /tmp/new.crt /tmp/old.crt /tmp/old.key
      mkdir -p /root/.kube
      cp --remove-destination admin.conf /root/.kube/config
      crictl ps -q --name '^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$' | xargs crictl --timeout 30s stop --timeout 1
works:
  - node: cp-1
    script: |
      kubectl --request-timeout=5s get namespace kube-system
undo:
  - node: all
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      # Without --config, kubeadm would first ask the API server.
      kubeadm certs renew all --config /root/kubeadm.yaml
      cp /etc/kubernetes/admin.conf /root/.kube/config
      restart 'etcd|kube-apiserver|kube-controller-manager'
  - node: all
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      until kubectl --server https://$HOSTNAME:6443 --request-timeout=2s get --raw /readyz; do sleep 0.5; done
      systemctl restart kubelet
      restart kube-scheduler
