apiVersion: batch/v1
kind: CronJob
metadata:
  name: ktriage-defrag
  namespace: ktriage
spec:
  schedule: "7 2 * * *"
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
          labels:
            app.kubernetes.io/name: ktriage
        spec:
          restartPolicy: Never
          # It stops between two steps, and ends the one that it is at.
          terminationGracePeriodSeconds: 300
          serviceAccountName: ktriage
          automountServiceAccountToken: true
          hostNetwork: true
          dnsPolicy: ClusterFirstWithHostNet
          nodeSelector:
            kubernetes.io/os: linux
          # The label's value is "" with kubeadm, and "true" with k3s and RKE2.
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms:
                - matchExpressions:
                  - key: node-role.kubernetes.io/control-plane
                    operator: Exists
          tolerations:
          - key: node-role.kubernetes.io/control-plane
            operator: Exists
          # Servers of k3s and RKE2 often have these taints.
          - key: node-role.kubernetes.io/etcd
            operator: Exists
          - key: CriticalAddonsOnly
            operator: Exists
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            runAsGroup: 0
            seccompProfile:
              type: RuntimeDefault
          containers:
          - name: ktriage
            image: ghcr.io/ktriage/ktriage:v0.1.0
            args:
            - fix
            - etcd-defrag
            - --yes
            - --max-stall=10s
            - --min-interval=20h
            - --window=01:00-05:00
            - --state-dir=/var/lib/ktriage
            - --etcd-cacert=/etc/kubernetes/pki/etcd/ca.crt
            - --etcd-cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt
            - --etcd-key=/etc/kubernetes/pki/etcd/healthcheck-client.key
            env:
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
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
            volumeMounts:
            - name: etcd-ca
              mountPath: /etc/kubernetes/pki/etcd/ca.crt
              readOnly: true
            - name: etcd-cert
              mountPath: /etc/kubernetes/pki/etcd/healthcheck-client.crt
              readOnly: true
            - name: etcd-key
              mountPath: /etc/kubernetes/pki/etcd/healthcheck-client.key
              readOnly: true
            - name: state
              mountPath: /var/lib/ktriage
          volumes:
          # Single files: kubeadm keeps the CA's private key in the same directory.
          - name: etcd-ca
            hostPath:
              path: /etc/kubernetes/pki/etcd/ca.crt
              type: File
          - name: etcd-cert
            hostPath:
              path: /etc/kubernetes/pki/etcd/healthcheck-client.crt
              type: File
          - name: etcd-key
            hostPath:
              path: /etc/kubernetes/pki/etcd/healthcheck-client.key
              type: File
          # The journal, which --resume goes on from, outlives the pod.
          - name: state
            hostPath:
              path: /var/lib/ktriage
              type: DirectoryOrCreate
