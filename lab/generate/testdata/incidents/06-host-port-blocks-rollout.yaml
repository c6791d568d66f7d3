title: A rollout waits for its own host port
procedure: >
  An ingress controller has one replica on each node, with a host port. The operator rolls out a new setting.
source: https://kubernetes.io/docs/concepts/workloads/controllers/deployment/#max-surge
nodes: 1
repairable: true
conditions:
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      kubectl create namespace team
      kubectl label namespace team pod-security.kubernetes.io/enforce=privileged
      kubectl apply -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ingress, namespace: team}
      spec:
        replicas: $(kubectl get nodes -o name | wc -l)
        selector: {matchLabels: {app: ingress}}
        template:
          metadata: {labels: {app: ingress}}
          spec:
            tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
                ports: [{containerPort: 80, hostPort: 8088}]
      END
      kubectl -n team rollout status deployment/ingress --timeout=90s
      kubectl -n team set env deployment/ingress LOG_LEVEL=debug
works:
  - node: workstation
    script: |
      ! kubectl get namespace team || kubectl -n team rollout status deployment/ingress --timeout=5s
undo:
  - node: workstation
    script: |
      kubectl -n team patch deployment ingress -p '{"spec": {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}}}'
