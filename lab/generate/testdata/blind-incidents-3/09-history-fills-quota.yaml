title: Old revisions of one large object fill etcd's quota
procedure: >
  A release pipeline keeps its state in a large ConfigMap and rewrote it at every step of a long run. The old revisions filled the quota
  before they were compacted. The run has ended and little data is live, but the alarm stays and etcd refuses all writes.
source: https://github.com/kubernetes/kops/issues/4005
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
run:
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
      # A small quota stands for the usual 2 GiB, which the lab's disk should not have to hold.
      old=$(etcd_id)
      add_flag etcd --data-dir --quota-backend-bytes=104857600
      until [ -n "$(etcd_id)" ] && [ "$(etcd_id)" != "$old" ] && etcdctl endpoint health; do sleep 2; done
      sleep 10
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      kubectl create namespace releases
      kubectl -n releases create configmap pipeline-state
      d=$(mktemp -d)
      for i in $(seq 400); do
        printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"pipeline-state"},"data":{"state":"%s"}}' \
          "$(head -c 690000 /dev/urandom | base64 -w 0)" >"$d/state.json"
        if ! kubectl -n releases replace --validate=false --field-manager=release-pipeline -f "$d/state.json" >"$d/out" 2>&1; then
          grep -q 'space exceeded' "$d/out" && break
        fi
      done
      rm -r "$d"
      etcdctl alarm list | grep NOSPACE
undo:
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      revision=$(etcdctl endpoint status -w json | jq -r '.[0].Status.header.revision')
      etcdctl compact --physical "$revision" || true
      etcdctl defrag
      etcdctl alarm disarm
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
