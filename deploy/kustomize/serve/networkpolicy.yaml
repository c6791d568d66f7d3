# The report has no authentication. The kubelet's probes and kubectl port-forward need no rule.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ktriage
  namespace: ktriage
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ktriage
      app.kubernetes.io/component: serve
  policyTypes: [Ingress]
  ingress:
  - from:
    - podSelector: {}
