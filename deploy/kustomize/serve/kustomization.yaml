# As base, but always has the latest report: a page, JSON and metrics
# over HTTP, in place of a job.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
- deployment.yaml
- networkpolicy.yaml
patches:
- patch: |
    $patch: delete
    apiVersion: batch/v1
    kind: CronJob
    metadata:
      name: ktriage
      namespace: ktriage
