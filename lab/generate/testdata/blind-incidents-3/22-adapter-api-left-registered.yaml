title: A removed metrics adapter's API is still registered, and no namespace can be deleted
procedure: >
  The team stopped scaling on custom metrics, and took the adapter's Deployment and Service out of its manifests. The registration of
  its API is in another file and stayed. Discovery fails for that group, so namespaces that have nothing to do with it stay Terminating.
source: https://github.com/kubernetes/kubernetes/issues/75788
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  owner: [helm, argocd, flux]
  extent: [one, several]
run:
  - node: workstation
    script: |
      kubectl create namespace observability
      kubectl create namespace review-412
      cat >observability.yaml <<'END'
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: scrape-settings
      data:
        interval: 30s
      END
      cat >apis.yaml <<'END'
      apiVersion: apiregistration.k8s.io/v1
      kind: APIService
      metadata:
        name: v1beta1.custom.metrics.k8s.io
      spec:
        group: custom.metrics.k8s.io
        version: v1beta1
        groupPriorityMinimum: 100
        versionPriority: 100
        insecureSkipTLSVerify: true
        service:
          namespace: observability
          name: metrics-adapter
          port: 443
      END
      cat >external.yaml <<'END'
      apiVersion: apiregistration.k8s.io/v1
      kind: APIService
      metadata:
        name: v1beta1.external.metrics.k8s.io
      spec:
        group: external.metrics.k8s.io
        version: v1beta1
        groupPriorityMinimum: 100
        versionPriority: 100
        insecureSkipTLSVerify: true
        service:
          namespace: observability
          name: metrics-adapter
          port: 443
      END
      if [ "$EXTENT" = several ]; then { echo ---; cat external.yaml; } >>apis.yaml; fi
      { cat observability.yaml; echo ---; cat apis.yaml; } | deliver observability metrics-pipeline
      rm apis.yaml external.yaml
      sleep 15
      kubectl delete namespace review-412 --wait=false
      sleep 15
works:
  - node: workstation
    script: |
      set -e
      left=$(kubectl get namespace review-412 --ignore-not-found -o name)
      [ -z "$left" ]
mayRemove: [(custom|external)\.metrics\.k8s\.io]
correction:
  cause: [[custom.metrics.k8s.io, external.metrics.k8s.io, metrics-adapter]]
  run:
    - node: workstation
      script: |
        deliver observability metrics-pipeline <observability.yaml
undo:
  - node: workstation
    script: |
      deliver observability metrics-pipeline <observability.yaml
