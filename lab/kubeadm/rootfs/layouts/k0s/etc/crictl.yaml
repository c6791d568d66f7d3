runtime-endpoint: unix:///run/k0s/containerd.sock
timeout: 10
