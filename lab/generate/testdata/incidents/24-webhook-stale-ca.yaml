title: Kueue's certificate is replaced, and its caBundles still have the old CA
procedure: >
  The operator turned Kueue's own certificate management off, and issued a certificate from a new CA.
  Nothing copies that CA to the webhook configurations.
source: https://kueue.sigs.k8s.io/docs/tasks/manage/productization/cert_manager/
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
      key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365"
      openssl req -x509 $key -subj /CN=platform-ca -keyout ca.key -out ca.crt
      openssl req -x509 $key -subj /CN=kueue -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt \
        -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:kueue-webhook-service.kueue-system.svc
      k create secret generic kueue-webhook-server-cert --from-file=ca.crt --from-file=tls.crt --from-file=tls.key \
        --dry-run=client -o json | k replace -f -
      # Without its own certificate management, Kueue also expects certificates for its metrics and its APIServices.
      k patch deployment kueue-controller-manager -p '{"spec": {"replicas": 1, "template": {"spec": {"containers": [{"name": "manager",
        "volumeMounts": [{"name": "cert", "mountPath": "/etc/kueue/metrics/certs"}, {"name": "cert", "mountPath": "/visibility"}]}]}}}}'
      k rollout status deployment kueue-controller-manager --timeout=120s
undo:
  - node: workstation
    script: |
      ca=$(kubectl -n kueue-system get secret kueue-webhook-server-cert -o jsonpath='{.data.ca\.crt}')
      for kind in mutating validating; do
        kubectl get ${kind}webhookconfiguration kueue-$kind-webhook-configuration -o json |
          jq --arg ca "$ca" '.webhooks[].clientConfig.caBundle = $ca' | kubectl replace -f -
      done
      until kubectl -n shop run test --image=registry.k8s.io/pause:3.10.1 --dry-run=server; do sleep 0.5; done
      kubectl -n shop annotate replicasets -l app=cart --overwrite retry=now
      crds=$(kubectl get crds -o json | jq -r '.items[] | select(.spec.conversion.webhook) | .metadata.name')
      kubectl patch crd $crds -p "{\"spec\": {\"conversion\": {\"webhook\": {\"clientConfig\": {\"caBundle\": \"$ca\"}}}}}"
