{{- if ne .Values.variant "serve" }}
{{- $args := list "doctor" "--fail-on=never" }}
{{- if eq .Values.variant "report" }}
{{- $args = list "report" "--fail-on=never" (printf "--to-configmap=%s/%s" .Release.Namespace .Values.report.configMap) }}
{{- if include "ktriage.kubeSystemRoles" . }}
{{- $args = append $args "--events" }}
{{- end }}
{{- if .Values.report.openReports }}
{{- $args = append $args "--openreports" }}
{{- end }}
{{- end }}
{{- if include "ktriage.probes" . }}
{{- $args = concat $args (list "--probe" (printf "--probe-namespace=%s" .Values.probe.namespace)) }}
{{- with .Values.probe.image }}
{{- $args = append $args (printf "--probe-image=%s" .) }}
{{- end }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "ktriage.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "ktriage.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.schedule | quote }}
  {{- with .Values.timeZone }}
  timeZone: {{ . }}
  {{- end }}
  # A run that is late is not made up for, and none begins beside another: a sick
  # API server has enough to do.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 300
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 300
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          labels: {{- include "ktriage.podLabels" . | nindent 12 }}
          {{- with .Values.podAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          {{- include "ktriage.pod" (dict "root" . "args" (concat $args .Values.args) "etcd" .Values.etcd.enabled) | nindent 10 }}
{{- end }}
