title: A rollout waits for its own host port
procedure: >
  An ingress controller has one replica on each node, with a host port. The operator rolls out a new setting.
source: https://kubernetes.io/docs/concepts/workloads/controllers/deployment/#max-surge
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
run:
  - node: workstation
    script: |
      kubectl create namespace team
      kubectl label namespace team pod-security.kubernetes.io/enforce=privileged
      tee ingress.yaml <<END | deliver team ingress
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ingress, namespace: team}
      spec:
        replicas: $(wc -w <<<$APP_NODES)
        strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
        selector: {matchLabels: {app: ingress}}
        template:
          metadata: {labels: {app: ingress}}
          spec:
            tolerations: $TOLERATIONS
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
                env: [{name: LOG_LEVEL, value: info}]
                ports: [{containerPort: 80, hostPort: 8088}]
      END
      kubectl -n team rollout status deployment/ingress --timeout=90s
      sed -i 's/value: info/value: debug/' ingress.yaml
      deliver team ingress <ingress.yaml
works:
  - node: workstation
    script: |
      ! kubectl get namespace team || kubectl -n team rollout status deployment/ingress --timeout=5s
correction:
  cause: [[team], [port, ports]]
  run: &correction
    - node: workstation
      script: |
        sed 's/maxSurge: 1, maxUnavailable: 0/maxSurge: 0, maxUnavailable: 34%/' ingress.yaml | deliver team ingress
undo: *correction
