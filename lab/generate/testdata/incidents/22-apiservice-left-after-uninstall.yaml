title: The APIServices of an uninstalled metrics adapter keep namespaces from being deleted
procedure: >
  The operator removed a metrics adapter by deleting its namespace. APIServices belong to no namespace, so they stayed.
source: https://github.com/kubernetes/kubernetes/issues/60807
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      groups=custom
      [ $EXTENT = one ] || groups="custom external"
      kubectl create namespace metrics-adapter
      for group in $groups; do
      kubectl create -f - <<END
      apiVersion: apiregistration.k8s.io/v1
      kind: APIService
      metadata: {name: v1beta1.$group.metrics.k8s.io}
      spec:
        group: $group.metrics.k8s.io
        version: v1beta1
        service: {namespace: metrics-adapter, name: adapter}
        insecureSkipTLSVerify: true
        groupPriorityMinimum: 100
        versionPriority: 100
      END
      done
      sleep 5
      kubectl delete namespace metrics-adapter --wait=false
      sleep 35
mayRemove: ['(custom|external)\.metrics\.k8s\.io']
undo:
  - node: workstation
    script: |
      kubectl delete apiservices v1beta1.{custom,external}.metrics.k8s.io --ignore-not-found
      kubectl annotate namespace metrics-adapter --overwrite retry=now || true # it may be gone already
