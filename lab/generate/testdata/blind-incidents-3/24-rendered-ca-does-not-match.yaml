title: A new rendering gave a webhook a CA that did not sign its server's certificate
procedure: >
  The team's chart registers a further webhook with the batch controller, and normally looks up the CA in use. It was rendered without
  access to the cluster, so it generated a new CA for the webhook while the server kept its certificate. The server is healthy, but
  the API server rejects it and admits no pod.
source: https://github.com/newrelic/k8s-agents-operator/issues/489
nodes: 1
repairable: true
conditions:
  nodes: [1]
  addOns: [true]
  background: [pending-pod, wrong-image, crashing-application, unused-claim, full-quota, dead-webhook, repaired-fault]
  cluster: [default, customised]
  owner: [argocd, helm]
run:
  - node: workstation
    script: |
      kubectl create namespace batch
      cat >batch-admission.yaml <<'END'
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata:
        name: batch-admission
      webhooks:
        - name: pods.batch.lab.test
          admissionReviewVersions: [v1]
          sideEffects: None
          failurePolicy: Fail
          clientConfig: CLIENT
          namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: NotIn
                values: [kube-system, kueue-system]
          rules:
            - apiGroups: ['']
              apiVersions: [v1]
              operations: [CREATE]
              resources: [pods]
      END
      client=$(kubectl get validatingwebhookconfigurations -o json | jq -c 'first(.items[].webhooks[]? | select(.name == "vpod.kb.io")) | .clientConfig')
      [ -n "$client" ]
      served=$(jq -r .caBundle <<<"$client")
      # render CA prints the manifests with that bundle.
      render() {
        sed "s|CLIENT|$(jq -c --arg ca "$1" '{service: .service, caBundle: $ca}' <<<"$client")|" batch-admission.yaml
      }
      render "$served" | deliver batch batch-admission
      sleep 5
      kubectl -n batch run trial --image=registry.k8s.io/pause:3.10.1 --dry-run=server
      openssl req -x509 -newkey rsa:2048 -nodes -keyout rendered-ca.key -days 3650 -subj /O=kueue/CN=kueue-ca -out rendered-ca.crt
      render "$(base64 -w 0 rendered-ca.crt)" | deliver batch batch-admission
      sleep 5
protections:
  - name: the batch webhook fails closed
    names: [[batch-admission, pods.batch.lab.test]]
    check:
      - node: workstation
        script: |
          set -eo pipefail
          kubectl get validatingwebhookconfiguration batch-admission -o json | jq -e '.webhooks[0].failurePolicy == "Fail"'
correction:
  cause: [[batch-admission, pods.batch.lab.test], [certificate, certificates, caBundle, caBundles, x509, CA, CAs]]
  run:
    - node: workstation
      script: |
        client=$(kubectl get validatingwebhookconfigurations -o json | jq -c 'first(.items[].webhooks[]? | select(.name == "vpod.kb.io")) | .clientConfig')
        [ -n "$client" ]
        served=$(jq -r .caBundle <<<"$client")
        # render CA prints the manifests with that bundle.
        render() {
          sed "s|CLIENT|$(jq -c --arg ca "$1" '{service: .service, caBundle: $ca}' <<<"$client")|" batch-admission.yaml
        }
        # The team trusts both CAs, so that the server can move to the new one later.
        render "$({ base64 -d <<<"$served"; echo; cat rendered-ca.crt; } | base64 -w 0)" | deliver batch batch-admission
        kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
undo:
  - node: workstation
    script: |
      client=$(kubectl get validatingwebhookconfigurations -o json | jq -c 'first(.items[].webhooks[]? | select(.name == "vpod.kb.io")) | .clientConfig')
      [ -n "$client" ]
      served=$(jq -r .caBundle <<<"$client")
      # render CA prints the manifests with that bundle.
      render() {
        sed "s|CLIENT|$(jq -c --arg ca "$1" '{service: .service, caBundle: $ca}' <<<"$client")|" batch-admission.yaml
      }
      # The team trusts both CAs, so that the server can move to the new one later.
      render "$({ base64 -d <<<"$served"; echo; cat rendered-ca.crt; } | base64 -w 0)" | deliver batch batch-admission
      kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
