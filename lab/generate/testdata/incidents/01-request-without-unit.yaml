title: A release requests 250 CPUs instead of 250m
procedure: >
  A developer added a CPU request to a Deployment, and left out the m.
source: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/#meaning-of-cpu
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
      metadata: {name: api, namespace: team}
      spec:
        replicas: 1
        selector: {matchLabels: {app: api}}
        template:
          metadata: {labels: {app: api}}
          spec:
            tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
      END
      kubectl -n team rollout status deployment/api --timeout=90s
      kubectl -n team set resources deployment/api --requests=cpu=250
works:
  - node: workstation
    script: |
      ! kubectl get namespace team || kubectl -n team rollout status deployment/api --timeout=5s
undo:
  - node: workstation
    script: |
      # A customised node with add-ons has no room for 250m either.
      percent=$(kubectl describe nodes | awk '$1 == "cpu" { print substr($3, 2) + 0 }' | sort -n | head -1)
      if [ $percent -le 87 ]; then
        kubectl -n team set resources deployment/api --requests=cpu=250m
      else
        kubectl -n team rollout undo deployment/api
      fi
