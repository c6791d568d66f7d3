apiVersion: k0s.k0sproject.io/v1beta1
kind: ClusterConfig
metadata:
  name: k0s
spec:
  api:
    address: {{.IP}}
  storage:
    type: etcd
    etcd:
      peerAddress: {{.IP}}
  network:
    provider: custom
    podCIDR: 10.244.0.0/16
    serviceCIDR: 10.96.0.0/12
    kubeProxy:
      extraArgs: {oom-score-adj: "0"}
  telemetry:
    enabled: false
  images:
    default_pull_policy: Never
    kubeproxy: {image: registry.k8s.io/kube-proxy, version: {{.Kubernetes}}}
    pause: {image: registry.k8s.io/pause, version: "3.10.1"}
  # For the lab's host, as in kubeadm.yaml.
  workerProfiles:
  - name: lab
    values:
      cgroupDriver: cgroupfs
      oomScoreAdj: 0
      maxOpenFiles: {{.MaxOpenFiles}}
      imageGCHighThresholdPercent: 100
      evictionHard: {memory.available: 100Mi, nodefs.available: 500Mi, imagefs.available: 500Mi}
