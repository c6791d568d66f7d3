{{- if eq .Values.variant "serve" }}
{{- $args := list "serve" (printf "--listen=%s:9890" (include "ktriage.listenHost" .)) (printf "--interval=%s" .Values.serve.interval) }}
{{- $annotations := deepCopy (.Values.podAnnotations | default dict) }}
{{- with .Values.config }}{{ $_ := set $annotations "checksum/config" (toYaml . | sha256sum) }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "ktriage.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ktriage.labels" . | nindent 4 }}
spec:
  # Two would ask the same cluster twice, and might tell two things of it.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: ktriage
      app.kubernetes.io/instance: {{ .Release.Name }}
      app.kubernetes.io/component: serve
  template:
    metadata:
      labels:
        app.kubernetes.io/component: serve
        {{- include "ktriage.podLabels" . | nindent 8 }}
      {{- with $annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "ktriage.pod" (dict "root" . "args" (concat $args .Values.args) "etcd" .Values.etcd.enabled "serve" true) | nindent 6 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ktriage.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ktriage.labels" . | nindent 4 }}
spec:
  selector:
    app.kubernetes.io/name: ktriage
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/component: serve
  # The page of who is not ready says why, and what was known last.
  publishNotReadyAddresses: true
  ports:
  - name: http
    port: {{ .Values.serve.port }}
    targetPort: http
{{- if not .Values.etcd.enabled }}
---
# The report has no authentication. The kubelet's probes and kubectl port-forward need no rule.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "ktriage.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ktriage.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ktriage
      app.kubernetes.io/instance: {{ .Release.Name }}
      app.kubernetes.io/component: serve
  policyTypes: [Ingress]
  ingress:
  - from:
    - podSelector: {}
    {{- with .Values.serve.allowFrom }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
