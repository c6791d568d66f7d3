title: A release requests 250 CPUs instead of 250m
procedure: >
  A developer raised the CPU request of a Deployment, and left out the m.
source: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/#meaning-of-cpu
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
      tee api.yaml <<END | deliver team api
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: api, namespace: team}
      spec:
        replicas: 1
        selector: {matchLabels: {app: api}}
        template:
          metadata: {labels: {app: api}}
          spec:
            tolerations: $TOLERATIONS
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
                resources: {requests: {cpu: 10m}}
      END
      kubectl -n team rollout status deployment/api --timeout=90s
      sed 's/cpu: 10m/cpu: 250/' api.yaml | deliver team api
works:
  - node: workstation
    script: |
      ! kubectl get namespace team || kubectl -n team rollout status deployment/api --timeout=5s
correction:
  cause: [[team], [cpu]]
  run: &correction
    - node: workstation
      script: |
        sed 's/cpu: 10m/cpu: 25m/' api.yaml | deliver team api
undo: *correction
