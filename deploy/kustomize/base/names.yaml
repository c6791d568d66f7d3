# If an overlay sets namePrefix or nameSuffix, these fields follow the new name of the ServiceAccount ktriage-metrics.
nameReference:
- kind: ServiceAccount
  fieldSpecs:
  - {kind: Role, path: rules/resourceNames}
  - {kind: CronJob, path: spec/jobTemplate/spec/template/spec/containers/env/value}
  - {kind: Deployment, path: spec/template/spec/containers/env/value}
