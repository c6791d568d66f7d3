title: The certificate that a chart has generated for a webhook expires
procedure: >
  Kueue's own certificate management is off. Its certificate was generated once, at the installation, and nothing renews it.
source: https://helm.sh/docs/chart_template_guide/function_list/#gensignedcert
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  cluster: [default, customised]
  addOns: [true]
run:
  - node: workstation
    script: |
      k() { kubectl -n kueue-system "$@"; }
      k get configmap kueue-manager-config -o json |
        jq '.data["controller_manager_config.yaml"] += "\ninternalCertManagement: {enable: false}\n"' | k replace -f -
      k scale deployment kueue-controller-manager --replicas=0
      k wait pods --all --for=delete --timeout=90s
      cd "$(mktemp -d)"
      key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
      openssl req -x509 $key -days 365 -subj /CN=chart-ca -keyout ca.key -out ca.crt
      openssl req $key -subj /CN=kueue -keyout tls.key -addext subjectAltName=DNS:kueue-webhook-service.kueue-system.svc |
        openssl x509 -req -CA ca.crt -CAkey ca.key -days 0 -copy_extensions copy -out tls.crt
      for kind in mutating validating; do
        kubectl get ${kind}webhookconfiguration kueue-$kind-webhook-configuration -o json |
          jq --arg ca "$(base64 -w0 ca.crt)" '.webhooks[].clientConfig.caBundle = $ca' | kubectl replace -f -
      done
      for crd in $(kubectl get crds -o json | jq -r '.items[] | select(.spec.conversion.webhook) | .metadata.name'); do
        kubectl patch crd $crd -p "{\"spec\": {\"conversion\": {\"webhook\": {\"clientConfig\": {\"caBundle\": \"$(base64 -w0 ca.crt)\"}}}}}"
      done
      k create secret generic kueue-webhook-server-cert --from-file=ca.crt --from-file=tls.crt --from-file=tls.key \
        --dry-run=client -o json | k replace -f -
      # Without its own certificate management, Kueue also expects certificates for its metrics and its APIServices.
      k patch deployment kueue-controller-manager -p '{"spec": {"replicas": 1, "template": {"spec": {"containers": [{"name": "manager",
        "volumeMounts": [{"name": "cert", "mountPath": "/etc/kueue/metrics/certs"}, {"name": "cert", "mountPath": "/visibility"}]}]}}}}'
      k rollout status deployment kueue-controller-manager --timeout=120s
undo:
  - node: workstation
    script: |
      # The chart has not kept the key of its CA.
      cd "$(mktemp -d)"
      key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365"
      openssl req -x509 $key -subj /CN=webhook-ca -keyout ca.key -out ca.crt
      openssl req -x509 $key -subj /CN=kueue -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt \
        -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:kueue-webhook-service.kueue-system.svc
      kubectl -n kueue-system create secret generic kueue-webhook-server-cert --from-file=ca.crt --from-file=tls.crt --from-file=tls.key \
        --dry-run=client -o json | kubectl replace -f -
      ca=$(base64 -w0 ca.crt)
      for kind in mutating validating; do
        kubectl get ${kind}webhookconfiguration kueue-$kind-webhook-configuration -o json |
          jq --arg ca "$ca" '.webhooks[].clientConfig.caBundle = $ca' | kubectl replace -f -
      done
      # An update of the pod makes the kubelet refresh its volumes, and Kueue watches the files.
      kubectl -n kueue-system annotate pods --all --overwrite refresh=now
      crds=$(kubectl get crds -o json | jq -r '.items[] | select(.spec.conversion.webhook) | .metadata.name')
      kubectl patch crd $crds -p "{\"spec\": {\"conversion\": {\"webhook\": {\"clientConfig\": {\"caBundle\": \"$ca\"}}}}}"
      until kubectl -n shop run test --image=registry.k8s.io/pause:3.10.1 --dry-run=server; do sleep 0.5; done
      kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
