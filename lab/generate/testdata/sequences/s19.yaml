title: After admission policies are added, a leftover webhook rejects pods
procedure: >
  The operator forbade hostPath volumes outside three namespaces, and enforced the baseline Pod Security level for a tenant.
  Later, they tried a batch scheduler and uninstalled it, which left its webhook without a Service.
source: https://github.com/kai-scheduler/KAI-Scheduler/issues/751
nodes: 1
repairable: true
change:
  - node: cp-1
    script: |
      set -e
      await() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 240 ] || { echo "timed out: $*" >&2; return 1; }; sleep 1; done; }
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      k create namespace tenant
      k apply -f - <<'END'
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: no-host-paths}
      spec:
        failurePolicy: Fail
        matchConstraints:
          resourceRules:
          - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
        validations:
        - expression: "!has(object.spec.volumes) || object.spec.volumes.all(v, !has(v.hostPath))"
          message: hostPath volumes are not allowed
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: no-host-paths}
      spec:
        policyName: no-host-paths
        validationActions: [Deny]
        matchResources:
          namespaceSelector:
            matchExpressions:
            - {key: kubernetes.io/metadata.name, operator: NotIn, values: [shop, default, kube-system]}
      END
      denied() {
        [[ $(kubectl --request-timeout=10s -n tenant run trial --image=registry.k8s.io/pause:3.10.1 --dry-run=server \
          --overrides='{"apiVersion":"v1","spec":{"volumes":[{"name":"tmp","hostPath":{"path":"/tmp"}}]}}' 2>&1) == *no-host-paths* ]]
      }
      await denied
      k label namespace tenant pod-security.kubernetes.io/enforce=baseline
      k get validatingadmissionpolicy,validatingadmissionpolicybinding no-host-paths -o json | jq -S '[.items[].spec]' >/shared/s19-policy
      grep -q Deny /shared/s19-policy
kept:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      now=$(k get validatingadmissionpolicy,validatingadmissionpolicybinding no-host-paths -o json | jq -S '[.items[].spec]')
      [ "$now" = "$(cat /shared/s19-policy)" ]
      [ "$(k get namespace tenant -o json | jq -r '.metadata.labels["pod-security.kubernetes.io/enforce"]')" = baseline ]
run:
  - node: cp-1
    script: |
      set -e
      k() { kubectl --request-timeout=10s -n kube-system "$@"; }
      k create namespace batch-scheduler
      k apply -f - <<'END'
      apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata: {name: batch-scheduler}
      webhooks:
      - name: admission.batch-scheduler.svc
        admissionReviewVersions: [v1]
        sideEffects: None
        failurePolicy: Fail
        clientConfig:
          service: {namespace: batch-scheduler, name: admission, path: /mutate}
        namespaceSelector:
          matchExpressions:
          - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, batch-scheduler]}
        rules:
        - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
      END
      sleep 2
