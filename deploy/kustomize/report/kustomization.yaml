# As base, and writes the report to the ConfigMap ktriage/report, and an Event to
# kube-system for each problem that the run before did not tell.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
- rbac.yaml
patches:
- target: {kind: CronJob, name: ktriage}
  patch: |
    - op: replace
      path: /spec/jobTemplate/spec/template/spec/containers/0/args
      value: [report, --fail-on=never, --to-configmap=ktriage/report, --events]
    - op: remove
      path: /spec/jobTemplate/spec/template/spec/containers/0/env/0 # KTRIAGE_STATE_CONFIGMAP
# The state is in the report, so base's ConfigMap is not needed.
- target: {name: ktriage-state}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: ktriage-state
