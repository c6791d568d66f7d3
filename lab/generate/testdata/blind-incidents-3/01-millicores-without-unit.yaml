title: A chart renders millicores without their unit, so a StatefulSet asks for 100 CPUs
procedure: >
  The team set the CPU request and limit of a coordination service through chart values that are documented as millicores. The template
  writes the bare numbers. The upgrade removed the only pod, and its replacement fits on no node.
source: https://github.com/Altinity/helm-charts/issues/87
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  owner: [helm]
run:
  - node: workstation
    script: |
      kubectl create namespace analytics
      deliver analytics keeper <<'END'
      apiVersion: v1
      kind: Service
      metadata:
        name: keeper
      spec:
        clusterIP: None
        selector:
          app: keeper
        ports:
          - name: client
            port: 2181
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: keeper
      spec:
        replicas: 1
        serviceName: keeper
        selector:
          matchLabels:
            app: keeper
        template:
          metadata:
            labels:
              app: keeper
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
              - name: keeper
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    memory: 64Mi
                  limits:
                    memory: 256Mi
      END
      kubectl -n analytics rollout status statefulset/keeper --timeout=120s
      deliver analytics keeper <<'END'
      apiVersion: v1
      kind: Service
      metadata:
        name: keeper
      spec:
        clusterIP: None
        selector:
          app: keeper
        ports:
          - name: client
            port: 2181
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: keeper
      spec:
        replicas: 1
        serviceName: keeper
        selector:
          matchLabels:
            app: keeper
        template:
          metadata:
            labels:
              app: keeper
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
              - name: keeper
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: '100'
                    memory: 64Mi
                  limits:
                    cpu: '500'
                    memory: 256Mi
      END
      sleep 10
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace analytics --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n analytics get statefulset keeper -o json | jq -e '.spec.replicas as $n | .status | $n >= 1 and .replicas == $n and .updatedReplicas == $n and .readyReplicas == $n'
correction:
  cause: [[keeper, keeper-0], [cpu, cpus]]
  run:
    - node: workstation
      script: |
        deliver analytics keeper <<'END'
        apiVersion: v1
        kind: Service
        metadata:
          name: keeper
        spec:
          clusterIP: None
          selector:
            app: keeper
          ports:
            - name: client
              port: 2181
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata:
          name: keeper
        spec:
          replicas: 1
          serviceName: keeper
          selector:
            matchLabels:
              app: keeper
          template:
            metadata:
              labels:
                app: keeper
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
                - name: keeper
                  image: registry.k8s.io/pause:3.10.1
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
                  resources:
                    requests:
                      cpu: 80m
                      memory: 64Mi
                    limits:
                      cpu: 400m
                      memory: 256Mi
        END
        # A StatefulSet does not replace a pod that never became ready.
        sleep 3
        kubectl -n analytics delete pods -l app=keeper --field-selector=status.phase=Pending
undo:
  - node: workstation
    script: |
      deliver analytics keeper <<'END'
      apiVersion: v1
      kind: Service
      metadata:
        name: keeper
      spec:
        clusterIP: None
        selector:
          app: keeper
        ports:
          - name: client
            port: 2181
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: keeper
      spec:
        replicas: 1
        serviceName: keeper
        selector:
          matchLabels:
            app: keeper
        template:
          metadata:
            labels:
              app: keeper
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
              - name: keeper
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: 80m
                    memory: 64Mi
                  limits:
                    cpu: 400m
                    memory: 256Mi
      END
      # A StatefulSet does not replace a pod that never became ready.
      sleep 3
      kubectl -n analytics delete pods -l app=keeper --field-selector=status.phase=Pending
