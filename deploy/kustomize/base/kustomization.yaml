# A run every 15 minutes, whose report is the job's log. It writes only the ConfigMap
# ktriage/ktriage-state, from which the next run continues.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yaml
- rbac.yaml
- rbac-state.yaml
- rbac-metrics.yaml
- cronjob.yaml
configurations:
- names.yaml
