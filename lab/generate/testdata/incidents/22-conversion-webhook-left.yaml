title: An uninstalled operator's conversion webhook blocks the deletion of a namespace
procedure: >
  An operator added a version to its CRD, and was uninstalled later. Its objects are still stored in the first version, so the
  namespace controller cannot list them.
source: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning/#webhook-conversion
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      schema='{openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}'
      define() {
      kubectl apply -f - <<END
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: backups.db.example.com}
      spec:
        group: db.example.com
        scope: Namespaced
        names: {plural: backups, kind: Backup}
        versions: [$1]
        conversion: $2
      END
      }
      define "{name: v1alpha1, served: true, storage: true, schema: $schema}" '{strategy: None}'
      kubectl wait crd/backups.db.example.com --for=condition=Established
      kubectl create namespace staging
      echo '{"apiVersion": "db.example.com/v1alpha1", "kind": "Backup", "metadata": {"name": "nightly"}}' | kubectl -n staging create -f -
      define "{name: v1alpha1, served: true, storage: false, schema: $schema}, {name: v1, served: true, storage: true, schema: $schema}" \
        '{strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: db-operator, name: converter}}}}'
      sleep 5
      kubectl delete namespace staging --wait=false
      sleep 60
works:
  - node: workstation
    script: |
      test -z "$(kubectl get namespace staging --ignore-not-found)"
undo:
  - node: workstation
    script: |
      # Both versions have the same schema.
      kubectl patch crd backups.db.example.com --type=merge -p '{"spec": {"conversion": {"strategy": "None", "webhook": null}}}'
      kubectl annotate namespace staging --overwrite retry=now || true # it may be gone already
