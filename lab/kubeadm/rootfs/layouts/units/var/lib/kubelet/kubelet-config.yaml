apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  x509: {clientCAFile: /var/lib/kubernetes/ca.crt}
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
tlsCertFile: /var/lib/kubelet/kubelet.crt
tlsPrivateKeyFile: /var/lib/kubelet/kubelet.key
# The rest is for the lab's host, as in kubeadm.yaml.
{{- if .Compiled}}
cgroupDriver: systemd
failCgroupV1: false
{{- else}}
cgroupDriver: cgroupfs
{{- end}}
oomScoreAdj: 0
maxOpenFiles: {{.MaxOpenFiles}}
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi, nodefs.available: 500Mi, imagefs.available: 500Mi}
