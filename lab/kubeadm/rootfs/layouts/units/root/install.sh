source certificate.sh
systemctl disable kubelet
rm -r /usr/lib/systemd/system/kubelet.service{,.d} /etc/kubernetes/manifests
mkdir -p /var/lib/kubernetes /etc/etcd
cd /var/lib/kubernetes

# kubeconfig FILE SUBJECT
kubeconfig() {
	certificate user "$2"
	kubectl --kubeconfig="$1" config set-cluster lab --server=https://{{.IP}}:6443 --certificate-authority=ca.crt --embed-certs
	kubectl --kubeconfig="$1" config set-credentials user --client-certificate=user.crt --client-key=user.key --embed-certs
	kubectl --kubeconfig="$1" config set-context default --cluster=lab --user=user
	kubectl --kubeconfig="$1" config use-context default
	rm user.{crt,key}
}

authority /CN=kubernetes
certificate etcd /CN=etcd IP:{{.IP}},IP:127.0.0.1
certificate kube-apiserver /CN=kubernetes IP:{{.IP}},IP:127.0.0.1,IP:10.96.0.1,DNS:kubernetes,DNS:kubernetes.default,DNS:kubernetes.default.svc,DNS:kubernetes.default.svc.cluster.local
certificate kubelet /CN={{.Name}} IP:{{.IP}},DNS:{{.Name}}
certificate service-accounts /CN=service-accounts
mv etcd.{crt,key} /etc/etcd
cp ca.crt /etc/etcd
mv kubelet.{crt,key} /var/lib/kubelet
kubeconfig /root/.kube/config /O=system:masters/CN=admin
kubeconfig kube-controller-manager.kubeconfig /CN=system:kube-controller-manager
kubeconfig kube-scheduler.kubeconfig /CN=system:kube-scheduler
kubeconfig /var/lib/kubelet/kubeconfig /O=system:nodes/CN=system:node:{{.Name}}
kubeconfig /var/lib/kube-proxy/kubeconfig /CN=system:kube-proxy

systemctl daemon-reload
systemctl enable --now etcd kube-apiserver
timeout 120 sh -c 'until kubectl get --raw /readyz; do sleep 1; done'
kubectl create clusterrolebinding kube-apiserver-to-kubelet --clusterrole=system:kubelet-api-admin --user=kubernetes
systemctl enable --now kube-controller-manager kube-scheduler kubelet
timeout 120 sh -c 'until kubectl get node {{.Name}}; do sleep 1; done'
systemctl enable --now kube-proxy
