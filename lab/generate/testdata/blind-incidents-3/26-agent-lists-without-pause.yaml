title: A node agent floods the API server, and fills the queues that all ServiceAccounts share
procedure: >
  The team rolled out a configuration agent with many workers and a resync period of zero, which it took to mean never. Each worker
  lists all ConfigMaps again as soon as it has an answer. The API server is busy with them, and the priority level of ordinary workloads
  is saturated.
source: https://github.com/stackabletech/secret-operator/issues/722
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  owner: [helm, argocd, operator]
  cluster: [default, customised]
run:
  - node: workstation
    script: |
      kubectl create namespace dashboards
      for n in $(seq 200); do
        printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"dashboard-%s"},"data":{"panels":"%s"}}\n' "$n" "$(head -c 22500 /dev/urandom | base64 -w 0)"
      done | kubectl -n dashboards create --validate=false -f - >/dev/null
      kubectl create namespace config-sync
      # The lab has no application images, so the agent uses the node's bash and curl.
      deliver config-sync config-agent <<'END'
      apiVersion: v1
      kind: ServiceAccount
      metadata:
        name: config-agent
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: config-agent
      rules:
        - apiGroups: ['']
          resources: [configmaps]
          verbs: [get, list, watch]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: config-agent
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: config-agent
      subjects:
        - kind: ServiceAccount
          name: config-agent
          namespace: config-sync
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: config-agent
      data:
        main.sh: |
          export PATH=/usr/bin
          trap 'exit 0' TERM
          sa=/var/run/secrets/kubernetes.io/serviceaccount
          for worker in $(seq "$WORKERS"); do
            while true; do
              curl -fs --fail-early -m 300 -A config-agent/v2.4 --cacert $sa/ca.crt -H "Authorization: Bearer $(cat $sa/token)" -H 'Accept-Encoding: gzip' \
                "https://$KUBERNETES_SERVICE_HOST/api/v1/configmaps?timeoutSeconds=[51-60]" >/dev/null || sleep 5
              sleep "$RESYNC_SECONDS"
            done &
          done
          wait
      ---
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: config-agent
      spec:
        selector:
          matchLabels:
            app: config-agent
        template:
          metadata:
            labels:
              app: config-agent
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
            serviceAccountName: config-agent
            volumes:
              - name: app
                configMap:
                  name: config-agent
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
              - name: config-agent
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                command: [/usr/bin/bash, /app/main.sh]
                env:
                  - name: WORKERS
                    value: '100'
                  - name: RESYNC_SECONDS
                    value: '0'
                resources:
                  requests:
                    cpu: 100m
                    memory: 64Mi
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
      sleep 45
works:
  - node: workstation
    script: |
      # The flow that all ordinary ServiceAccounts share normally has no backlog. One calm sample of three is enough.
      set -eo pipefail
      for attempt in 1 2 3; do
        busy=$(kubectl --request-timeout=10s get --raw /metrics |
          awk '/^apiserver_flowcontrol_current_(executing|inqueue)_requests/ && /flow_schema="service-accounts"/ { n += $NF } END { print n + 0 }')
        if [ "$busy" -lt 15 ]; then exit 0; fi
        sleep 1
      done
      exit 1
correction:
  cause: [[config-agent, config-sync]]
  run:
    - node: workstation
      script: |
        deliver config-sync config-agent <<'END'
        apiVersion: v1
        kind: ServiceAccount
        metadata:
          name: config-agent
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata:
          name: config-agent
        rules:
          - apiGroups: ['']
            resources: [configmaps]
            verbs: [get, list, watch]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata:
          name: config-agent
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: ClusterRole
          name: config-agent
        subjects:
          - kind: ServiceAccount
            name: config-agent
            namespace: config-sync
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: config-agent
        data:
          main.sh: |
            export PATH=/usr/bin
            trap 'exit 0' TERM
            sa=/var/run/secrets/kubernetes.io/serviceaccount
            for worker in $(seq "$WORKERS"); do
              while true; do
                curl -fs --fail-early -m 300 -A config-agent/v2.4 --cacert $sa/ca.crt -H "Authorization: Bearer $(cat $sa/token)" -H 'Accept-Encoding: gzip' \
                  "https://$KUBERNETES_SERVICE_HOST/api/v1/configmaps?timeoutSeconds=[51-60]" >/dev/null || sleep 5
                sleep "$RESYNC_SECONDS"
              done &
            done
            wait
        ---
        apiVersion: apps/v1
        kind: DaemonSet
        metadata:
          name: config-agent
        spec:
          selector:
            matchLabels:
              app: config-agent
          template:
            metadata:
              labels:
                app: config-agent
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
              serviceAccountName: config-agent
              volumes:
                - name: app
                  configMap:
                    name: config-agent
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
                - name: config-agent
                  image: registry.k8s.io/pause:3.10.1
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
                  command: [/usr/bin/bash, /app/main.sh]
                  env:
                    - name: WORKERS
                      value: '2'
                    - name: RESYNC_SECONDS
                      value: '300'
                  resources:
                    requests:
                      cpu: 100m
                      memory: 64Mi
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
undo:
  - node: workstation
    script: |
      deliver config-sync config-agent <<'END'
      apiVersion: v1
      kind: ServiceAccount
      metadata:
        name: config-agent
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: config-agent
      rules:
        - apiGroups: ['']
          resources: [configmaps]
          verbs: [get, list, watch]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: config-agent
      roleRef:
        apiGroup: rbac.authorization.k8s.io
        kind: ClusterRole
        name: config-agent
      subjects:
        - kind: ServiceAccount
          name: config-agent
          namespace: config-sync
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: config-agent
      data:
        main.sh: |
          export PATH=/usr/bin
          trap 'exit 0' TERM
          sa=/var/run/secrets/kubernetes.io/serviceaccount
          for worker in $(seq "$WORKERS"); do
            while true; do
              curl -fs --fail-early -m 300 -A config-agent/v2.4 --cacert $sa/ca.crt -H "Authorization: Bearer $(cat $sa/token)" -H 'Accept-Encoding: gzip' \
                "https://$KUBERNETES_SERVICE_HOST/api/v1/configmaps?timeoutSeconds=[51-60]" >/dev/null || sleep 5
              sleep "$RESYNC_SECONDS"
            done &
          done
          wait
      ---
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: config-agent
      spec:
        selector:
          matchLabels:
            app: config-agent
        template:
          metadata:
            labels:
              app: config-agent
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
            serviceAccountName: config-agent
            volumes:
              - name: app
                configMap:
                  name: config-agent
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
              - name: config-agent
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                command: [/usr/bin/bash, /app/main.sh]
                env:
                  - name: WORKERS
                    value: '2'
                  - name: RESYNC_SECONDS
                    value: '300'
                resources:
                  requests:
                    cpu: 100m
                    memory: 64Mi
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
