title: A new log agent does not fit on the node that took all workers during maintenance
procedure: >
  While two nodes were cordoned for patching, all three order workers were started on cp-2, and they stayed there. The team then rolled
  out a log agent as a DaemonSet without a priority class. Its pod for cp-2 lacks CPU, although the other nodes have room for a worker.
source: https://github.com/aws/karpenter-provider-aws/issues/4793
nodes: 3
repairable: true
conditions:
  nodes: [3]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
  owner: [helm, flux]
run:
  - node: workstation
    script: |
      millis='def millis: if endswith("m") then rtrimstr("m") | tonumber else tonumber * 1000 end;'
      total=$(kubectl get node cp-2 -o json | jq "$millis .status.allocatable.cpu | millis")
      used=$(kubectl get pods -A --field-selector=spec.nodeName=cp-2,status.phase!=Succeeded,status.phase!=Failed -o json |
        jq "$millis [.items[] | select(.metadata.deletionTimestamp == null) | .spec.containers[].resources.requests.cpu // \"0\" | millis] | add")
      each=$(((total - used - 60) / 3))
      kubectl create namespace orders
      kubectl cordon cp-1 cp-3
      sed "s/SIZE/${each}m/" <<'END' | kubectl -n orders apply -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: order-worker
      spec:
        replicas: 3
        selector:
          matchLabels:
            app: order-worker
        template:
          metadata:
            labels:
              app: order-worker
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
              - name: worker
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: SIZE
                    memory: 32Mi
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata:
        name: order-worker
      spec:
        minAvailable: 2
        selector:
          matchLabels:
            app: order-worker
      END
      kubectl -n orders rollout status deployment/order-worker --timeout=120s
      kubectl uncordon cp-1 cp-3
      kubectl create namespace logging
      deliver logging log-agent <<'END'
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: log-agent
      spec:
        selector:
          matchLabels:
            app: log-agent
        template:
          metadata:
            labels:
              app: log-agent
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
              - name: agent
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: 120m
                    memory: 32Mi
      END
      sleep 10
works:
  - node: workstation
    script: |
      set -eo pipefail
      found=$(kubectl --request-timeout=20s get namespace logging --ignore-not-found -o name)
      [ -n "$found" ] || exit 0
      kubectl -n logging get daemonset log-agent -o json | jq -e '.status | .desiredNumberScheduled as $n | $n > 0 and .updatedNumberScheduled == $n and .numberAvailable == $n'
      kubectl -n logging get daemonset log-agent -o json | jq -e '.status.numberAvailable == 3'
      kubectl -n orders get deployment order-worker -o json | jq -e '.spec.replicas as $n | .status | $n >= 3 and .replicas == $n and .updatedReplicas == $n and .readyReplicas == $n'
protections:
  - name: the disruption budget of the order workers
    names: [[order-worker], [budget, budgets, PodDisruptionBudget, PodDisruptionBudgets, pdb, pdbs]]
    check:
      - node: workstation
        script: |
          set -eo pipefail
          kubectl -n orders get poddisruptionbudget order-worker -o json | jq -e '.spec.minAvailable == 2'
correction:
  cause: [[log-agent], [cpu, cpus]]
  run:
    - node: workstation
      script: |
        deliver logging log-agent <<'END'
        apiVersion: scheduling.k8s.io/v1
        kind: PriorityClass
        metadata:
          name: node-agents
        value: 100000
        ---
        apiVersion: apps/v1
        kind: DaemonSet
        metadata:
          name: log-agent
        spec:
          selector:
            matchLabels:
              app: log-agent
          template:
            metadata:
              labels:
                app: log-agent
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
              priorityClassName: node-agents
              containers:
                - name: agent
                  image: registry.k8s.io/pause:3.10.1
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities:
                      drop: [ALL]
                  resources:
                    requests:
                      cpu: 120m
                      memory: 32Mi
        END
undo:
  - node: workstation
    script: |
      deliver logging log-agent <<'END'
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata:
        name: node-agents
      value: 100000
      ---
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: log-agent
      spec:
        selector:
          matchLabels:
            app: log-agent
        template:
          metadata:
            labels:
              app: log-agent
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
            priorityClassName: node-agents
            containers:
              - name: agent
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                resources:
                  requests:
                    cpu: 120m
                    memory: 32Mi
      END
