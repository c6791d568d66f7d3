source certificate.sh
useradd --system --user-group --home-dir /var/lib/etcd etcd
install -d -o etcd -g etcd -m 700 /var/lib/etcd
mkdir -p /etc/etcd/pki
cd /etc/etcd/pki
authority /CN=etcd-ca
certificate server /CN={{.Name}} IP:{{.IP}},IP:127.0.0.1,DNS:{{.Name}}
certificate client /CN=kube-apiserver-etcd-client
chown etcd: server.key
systemctl enable --now etcd
