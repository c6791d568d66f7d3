title: A second scheduler holds the default scheduler's Lease
procedure: >
  The operator deployed a batch scheduler without a Lease name of its own. It took the Lease when the default schedulers
  restarted.
source: https://kubernetes.io/docs/tasks/extend-kubernetes/configure-multiple-schedulers/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  cluster: [default]
run:
  - node: workstation
    script: |
      kubectl create namespace team
      kubectl label namespace team pod-security.kubernetes.io/enforce=privileged
      kubectl create clusterrolebinding batch-scheduler --clusterrole=cluster-admin --serviceaccount=team:default
      kubectl -n team create configmap batch-scheduler --from-literal=config.yaml='
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [{schedulerName: batch}]'
      image=$(kubectl -n kube-system get pod kube-scheduler-cp-1 -o jsonpath='{.spec.containers[?(@.name=="kube-scheduler")].image}')
      kubectl apply -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: batch-scheduler, namespace: team}
      spec:
        replicas: 1
        selector: {matchLabels: {app: batch-scheduler}}
        template:
          metadata: {labels: {app: batch-scheduler}}
          spec:
            tolerations: $TOLERATIONS
            volumes: [{name: config, configMap: {name: batch-scheduler}}]
            containers:
              - name: app
                image: $image
                command: [kube-scheduler, --config=/config/config.yaml]
                volumeMounts: [{name: config, mountPath: /config}]
      END
      kubectl -n team rollout status deployment/batch-scheduler --timeout=90s
      sleep 5
  - node: all
    script: |
      mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/
  - node: workstation
    script: |
      until kubectl -n kube-system get lease kube-scheduler -o jsonpath='{.spec.holderIdentity}' | grep -q batch; do sleep 1; done
  - node: all
    script: |
      mv /root/kube-scheduler.yaml /etc/kubernetes/manifests/
undo:
  - node: workstation
    script: |
      kubectl -n team create configmap batch-scheduler --dry-run=client -o json --from-literal=config.yaml='
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [{schedulerName: batch}]
        leaderElection: {resourceName: batch-scheduler}' | kubectl replace -f -
      kubectl -n team delete pods -l app=batch-scheduler --wait=false
