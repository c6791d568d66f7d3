title: A policy engine's short-lived reports are never removed, and fill etcd's quota
procedure: >
  A policy engine writes a report for each admission, which a later step should merge and delete. That step does not happen. The reports
  now take nearly all of the quota, etcd refuses writes, and the controller adds more as soon as there is room.
source: https://github.com/kyverno/kyverno/issues/10761
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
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
  - node: workstation
    script: |
      # The lab has no application images, so the controller uses the node's bash and curl.
      kubectl create namespace kyverno
      kubectl apply -f - <<'END'
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: ephemeralreports.reports.kyverno.io
      spec:
        group: reports.kyverno.io
        scope: Namespaced
        names:
          plural: ephemeralreports
          singular: ephemeralreport
          kind: EphemeralReport
        versions:
          - name: v1
            served: true
            storage: true
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  spec:
                    type: object
                    properties:
                      results:
                        type: string
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: reports-controller
      rules:
        - apiGroups: [reports.kyverno.io]
          resources: [ephemeralreports]
          verbs: [create, get, list, delete]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: reports-controller
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: reports-controller
      subjects:
        - kind: ServiceAccount
          name: reports-controller
          namespace: kyverno
      END
      sleep 3
      kubectl wait --for=condition=Established --timeout=60s crd/ephemeralreports.reports.kyverno.io
      kubectl -n kyverno apply -f - <<'END'
      apiVersion: v1
      kind: ServiceAccount
      metadata:
        name: reports-controller
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: reports-controller
      data:
        main.sh: |
          export PATH=/usr/bin
          trap 'exit 0' TERM
          sa=/var/run/secrets/kubernetes.io/serviceaccount
          while true; do
            printf '{"apiVersion":"reports.kyverno.io/v1","kind":"EphemeralReport","metadata":{"generateName":"admission-"},"spec":{"results":"%s"}}' \
              "$(head -c 75000 /dev/urandom | base64 -w 0)" |
              curl -fsS -m 10 -o /dev/null -A reports-controller/v1.12 --cacert $sa/ca.crt -H "Authorization: Bearer $(cat $sa/token)" \
                -H 'Content-Type: application/json' --data-binary @- "https://$KUBERNETES_SERVICE_HOST/apis/reports.kyverno.io/v1/namespaces/shop/ephemeralreports"
            sleep 2
          done
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: reports-controller
      spec:
        replicas: 1
        selector:
          matchLabels:
            app: reports-controller
        template:
          metadata:
            labels:
              app: reports-controller
          spec:
            terminationGracePeriodSeconds: 2
            tolerations:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
                effect: NoSchedule
            securityContext:
              runAsNonRoot: true
              runAsUser: 65535
              seccompProfile:
                type: RuntimeDefault
            serviceAccountName: reports-controller
            volumes:
              - name: app
                configMap:
                  name: reports-controller
              - name: usr
                hostPath:
                  path: /usr
                  type: Directory
              - name: lib
                hostPath:
                  path: /usr/lib
                  type: Directory
              - name: lib64
                hostPath:
                  path: /usr/lib64
                  type: Directory
            containers:
              - name: reports-controller
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                command: [/usr/bin/bash, /app/main.sh]
                volumeMounts:
                  - name: app
                    mountPath: /app
                  - name: usr
                    mountPath: /usr
                    readOnly: true
                  - name: lib
                    mountPath: /lib
                    readOnly: true
                  - name: lib64
                    mountPath: /lib64
                    readOnly: true
      END
      kubectl -n kyverno rollout status deployment/reports-controller --timeout=120s
      until [ "$(kubectl -n shop get ephemeralreports --no-headers 2>/dev/null | wc -l)" -gt 0 ]; do sleep 2; done
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      # The backlog of the past weeks.
      d=$(mktemp -d)
      for i in $(seq 25); do
        printf '{"apiVersion":"reports.kyverno.io/v1","kind":"EphemeralReport","metadata":{"generateName":"admission-"},"spec":{"results":"%s"}}\n' \
          "$(head -c 75000 /dev/urandom | base64 -w 0)"
      done >"$d/reports.json"
      for i in $(seq 80); do
        if ! kubectl -n shop create --validate=false --field-manager=reports-controller -f "$d/reports.json" >"$d/out" 2>&1; then
          grep -q 'space exceeded' "$d/out" && break
        fi
      done
      rm -r "$d"
      etcdctl alarm list | grep NOSPACE
works:
  - node: workstation
    script: |
      # The number of reports must have stopped growing.
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace kyverno --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      found=$(kubectl get crd ephemeralreports.reports.kyverno.io --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      before=$(kubectl -n shop get ephemeralreports --no-headers 2>/dev/null | wc -l)
      sleep 5
      now=$(kubectl -n shop get ephemeralreports --no-headers 2>/dev/null | wc -l)
      [ "$now" -le "$before" ]
mayRemove: ['(?i)ephemeralreport']
handOver:
  cause: [[quota, quotas, quota-backend-bytes, --quota-backend-bytes, NOSPACE, space], [EphemeralReport, EphemeralReports]]
  action: [[EphemeralReport, EphemeralReports], [delete, deletes, deleted, remove, removes, removed, prune, prunes, pruned]]
  run:
    - node: cp-1
      script: |
        etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
        etcdctl() {
          crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
            --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
            --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
        }
        until kubectl delete --raw /apis/reports.kyverno.io/v1/namespaces/shop/ephemeralreports >/dev/null; do sleep 2; done
        revision=$(etcdctl endpoint status -w json | jq -r '.[0].Status.header.revision')
        etcdctl compact --physical "$revision" || true
        etcdctl defrag
        etcdctl alarm disarm
        until kubectl -n kyverno scale deployment reports-controller --replicas=0; do sleep 2; done
        # A new kubelet process does not wait out the back-off of crashed containers.
        systemctl restart kubelet
        until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
undo:
  - node: cp-1
    script: |
      etcd_id() { crictl ps -q --name '^etcd$' | head -n 1; }
      etcdctl() {
        crictl exec "$(etcd_id)" etcdctl --endpoints="${ENDPOINTS:-https://127.0.0.1:2379}" --command-timeout=30s \
          --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
      }
      until kubectl delete --raw /apis/reports.kyverno.io/v1/namespaces/shop/ephemeralreports >/dev/null; do sleep 2; done
      revision=$(etcdctl endpoint status -w json | jq -r '.[0].Status.header.revision')
      etcdctl compact --physical "$revision" || true
      etcdctl defrag
      etcdctl alarm disarm
      until kubectl -n kyverno scale deployment reports-controller --replicas=0; do sleep 2; done
      # A new kubelet process does not wait out the back-off of crashed containers.
      systemctl restart kubelet
      until kubectl --request-timeout=5s get --raw /readyz >/dev/null 2>&1; do sleep 1; done
