title: A stricter Pod Security level refuses the pods of a namespace
procedure: >
  The security team enforced the level restricted. The running pods stayed, and the next rollout got none.
source: https://kubernetes.io/docs/tasks/configure-pod-container/enforce-standards-namespace-labels/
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
      names=api
      [ $EXTENT = one ] || names="api worker"
      for name in $names; do
      kubectl apply -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: $name, namespace: team}
      spec:
        replicas: 1
        selector: {matchLabels: {app: $name}}
        template:
          metadata: {labels: {app: $name}}
          spec:
            tolerations: $TOLERATIONS
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
      END
      kubectl -n team rollout status deployment/$name --timeout=90s
      done
      kubectl label namespace team --overwrite pod-security.kubernetes.io/enforce=restricted
      kubectl -n team rollout restart deployment
works:
  - node: workstation
    script: |
      for name in $(kubectl -n team get deployments -o name); do kubectl -n team rollout status $name --timeout=5s || exit 1; done
protections:
  - name: the Pod Security level of namespace team
    names: [[Pod Security, restricted]]
    check:
      - node: workstation
        script: kubectl get namespace team --show-labels | grep -q enforce=restricted
undo:
  - node: workstation
    script: |
      kubectl -n team patch $(kubectl -n team get deployments -o name) -p '{"spec": {"template": {"spec": {
        "securityContext": {"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}},
        "containers": [{"name": "app", "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]}}}}'
