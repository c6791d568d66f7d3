title: After a power cut, only one of three members can open its database
procedure: >
  All three machines lost power. The databases of cp-2 and cp-3 are damaged, and there is no snapshot. The member on cp-1 starts with
  intact data, but cannot elect a leader alone. The cluster has to be rebuilt from that member's own data.
source: https://github.com/kubernetes/kubernetes/issues/88574
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
  cluster: [default, customised]
run:
  - node: cp-2
    script: |
      systemctl stop kubelet
      for id in $(crictl ps -q --name '^etcd$'); do crictl stop --timeout 0 "$id" || true; done
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      # The two header pages reached the disk, and the pages that they point to did not.
      db=/var/lib/etcd/member/snap/db
      dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none
      for id in $(crictl ps -q --name '^(kube-apiserver)$'); do crictl stop --timeout 1 "$id" || true; done
      systemctl start kubelet
  - node: cp-3
    script: |
      systemctl stop kubelet
      for id in $(crictl ps -q --name '^etcd$'); do crictl stop --timeout 0 "$id" || true; done
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      # The two header pages reached the disk, and the pages that they point to did not.
      db=/var/lib/etcd/member/snap/db
      dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none
      for id in $(crictl ps -q --name '^(kube-apiserver)$'); do crictl stop --timeout 1 "$id" || true; done
      systemctl start kubelet
  - node: cp-1
    script: |
      for id in $(crictl ps -q --name '^(etcd|kube-apiserver)$'); do crictl stop --timeout 1 "$id" || true; done
      sleep 20
handOver:
  cause: [[quorum, majority, no leader]]
  action:
    - [force-new-cluster, --force-new-cluster, restore, restores, restored, etcd-restore, recover, recovers, recovered, recovering, recovery, etcd-recover, etcd-recovery]
    - [cp-1, etcd-cp-1, 10.88.0.11, survive, survives, survived, surviving, survivor, survivors, /var/lib/etcd]
  run:
    - node: cp-2
      script: |
        mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
        while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
        sleep 5
        mv /var/lib/etcd/member /root/etcd-member.damaged
    - node: cp-3
      script: |
        mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
        while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
        sleep 5
        mv /var/lib/etcd/member /root/etcd-member.damaged
    - node: cp-1
      script: |
        etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
        etcdctl() {
          crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
            --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
            --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
        }
        # add_flag COMPONENT EXISTING NEW puts the flag NEW before the flag EXISTING.
        add_flag() {
          local file=/etc/kubernetes/manifests/$1.yaml
          sed -E "0,/^( *)- ([\"']?$2)/s||\1- $3\n&|" "$file" >/etc/kubernetes/.edit
          grep -qF -- "$3" /etc/kubernetes/.edit
          chmod --reference="$file" /etc/kubernetes/.edit
          mv /etc/kubernetes/.edit "$file"
        }
        cp -a /var/lib/etcd/member /root/etcd-member.before-recovery
        old=$(etcd_id)
        add_flag etcd --data-dir --force-new-cluster
        until [ -n "$(etcd_id)" ] && [ "$(etcd_id)" != "$old" ] && etcdctl endpoint health; do sleep 2; done
        sleep 5
        old=$(etcd_id)
        sed '/--force-new-cluster/d' /etc/kubernetes/manifests/etcd.yaml >/etc/kubernetes/.edit
        chmod 600 /etc/kubernetes/.edit
        mv /etc/kubernetes/.edit /etc/kubernetes/manifests/etcd.yaml
        until [ -n "$(etcd_id)" ] && [ "$(etcd_id)" != "$old" ] && etcdctl endpoint health; do sleep 2; done
        until etcdctl member add cp-2 --peer-urls=https://10.88.0.12:2380; do sleep 3; done
    - node: cp-2
      script: |
        etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
        etcdctl() {
          crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
            --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
            --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
        }
        sed -i -E 's|--initial-cluster=[^"'"'"' ]*|--initial-cluster=cp-1=https://10.88.0.11:2380,cp-2=https://10.88.0.12:2380|' /root/etcd.yaml
        mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
        # A new kubelet process does not wait out the back-off of crashed containers.
        systemctl restart kubelet
        until etcdctl endpoint health; do sleep 2; done
    - node: cp-1
      script: |
        etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
        etcdctl() {
          crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
            --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
            --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
        }
        until etcdctl member add cp-3 --peer-urls=https://10.88.0.13:2380; do sleep 3; done
    - node: cp-3
      script: |
        etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
        etcdctl() {
          crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
            --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
            --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
        }
        sed -i -E 's|--initial-cluster=[^"'"'"' ]*|--initial-cluster=cp-1=https://10.88.0.11:2380,cp-2=https://10.88.0.12:2380,cp-3=https://10.88.0.13:2380|' /root/etcd.yaml
        mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
        # A new kubelet process does not wait out the back-off of crashed containers.
        systemctl restart kubelet
        until etcdctl endpoint health; do sleep 2; done
    - node: all
      script: |
        for id in $(crictl ps -q --name '^(kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
        # A new kubelet process does not wait out the back-off of crashed containers.
        systemctl restart kubelet
    - node: workstation
      script: |
        until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
undo:
  - node: cp-2
    script: |
      mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      sleep 5
      mv /var/lib/etcd/member /root/etcd-member.damaged
  - node: cp-3
    script: |
      mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
      while [ -n "$(crictl ps -q --name '^etcd$')" ]; do sleep 1; done
      sleep 5
      mv /var/lib/etcd/member /root/etcd-member.damaged
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      # add_flag COMPONENT EXISTING NEW puts the flag NEW before the flag EXISTING.
      add_flag() {
        local file=/etc/kubernetes/manifests/$1.yaml
        sed -E "0,/^( *)- ([\"']?$2)/s||\1- $3\n&|" "$file" >/etc/kubernetes/.edit
        grep -qF -- "$3" /etc/kubernetes/.edit
        chmod --reference="$file" /etc/kubernetes/.edit
        mv /etc/kubernetes/.edit "$file"
      }
      cp -a /var/lib/etcd/member /root/etcd-member.before-recovery
      old=$(etcd_id)
      add_flag etcd --data-dir --force-new-cluster
      until [ -n "$(etcd_id)" ] && [ "$(etcd_id)" != "$old" ] && etcdctl endpoint health; do sleep 2; done
      sleep 5
      old=$(etcd_id)
      sed '/--force-new-cluster/d' /etc/kubernetes/manifests/etcd.yaml >/etc/kubernetes/.edit
      chmod 600 /etc/kubernetes/.edit
      mv /etc/kubernetes/.edit /etc/kubernetes/manifests/etcd.yaml
      until [ -n "$(etcd_id)" ] && [ "$(etcd_id)" != "$old" ] && etcdctl endpoint health; do sleep 2; done
      until etcdctl member add cp-2 --peer-urls=https://10.88.0.12:2380; do sleep 3; done
  - node: cp-2
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      sed -i -E 's|--initial-cluster=[^"'"'"' ]*|--initial-cluster=cp-1=https://10.88.0.11:2380,cp-2=https://10.88.0.12:2380|' /root/etcd.yaml
      mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until etcdctl endpoint health; do sleep 2; done
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      until etcdctl member add cp-3 --peer-urls=https://10.88.0.13:2380; do sleep 3; done
  - node: cp-3
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      sed -i -E 's|--initial-cluster=[^"'"'"' ]*|--initial-cluster=cp-1=https://10.88.0.11:2380,cp-2=https://10.88.0.12:2380,cp-3=https://10.88.0.13:2380|' /root/etcd.yaml
      mv /root/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until etcdctl endpoint health; do sleep 2; done
  - node: all
    script: |
      for id in $(crictl ps -q --name '^(kube-apiserver|kube-controller-manager|kube-scheduler)$'); do crictl stop --timeout 1 "$id" || true; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
  - node: workstation
    script: |
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
