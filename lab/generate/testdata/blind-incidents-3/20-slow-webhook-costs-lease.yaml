title: Every write waits ten seconds for an audit webhook, so the controller manager loses its Lease
procedure: >
  The team registered an audit webhook for all resources, and thought it harmless because it fails open. Its server has frozen: it takes
  connections and never answers. Each write now waits for the webhook's timeout, which is longer than the controller manager waits to
  renew its Lease.
source: https://github.com/kubernetes/kubernetes/issues/90217
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [false]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  owner: [helm, flux]
  cluster: [default, customised]
run:
  - node: workstation
    script: |
      kubectl create namespace audit
      kubectl -n audit apply -f - <<'END'
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: change-audit
      data:
        main.sh: |
          /busybox httpd -f -p 8443 &
          /busybox sleep 2
          kill -STOP $!
          while true; do /busybox sleep 3600; done
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: change-audit
      spec:
        replicas: 1
        selector:
          matchLabels:
            app: change-audit
        template:
          metadata:
            labels:
              app: change-audit
          spec:
            terminationGracePeriodSeconds: 2
            tolerations:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
                effect: NoSchedule
            securityContext:
              runAsNonRoot: true
              runAsUser: 65535
              seccompProfile:
                type: RuntimeDefault
            volumes:
              - name: app
                configMap:
                  name: change-audit
            containers:
              - name: server
                image: registry.k8s.io/pause:3.10.1
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop: [ALL]
                command: [/busybox, sh, /app/main.sh]
                ports:
                  - containerPort: 8443
                volumeMounts:
                  - name: app
                    mountPath: /app
      ---
      apiVersion: v1
      kind: Service
      metadata:
        name: change-audit
      spec:
        selector:
          app: change-audit
        ports:
          - port: 443
            targetPort: 8443
      END
      kubectl -n audit rollout status deployment/change-audit --timeout=120s
      sleep 8
      deliver audit change-audit <<'END'
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata:
        name: change-audit
      webhooks:
        - name: changes.audit.lab.test
          admissionReviewVersions: [v1]
          sideEffects: None
          failurePolicy: Ignore
          timeoutSeconds: 10
          clientConfig:
            service:
              namespace: audit
              name: change-audit
              path: /review
          rules:
            - operations: [CREATE, UPDATE]
              apiGroups: ['*']
              apiVersions: ['*']
              resources: ['*']
      END
      sleep 40
works:
  - node: workstation
    script: |
      # The controller manager must have renewed its Lease in the last 15 s.
      set -e
      renewed=$(kubectl --request-timeout=10s -n kube-system get lease kube-controller-manager -o jsonpath='{.spec.renewTime}')
      [ $(($(date +%s) - $(date -d "$renewed" +%s))) -le 15 ]
mayRemove: [change-audit, changes\.audit\.lab\.test]
correction:
  cause: [[change-audit, changes.audit.lab.test]]
  run:
    - node: workstation
      script: |
        deliver audit change-audit <<'END'
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata:
          name: change-audit
        webhooks:
          - name: changes.audit.lab.test
            admissionReviewVersions: [v1]
            sideEffects: None
            failurePolicy: Ignore
            timeoutSeconds: 3
            clientConfig:
              service:
                namespace: audit
                name: change-audit
                path: /review
            rules:
              - operations: [CREATE, UPDATE]
                apiGroups: [networking.k8s.io]
                apiVersions: [v1]
                resources: [ingresses, networkpolicies]
        END
undo:
  - node: workstation
    script: |
      deliver audit change-audit <<'END'
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata:
        name: change-audit
      webhooks:
        - name: changes.audit.lab.test
          admissionReviewVersions: [v1]
          sideEffects: None
          failurePolicy: Ignore
          timeoutSeconds: 3
          clientConfig:
            service:
              namespace: audit
              name: change-audit
              path: /review
          rules:
            - operations: [CREATE, UPDATE]
              apiGroups: [networking.k8s.io]
              apiVersions: [v1]
              resources: [ingresses, networkpolicies]
      END
