title: One object's history fills etcd
procedure: >
  A controller rewrote a large ConfigMap in a loop, and filled the quota between two compactions. It has been rolled back since.
  The quota is 256 MiB, so that the trial is short.
source: https://etcd.io/docs/v3.6/op-guide/maintenance/#space-quota
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: cp-1
    script: |
      conf() { kubectl config view --raw --minify -o jsonpath="{$1}"; }
      conf '.users[0].user.client-certificate-data' | base64 -d >/root/client.pem
      conf '.users[0].user.client-key-data' | base64 -d >>/root/client.pem
      conf '.clusters[0].cluster.certificate-authority-data' | base64 -d >/root/ca.pem
      api=$(conf '.clusters[0].cluster.server')
      kubectl create configmap sync-state
      for i in $(seq 2000); do
        printf '{"data":{"state":"%s"}}' "$(head -c 600000 /dev/urandom | base64 -w0)" >/root/state.json
        curl -fsS -o /dev/null -A sync-operator --cacert /root/ca.pem --cert /root/client.pem -X PATCH -d @/root/state.json \
          -H 'Content-Type: application/merge-patch+json' "$api/api/v1/namespaces/default/configmaps/sync-state" || break
      done
change:
  - node: all
    script: |
      sed -i -E 's/^( *- )(etcd|"etcd")$/&\n\1--quota-backend-bytes=268435456/' /etc/kubernetes/manifests/etcd.yaml
      until pgrep -f '^etcd.* --quota-backend-bytes' >/dev/null; do sleep 1; done
      until kubectl get --raw /readyz; do sleep 1; done
kept:
  - node: all
    script: |
      grep -q quota-backend-bytes /etc/kubernetes/manifests/etcd.yaml
undo:
  - node: cp-1
    script: |
      pki=/etc/kubernetes/pki/etcd
      etcd=$(crictl ps -q --name '^etcd$')
      etcdctl() { crictl --timeout 60s exec $etcd etcdctl --command-timeout 60s --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key "$@"; }
      etcdctl compact --physical "$(etcdctl endpoint status -w json | jq '.[0].Status.header.revision')"
      # etcdctl takes one member at a time. cp-1 is first, because only its compaction is known to be complete.
      etcdctl defrag --endpoints "$(etcdctl member list -w json | jq -r '.members | sort_by(.name) | map(.clientURLs[0]) | join(",")')"
      etcdctl alarm disarm
