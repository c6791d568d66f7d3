apiVersion: batch/v1
kind: CronJob
metadata:
  name: ktriage
  namespace: ktriage
spec:
  schedule: "*/15 * * * *"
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
          labels:
            app.kubernetes.io/name: ktriage
        spec:
          restartPolicy: Never
          serviceAccountName: ktriage
          automountServiceAccountToken: true
          nodeSelector:
            kubernetes.io/os: linux
          tolerations:
          - key: node-role.kubernetes.io/control-plane
            operator: Exists
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            seccompProfile:
              type: RuntimeDefault
          containers:
          - name: ktriage
            image: ghcr.io/ktriage/ktriage:v0.1.0
            args: [doctor, --fail-on=never]
            env:
            - name: KTRIAGE_STATE_CONFIGMAP
              value: ktriage-state
            - name: KTRIAGE_METRICS_SERVICE_ACCOUNT
              value: ktriage-metrics
            resources:
              requests: {cpu: 50m, memory: 128Mi}
              limits: {memory: 512Mi}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop: [ALL]
