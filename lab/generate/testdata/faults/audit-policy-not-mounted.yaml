title: The audit policy is not mounted into the API server
procedure: >
  The operator turned on audit logging. They wrote the policy and added the two flags, but skipped the step that mounts
  the policy file into the static pod.
source: https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/
nodes: 1
repairable: true
run:
  - node: cp-1
    script: |
      cat >/etc/kubernetes/audit-policy.yaml <<END
      apiVersion: audit.k8s.io/v1
      kind: Policy
      rules:
        - level: Metadata
      END
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
      sed 's|^    - kube-apiserver$|&\n    - --audit-policy-file=/etc/kubernetes/audit-policy.yaml\n    - --audit-log-path=-|' $manifest >/tmp/edited
      mv /tmp/edited $manifest
undo:
  - node: cp-1
    script: |
      sed -i '/--audit-/d' /etc/kubernetes/manifests/kube-apiserver.yaml
      rm -f /etc/kubernetes/audit-policy.yaml
