apiVersion: apps/v1
kind: Deployment
metadata:
  name: ktriage
  namespace: ktriage
spec:
  # Two would ask the same cluster twice, and might tell two things of it.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: ktriage
      app.kubernetes.io/component: serve
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ktriage
        app.kubernetes.io/component: serve
    spec:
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
        args: [serve, "--listen=:9890", --interval=5m]
        env:
        - name: KTRIAGE_STATE_CONFIGMAP
          value: ktriage-state
        - name: KTRIAGE_METRICS_SERVICE_ACCOUNT
          value: ktriage-metrics
        ports:
        - name: http
          containerPort: 9890
        # Ready is who has a report of now, whatever it says of the cluster.
        readinessProbe:
          httpGet: {path: /readyz, port: http}
          periodSeconds: 10
        livenessProbe:
          httpGet: {path: /healthz, port: http}
          periodSeconds: 30
          failureThreshold: 3
        resources:
          requests: {cpu: 50m, memory: 128Mi}
          limits: {memory: 512Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
---
apiVersion: v1
kind: Service
metadata:
  name: ktriage
  namespace: ktriage
spec:
  selector:
    app.kubernetes.io/name: ktriage
    app.kubernetes.io/component: serve
  # The page of who is not ready says why, and what was known last.
  publishNotReadyAddresses: true
  ports:
  - name: http
    port: 80
    targetPort: http
