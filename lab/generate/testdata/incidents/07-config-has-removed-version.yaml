title: The scheduler's configuration has a removed apiVersion
procedure: >
  The operator copied the scheduler's configuration from an older cluster.
source: https://kubernetes.io/docs/reference/scheduling/config/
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
      apiVersion: kubescheduler.config.k8s.io/v1beta3
      kind: KubeSchedulerConfiguration
      clientConnection:
        kubeconfig: /etc/kubernetes/scheduler.conf
      END
      sed -i 's|^    - kube-scheduler$|&\n    - --config=/etc/kubernetes/sched.yaml|' /etc/kubernetes/manifests/kube-scheduler.yaml
      sed -i 's|^    volumeMounts:|&\n    - {mountPath: /etc/kubernetes/sched.yaml, name: config}|; s|^  volumes:|&\n  - {name: config, hostPath: {path: /etc/kubernetes/sched.yaml, type: File}}|' /etc/kubernetes/manifests/kube-scheduler.yaml
works:
  - node: all
    script: |
      [ -e /etc/kubernetes/sched.yaml ] || exit 0 # before the fault
      grep -q -e --config= /etc/kubernetes/manifests/kube-scheduler.yaml
undo:
  - node: all
    script: |
      restart() { crictl pods -q --name "^($1)-cp-" | xargs -r crictl rmp -f; }
      sed -i 's|/v1beta3$|/v1|' /etc/kubernetes/sched.yaml
      restart kube-scheduler
