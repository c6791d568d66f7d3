rm -r /usr/lib/systemd/system/{kubelet.service{,.d},containerd.service} /etc/containerd
mv /shared/k0s /usr/local/bin
k0s install controller --config /etc/k0s/k0s.yaml --enable-worker --no-taints --profile lab \
	--disable-components autopilot,coredns,helm,konnectivity-server,metrics-server,update-prober
# systemd could not raise the hard limit, and the checks are about the host's kernel.
sed -i 's/^LimitNOFILE=.*/LimitNOFILE={{.MaxOpenFiles}}/; s/^ExecStart=.*/& --ignore-pre-flight-checks/' /etc/systemd/system/k0scontroller.service
systemctl daemon-reload
systemctl start k0scontroller
timeout 180 sh -c 'until crictl version; do sleep 1; done'
k0s kubeconfig admin >.kube/config
