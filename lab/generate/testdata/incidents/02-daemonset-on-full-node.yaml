title: A new log agent does not fit on one full node
procedure: >
  A node has filled up while the others were drained. The operator then installs a log agent as a DaemonSet.
source: https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/#how-daemon-pods-are-scheduled
nodes: 3
repairable: true
conditions:
  workers: [0, 2]
  nodes: [3]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
run:
  - node: workstation
    script: |
      kubectl create namespace team
      kubectl label namespace team pod-security.kubernetes.io/enforce=privileged
      read -r full others <<<$APP_NODES
      millicores() { awk '{ print ($1 ~ /m$/ ? $1 + 0 : $1 * 1000) }'; }
      all=$(kubectl get node $full -o jsonpath='{.status.allocatable.cpu}' | millicores)
      used=$(kubectl describe node $full | awk '$1 == "cpu" { print $2 }' | millicores)
      kubectl cordon $others
      kubectl apply -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: billing, namespace: team}
      spec:
        replicas: 3
        selector: {matchLabels: {app: billing}}
        template:
          metadata: {labels: {app: billing}}
          spec:
            tolerations: $TOLERATIONS
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
                resources: {requests: {cpu: $(((all - used - 30) / 3))m}}
      END
      kubectl -n team rollout status deployment/billing --timeout=90s
      kubectl uncordon $others
      kubectl apply -f - <<END
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: log-agent, namespace: team}
      spec:
        selector: {matchLabels: {app: log-agent}}
        template:
          metadata: {labels: {app: log-agent}}
          spec:
            tolerations: $TOLERATIONS
            containers:
              - name: app
                image: registry.k8s.io/pause:3.10.1
                resources: {requests: {cpu: 100m}}
      END
works:
  - node: workstation
    script: |
      ! kubectl get namespace team || kubectl -n team rollout status daemonset/log-agent --timeout=5s
      ! kubectl get namespace team || kubectl -n team rollout status deployment/billing --timeout=5s
undo:
  - node: workstation
    script: |
      pod=$(kubectl -n team get pods -l app=billing --field-selector spec.nodeName=${APP_NODES%% *} -o name | head -1)
      kubectl -n team delete $pod --wait=false
