title: An autoscaler's Events fill etcd
procedure: >
  An autoscaler explains in a large Event why each pod fits none of its node pools, and repeats that in a loop. A loop on the node
  stands in for its program, and runs as long as its Deployment has replicas. The quota is 256 MiB, so that the trial is short.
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
      kubectl create namespace batch
      kubectl create namespace autoscaler
      kubectl -n autoscaler create deployment autoscaler --image registry.k8s.io/pause:3.10.1
      kubectl -n autoscaler patch deployment autoscaler -p '{"spec":{"template":{"spec":{"tolerations":[{"operator":"Exists"}],
        "securityContext":{"runAsNonRoot":true,"runAsUser":1000,"seccompProfile":{"type":"RuntimeDefault"}},
        "containers":[{"name":"pause","securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]}}}]}}}}'
      kubectl -n autoscaler rollout status deployment autoscaler
      printf '{"metadata":{"generateName":"render."},"involvedObject":{"kind":"Pod","namespace":"batch","name":"render"},
        "reason":"NoNodePool","type":"Normal","message":"%s"}' "$(head -c 190000 /dev/urandom | base64 -w0)" >/root/event.json
      cat >/root/autoscaler.sh <<EOF
      while sleep 0.5; do
        [ "\$(kubectl --kubeconfig /root/.kube/config -n autoscaler get deployment autoscaler -o jsonpath='{.spec.replicas}')" != 0 ] || continue
        curl -s -A autoscaler --cacert /root/ca.pem --cert /root/client.pem -d @/root/event.json -H 'Content-Type: application/json' \\
          --fail-early -f "$api/api/v1/namespaces/batch/events?n=[1-40]" >/dev/null || sleep 1
      done
      EOF
      systemd-run --unit autoscaler bash /root/autoscaler.sh
      until kubectl create configmap "probe-$RANDOM" 2>&1 | grep -q 'database space exceeded'; do sleep 3; done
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
      etcdctl del --prefix /registry/events/batch/
      etcdctl compact --physical "$(etcdctl endpoint status -w json | jq '.[0].Status.header.revision')"
      # etcdctl takes one member at a time. cp-1 is first, because only its compaction is known to be complete.
      etcdctl defrag --endpoints "$(etcdctl member list -w json | jq -r '.members | sort_by(.name) | map(.clientURLs[0]) | join(",")')"
      etcdctl alarm disarm
      # etcd refuses this write until the alarm is gone.
      kubectl -n autoscaler scale deployment autoscaler --replicas=0
