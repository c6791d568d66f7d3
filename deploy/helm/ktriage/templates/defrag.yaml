{{- with .Values.defrag }}
{{- if .enabled }}
{{- $args := list "fix" "etcd-defrag" "--yes" (printf "--max-stall=%s" .maxStall) (printf "--min-interval=%s" .minInterval) (printf "--window=%s" .window) "--state-dir=/var/lib/ktriage" }}
{{- if .allowSingleMember }}{{ $args = append $args "--allow-single-member" }}{{ end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "ktriage.name" $ }}-defrag
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "ktriage.labels" $ | nindent 4 }}
spec:
  schedule: {{ .schedule | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 1800
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      # What stopped on the way is for somebody to look at, not to try again.
      backoffLimit: 0
      activeDeadlineSeconds: 7200
      ttlSecondsAfterFinished: 604800
      template:
        metadata:
          labels: {{- include "ktriage.podLabels" $ | nindent 12 }}
          {{- with $.Values.podAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          # It stops between two steps, and ends the one that it is at.
          terminationGracePeriodSeconds: 300
          {{- include "ktriage.pod" (dict "root" $ "args" $args "etcd" true "state" true) | nindent 10 }}
{{- end }}
{{- end }}
