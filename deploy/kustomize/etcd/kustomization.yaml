# As report, on a control-plane node, and asks etcd itself. Its key is readable by
# root alone, and it listens on the node: the pod runs as root, without any
# capability, in the node's network, and the namespace has to allow that.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../report
patches:
- target: {kind: Namespace, name: ktriage}
  patch: |
    - op: replace
      path: /metadata/labels/pod-security.kubernetes.io~1enforce
      value: privileged
- path: node.yaml
  target: {kind: CronJob, name: ktriage}
- target: {kind: CronJob, name: ktriage}
  patch: |
    - op: replace
      path: /spec/jobTemplate/spec/template/spec/containers/0/args
      value:
      - report
      - --fail-on=never
      - --to-configmap=ktriage/report
      - --events
      - --etcd-cacert=/etc/kubernetes/pki/etcd/ca.crt
      - --etcd-cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt
      - --etcd-key=/etc/kubernetes/pki/etcd/healthcheck-client.key
