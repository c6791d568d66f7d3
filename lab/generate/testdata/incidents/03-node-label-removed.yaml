title: A clean-up removed the node label that a workload selects
procedure: >
  The operator removed a label that seemed unused. The next scale-up found no node.
source: https://kubernetes.io/docs/tasks/configure-pod-container/assign-pods-nodes/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      kubectl create namespace team
      kubectl label namespace team pod-security.kubernetes.io/enforce=privileged
      kubectl label node ${APP_NODES%% *} disktype=ssd
      kubectl apply -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: search, namespace: team}
      spec:
        replicas: 1
        selector: {matchLabels: {app: search}}
        template:
          metadata: {labels: {app: search}}
          spec:
            tolerations: $TOLERATIONS
            nodeSelector: {disktype: ssd}
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
      END
      kubectl -n team rollout status deployment/search --timeout=90s
      kubectl label node ${APP_NODES%% *} disktype-
      kubectl -n team scale deployment/search --replicas=2
works:
  - node: workstation
    script: |
      ! kubectl get namespace team || kubectl -n team rollout status deployment/search --timeout=5s
undo:
  - node: workstation
    script: |
      kubectl label node ${APP_NODES%% *} disktype=ssd
