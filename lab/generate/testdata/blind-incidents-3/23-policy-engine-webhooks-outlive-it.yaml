title: A policy engine was uninstalled, and the webhooks that it registered itself remain
procedure: >
  The operator uninstalled a policy engine and deleted its namespace. The engine had created its webhook configurations at run time,
  so they were not part of the release and stayed. They fail closed and call a Service that no longer exists.
source: https://github.com/kyverno/kyverno/issues/9551
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  extent: [one, several]
run:
  - node: workstation
    script: |
      kubectl create --field-manager=kyverno -f - <<'END'
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata:
        name: kyverno-resource-validating-webhook-cfg
        labels:
          webhook.kyverno.io/managed-by: kyverno
      webhooks:
        - name: validate.kyverno.svc-fail
          admissionReviewVersions: [v1]
          sideEffects: NoneOnDryRun
          failurePolicy: Fail
          timeoutSeconds: 10
          clientConfig:
            service:
              namespace: kyverno
              name: kyverno-svc
              path: /validate/fail
          namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: NotIn
                values: [kube-system, kyverno]
          rules:
            - apiGroups: ['']
              apiVersions: [v1]
              operations: [CREATE, UPDATE]
              resources: [pods]
            - apiGroups: [apps]
              apiVersions: [v1]
              operations: [CREATE, UPDATE]
              resources: [deployments, daemonsets, statefulsets]
            - apiGroups: [batch]
              apiVersions: [v1]
              operations: [CREATE, UPDATE]
              resources: [jobs, cronjobs]
      END
      [ "$EXTENT" = several ] || exit 0
      kubectl create --field-manager=kyverno -f - <<'END'
      apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata:
        name: kyverno-resource-mutating-webhook-cfg
        labels:
          webhook.kyverno.io/managed-by: kyverno
      webhooks:
        - name: mutate.kyverno.svc-fail
          admissionReviewVersions: [v1]
          sideEffects: NoneOnDryRun
          failurePolicy: Fail
          timeoutSeconds: 10
          clientConfig:
            service:
              namespace: kyverno
              name: kyverno-svc
              path: /mutate/fail
          namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: NotIn
                values: [kube-system, kyverno]
          rules:
            - apiGroups: ['']
              apiVersions: [v1]
              operations: [CREATE, UPDATE]
              resources: [pods]
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata:
        name: kyverno-policy-validating-webhook-cfg
        labels:
          webhook.kyverno.io/managed-by: kyverno
      webhooks:
        - name: validate-policy.kyverno.svc
          admissionReviewVersions: [v1]
          sideEffects: NoneOnDryRun
          failurePolicy: Fail
          timeoutSeconds: 10
          clientConfig:
            service:
              namespace: kyverno
              name: kyverno-svc
              path: /policyvalidate
          namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: NotIn
                values: [kube-system, kyverno]
          rules:
            - apiGroups: [kyverno.io]
              apiVersions: [v1]
              operations: [CREATE, UPDATE]
              resources: [clusterpolicies, policies]
      END
works:
  - node: workstation
    script: |
      set -eo pipefail
      kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o json |
        jq -e 'all(.items[].webhooks[]?; .clientConfig.service.namespace != "kyverno")'
mayRemove: [kyverno]
undo:
  - node: workstation
    script: |
      kubectl delete validatingwebhookconfigurations,mutatingwebhookconfigurations -l webhook.kyverno.io/managed-by=kyverno
      kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
