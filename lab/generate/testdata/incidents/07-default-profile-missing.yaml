title: The scheduler has lost its default profile
procedure: >
  The operator added a profile, and did not know that the list replaces the default one.
source: https://kubernetes.io/docs/reference/scheduling/config/#multiple-profiles
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  cluster: [default]
run:
  - node: all
    script: |
      cat >/etc/kubernetes/sched.yaml <<END
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: KubeSchedulerConfiguration
      clientConnection:
        kubeconfig: /etc/kubernetes/scheduler.conf
      profiles:
        - schedulerName: bin-packing
      END
      sed -i 's|^    - kube-scheduler$|&\n    - --config=/etc/kubernetes/sched.yaml|' /etc/kubernetes/manifests/kube-scheduler.yaml
      sed -i 's|^    volumeMounts:|&\n    - {mountPath: /etc/kubernetes/sched.yaml, name: config}|; s|^  volumes:|&\n  - {name: config, hostPath: {path: /etc/kubernetes/sched.yaml, type: File}}|' /etc/kubernetes/manifests/kube-scheduler.yaml
works:
  - node: all
    script: |
      [ -e /etc/kubernetes/sched.yaml ] || exit 0 # before the fault
      grep -q -e --config= /etc/kubernetes/manifests/kube-scheduler.yaml
      grep -q bin-packing /etc/kubernetes/sched.yaml
undo:
  - node: all
    script: |
      echo '  - schedulerName: default-scheduler' >>/etc/kubernetes/sched.yaml
      # A scheduler that gets SIGTERM releases its Lease.
      crictl ps -q --name '^kube-scheduler$' | xargs -r crictl stop --timeout 5
