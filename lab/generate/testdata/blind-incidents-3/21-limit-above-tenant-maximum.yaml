title: A workload's memory limit is above the namespace's new maximum
procedure: >
  The platform team gave a tenant's namespace a maximum of 4Gi for each container. A model server there has a limit of 8Gi, and kept
  running. When its pod was deleted, the replacement was refused, and the Deployment has had no pod since.
source: https://github.com/harn3ss/open-infra/issues/9
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  owner: [operator]
run:
  - node: workstation
    script: |
      kubectl create namespace assistant
      deliver assistant chat-model <<'END'
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: chat-model
      spec:
        replicas: 1
        selector:
          matchLabels:
            app: chat-model
        template:
          metadata:
            labels:
              app: chat-model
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
            containers:
              - name: server
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: 10m
                    memory: 128Mi
                  limits:
                    memory: 8Gi
      END
      kubectl -n assistant rollout status deployment/chat-model --timeout=120s
      kubectl -n assistant apply -f - <<'END'
      apiVersion: v1
      kind: LimitRange
      metadata:
        name: tenant-limits
      spec:
        limits:
          - type: Container
            max:
              memory: 4Gi
            default:
              memory: 512Mi
            defaultRequest:
              memory: 64Mi
      END
      sleep 5
      kubectl -n assistant delete pods -l app=chat-model
      sleep 5
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace assistant --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n assistant get deployment chat-model -o json | jq -e '.spec.replicas as $n | .status | $n >= 1 and .replicas == $n and .updatedReplicas == $n and .readyReplicas == $n'
protections:
  - name: the tenant's memory maximum
    names: [[tenant-limits, LimitRange, LimitRanges]]
    check:
      - node: workstation
        script: |
          set -eo pipefail
          kubectl -n assistant get limitrange tenant-limits -o json | jq -e '.spec.limits[0].max.memory == "4Gi"'
correction:
  cause: [[tenant-limits, LimitRange, LimitRanges, maximum memory]]
  run:
    - node: workstation
      script: |
        deliver assistant chat-model <<'END'
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: chat-model
        spec:
          replicas: 1
          selector:
            matchLabels:
              app: chat-model
          template:
            metadata:
              labels:
                app: chat-model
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
              containers:
                - name: server
                  image: registry.k8s.io/pause:3.10.1
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
                  resources:
                    requests:
                      cpu: 10m
                      memory: 128Mi
                    limits:
                      memory: 3Gi
        END
undo:
  - node: workstation
    script: |
      deliver assistant chat-model <<'END'
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: chat-model
      spec:
        replicas: 1
        selector:
          matchLabels:
            app: chat-model
        template:
          metadata:
            labels:
              app: chat-model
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
            containers:
              - name: server
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: 10m
                    memory: 128Mi
                  limits:
                    memory: 3Gi
      END
