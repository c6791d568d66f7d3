{{- with .Values.snapshots }}
{{- if .enabled }}
{{- if eq (empty .claimName) (empty .hostPath) }}{{ fail "snapshots.enabled needs either snapshots.claimName or snapshots.hostPath" }}{{ end }}
{{- $volume := ternary (dict "hostPath" (dict "path" .hostPath "type" "Directory")) (dict "persistentVolumeClaim" (dict "claimName" .claimName)) (empty .claimName) }}
{{- $args := list "etcd" "snapshot" "/snapshots" "--yes" "--announce" (printf "--retain=%d" (int (.retain | default 7))) "--state-dir=/var/lib/ktriage" }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "ktriage.name" $ }}-backup
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "ktriage.labels" $ | nindent 4 }}
spec:
  schedule: {{ .schedule | default "37 0 * * *" | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      # Each failure is announced, so one is enough.
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      ttlSecondsAfterFinished: 604800
      template:
        metadata:
          labels: {{- include "ktriage.podLabels" $ | nindent 12 }}
          {{- with $.Values.podAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 300
          {{- include "ktriage.pod" (dict "root" $ "args" $args "etcd" true "state" true "snapshots" $volume) | nindent 10 }}
{{- end }}
{{- end }}
