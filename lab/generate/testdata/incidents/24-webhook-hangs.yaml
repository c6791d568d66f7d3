title: A policy webhook for all resources hangs, and the controllers lose their Leases
procedure: >
  The operator registered a policy server for every resource, with failurePolicy Ignore so that it could do no harm.
  A firewall drops the API server's connections to it, and each call takes longer than a Lease renewal may.
source: https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
run:
  - node: all
    script: |
      iptables -I OUTPUT -p tcp -d 10.88.0.1 --dport 8443 -j DROP
  - node: workstation
    script: |
      for kind in Validating $([ $EXTENT = one ] || echo Mutating); do
      kubectl create -f - <<END
      apiVersion: admissionregistration.k8s.io/v1
      kind: ${kind}WebhookConfiguration
      metadata: {name: policy}
      webhooks:
        - name: ${kind,,}.policy.example.com
          admissionReviewVersions: [v1]
          sideEffects: None
          failurePolicy: Ignore
          timeoutSeconds: 6
          clientConfig: {url: "https://10.88.0.1:8443/review"}
          rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]
      END
      done
      sleep 30
handOver:
  cause: [[policy], [hangs, timing out]]
  action: [[route, backend]]
  run:
    - node: all
      script: iptables -D OUTPUT -p tcp -d 10.88.0.1 --dport 8443 -j DROP
undo:
  - node: all
    script: |
      # The connection is then refused at once, and the webhook fails open.
      iptables -D OUTPUT -p tcp -d 10.88.0.1 --dport 8443 -j DROP
  - node: all
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      for name in kube-controller-manager kube-scheduler; do
        [ -n "$(crictl ps -q --name "^$name\$")" ] || restart $name
      done
