# The Service of a webhook that fails open is gone.
apiVersion: v1
kind: Namespace
metadata: {name: everyday, creationTimestamp: "$LAST_MONTH"}
status: {phase: Active}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: default, namespace: everyday, creationTimestamp: "$LAST_MONTH"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kube-root-ca.crt, namespace: everyday, creationTimestamp: "$LAST_MONTH"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: injector, generation: 1, creationTimestamp: "$BEGAN"}
webhooks:
- name: injector.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Ignore
  timeoutSeconds: 10
  namespaceSelector: {}
  objectSelector: {}
  clientConfig: {service: {namespace: everyday, name: injector, port: 443}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], scope: "*"}]
