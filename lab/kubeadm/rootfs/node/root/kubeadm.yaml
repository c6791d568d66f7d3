apiVersion: kubeadm.k8s.io/{{.ConfigAPI}}
kind: ClusterConfiguration
kubernetesVersion: {{.Kubernetes}}
{{- if gt (len .Nodes) 1}}
controlPlaneEndpoint: {{.Gateway}}:6443
{{- end}}
etcd:
{{- if eq .Layout "etcd-unit"}}
  external:
    endpoints: [https://{{.IP}}:2379]
    caFile: /etc/etcd/pki/ca.crt
    certFile: /etc/etcd/pki/client.crt
    keyFile: /etc/etcd/pki/client.key
{{- else}}
  local: {imageTag: {{.EtcdTag}}}
{{- end}}
networking: {podSubnet: 10.244.0.0/16}
{{- if .Production}}
controlPlaneEndpoint: {{.VirtualIP}}:6443
apiServer:
  extraArgs:
  - {name: oidc-issuer-url, value: "{{.Issuer}}"}
  - {name: oidc-client-id, value: kubernetes}
  - {name: oidc-ca-file, value: /etc/kubernetes/pki/oidc-ca.crt}
  - {name: oidc-username-claim, value: email}
  - {name: oidc-username-prefix, value: "oidc:"}
  - {name: oidc-groups-claim, value: groups}
  - {name: oidc-groups-prefix, value: "oidc:"}
  - {name: audit-policy-file, value: /etc/kubernetes/policies/audit.yaml}
  - {name: audit-log-path, value: /var/log/kubernetes/audit.log}
  - {name: audit-log-maxage, value: "30"}
  - {name: audit-log-maxbackup, value: "10"}
  - {name: audit-log-maxsize, value: "100"}
  # The CIS benchmark also wants AlwaysPullImages, which needs a registry.
  - {name: enable-admission-plugins, value: "NodeRestriction,EventRateLimit,DenyServiceExternalIPs"}
  - {name: admission-control-config-file, value: /etc/kubernetes/policies/admission.yaml}
  - {name: kubelet-certificate-authority, value: /etc/kubernetes/pki/ca.crt}
  - {name: profiling, value: "false"}
  - {name: request-timeout, value: 300s}
  - {name: service-account-lookup, value: "true"}
  - {name: service-account-extend-token-expiration, value: "false"}
  extraVolumes:
  - {name: policies, hostPath: /etc/kubernetes/policies, mountPath: /etc/kubernetes/policies, readOnly: true, pathType: Directory}
  - {name: audit-log, hostPath: /var/log/kubernetes, mountPath: /var/log/kubernetes, pathType: DirectoryOrCreate}
controllerManager:
  extraArgs:
  - {name: profiling, value: "false"}
  - {name: terminated-pod-gc-threshold, value: "10"}
  - {name: feature-gates, value: RotateKubeletServerCertificate=true}
{{- end}}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
{{- if .Compiled}}
cgroupDriver: systemd
failCgroupV1: false
{{- else}}
cgroupDriver: cgroupfs
{{- end}}
oomScoreAdj: 0
maxOpenFiles: {{.MaxOpenFiles}}
# There is no registry to pull a collected image from.
imageGCHighThresholdPercent: 100
# The defaults are percentages of the host's disk, which may be large and mostly full.
evictionHard: {memory.available: 100Mi, nodefs.available: 500Mi, imagefs.available: 500Mi}
{{- if .Production}}
serverTLSBootstrap: true
protectKernelDefaults: true
seccompDefault: true
podPidsLimit: 4096
eventRecordQPS: 5
streamingConnectionIdleTimeout: 5m
tlsCipherSuites: [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
{{- end}}
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
oomScoreAdj: 0
# nf_conntrack_max is global to the kernel.
conntrack: {maxPerCore: 0}
{{- if .Compiled}}
---
apiVersion: kubeadm.k8s.io/{{.ConfigAPI}}
kind: InitConfiguration
# The host has cgroup v1.
nodeRegistration: {ignorePreflightErrors: [SystemVerification]}
{{- end}}
