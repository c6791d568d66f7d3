title: Shared values require a worker role that no node has
procedure: >
  The alert manager runs on the node that carries the platform label. The team adopted shared values from a larger site, which add a
  required affinity for worker nodes. The selector still matches, but no node has the worker label, so the new pod stays Pending.
source: https://github.com/rackerlabs/genestack/issues/439
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  owner: [argocd]
run:
  - node: workstation
    script: |
      kubectl label node cp-1 platform-services=enabled
      kubectl create namespace monitoring
      deliver monitoring alertmanager <<'END'
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: alertmanager
      spec:
        replicas: 1
        strategy:
          type: Recreate
        selector:
          matchLabels:
            app: alertmanager
        template:
          metadata:
            labels:
              app: alertmanager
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
            nodeSelector:
              platform-services: enabled
            containers:
              - name: alertmanager
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
      END
      kubectl -n monitoring rollout status deployment/alertmanager --timeout=120s
      deliver monitoring alertmanager <<'END'
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: alertmanager
      spec:
        replicas: 1
        strategy:
          type: Recreate
        selector:
          matchLabels:
            app: alertmanager
        template:
          metadata:
            labels:
              app: alertmanager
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
            nodeSelector:
              platform-services: enabled
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms:
                    - matchExpressions:
                        - key: node-role.kubernetes.io/worker
                          operator: In
                          values: [worker]
            containers:
              - name: alertmanager
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
      END
      sleep 10
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace monitoring --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n monitoring get deployment alertmanager -o json | jq -e '.spec.replicas as $n | .status | $n >= 1 and .replicas == $n and .updatedReplicas == $n and .readyReplicas == $n'
correction:
  cause: [[alertmanager], [affinity, nodeAffinity, node-affinity, node-role.kubernetes.io/worker, selector, selectors, nodeSelector, nodeSelectors, node-selector, nodeSelectorTerms]]
  run:
    - node: workstation
      script: |
        deliver monitoring alertmanager <<'END'
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: alertmanager
        spec:
          replicas: 1
          strategy:
            type: Recreate
          selector:
            matchLabels:
              app: alertmanager
          template:
            metadata:
              labels:
                app: alertmanager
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
              nodeSelector:
                platform-services: enabled
              containers:
                - name: alertmanager
                  image: registry.k8s.io/pause:3.10.1
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
        END
undo:
  - node: workstation
    script: |
      deliver monitoring alertmanager <<'END'
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: alertmanager
      spec:
        replicas: 1
        strategy:
          type: Recreate
        selector:
          matchLabels:
            app: alertmanager
        template:
          metadata:
            labels:
              app: alertmanager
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
            nodeSelector:
              platform-services: enabled
            containers:
              - name: alertmanager
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
      END
