title: A policy engine is removed, and its webhook stays in the source
procedure: >
  The team removed a policy engine's Deployment and Service from the manifests, but not its webhook. No pod can be created.
source: https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: workstation
    script: |
      kubectl create namespace policy
      kubectl create configmap rules --from-literal=registries=10.88.0.1:5000 --dry-run=client -o yaml >rules.yaml
      cat rules.yaml - <<END | deliver policy engine
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: {name: policy-engine}
      webhooks:
        - name: pods.policy.lab.test
          admissionReviewVersions: [v1]
          sideEffects: None
          failurePolicy: Fail
          clientConfig: {service: {namespace: policy, name: engine}}
          rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
      END
mayRemove: [policy-engine]
correction:
  cause: [[policy-engine, pods.policy.lab.test]]
  run: &correction
    - node: workstation
      script: |
        deliver policy engine <rules.yaml
        kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
undo: *correction
