title: An ingress DaemonSet on the host network cannot roll, because its new pod needs the ports of the old one
procedure: >
  The ingress proxy runs on the host network of each node. Its chart starts a new pod before it stops the old one. The first change
  of a setting creates a pod that waits for ever for ports that its predecessor holds.
source: https://github.com/traefik/traefik-helm-chart/issues/645
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault, old-cordon, dedicated-pool]
  cluster: [default, customised]
  owner: [helm, operator]
run:
  - node: workstation
    script: |
      kubectl create namespace ingress
      deliver ingress traefik <<'END'
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: traefik
      spec:
        updateStrategy:
          type: RollingUpdate
          rollingUpdate:
            maxSurge: 1
            maxUnavailable: 0
        selector:
          matchLabels:
            app: traefik
        template:
          metadata:
            labels:
              app: traefik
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
            hostNetwork: true
            containers:
              - name: traefik
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                env:
                  - name: LOG_LEVEL
                    value: ERROR
                ports:
                  - name: web
                    containerPort: 8000
                    hostPort: 8000
                  - name: websecure
                    containerPort: 8443
                    hostPort: 8443
      END
      kubectl -n ingress rollout status daemonset/traefik --timeout=120s
      deliver ingress traefik <<'END'
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: traefik
      spec:
        updateStrategy:
          type: RollingUpdate
          rollingUpdate:
            maxSurge: 1
            maxUnavailable: 0
        selector:
          matchLabels:
            app: traefik
        template:
          metadata:
            labels:
              app: traefik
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
            hostNetwork: true
            containers:
              - name: traefik
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                env:
                  - name: LOG_LEVEL
                    value: INFO
                ports:
                  - name: web
                    containerPort: 8000
                    hostPort: 8000
                  - name: websecure
                    containerPort: 8443
                    hostPort: 8443
      END
      sleep 10
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace ingress --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n ingress get daemonset traefik -o json | jq -e '.status | .desiredNumberScheduled as $n | $n > 0 and .updatedNumberScheduled == $n and .numberAvailable == $n'
      kubectl -n ingress get daemonset traefik -o json | jq -e 'any(.spec.template.spec.containers[0].env[]; .value == "INFO")'
correction:
  cause: [[traefik], [port, ports, hostPort, hostPorts, host-port, host-ports]]
  run:
    - node: workstation
      script: |
        deliver ingress traefik <<'END'
        apiVersion: apps/v1
        kind: DaemonSet
        metadata:
          name: traefik
        spec:
          updateStrategy:
            type: RollingUpdate
            rollingUpdate:
              maxSurge: 0
              maxUnavailable: 30%
          selector:
            matchLabels:
              app: traefik
          template:
            metadata:
              labels:
                app: traefik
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
              hostNetwork: true
              containers:
                - name: traefik
                  image: registry.k8s.io/pause:3.10.1
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
                  env:
                    - name: LOG_LEVEL
                      value: INFO
                  ports:
                    - name: web
                      containerPort: 8000
                      hostPort: 8000
                    - name: websecure
                      containerPort: 8443
                      hostPort: 8443
        END
undo:
  - node: workstation
    script: |
      deliver ingress traefik <<'END'
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: traefik
      spec:
        updateStrategy:
          type: RollingUpdate
          rollingUpdate:
            maxSurge: 0
            maxUnavailable: 30%
        selector:
          matchLabels:
            app: traefik
        template:
          metadata:
            labels:
              app: traefik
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
            hostNetwork: true
            containers:
              - name: traefik
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                env:
                  - name: LOG_LEVEL
                    value: INFO
                ports:
                  - name: web
                    containerPort: 8000
                    hostPort: 8000
                  - name: websecure
                    containerPort: 8443
                    hostPort: 8443
      END
