package kubeadm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

const (
	// VirtualIP is the control-plane endpoint of a production lab.
	VirtualIP = "10.88.0.100"
	// ProductionDNS names the CoreDNS Deployment of a production lab.
	ProductionDNS = "cluster-dns"

	issuer          = "https://workstation:5556"
	keepalivedImage = "registry.example/keepalived:2"
)

// startIssuer publishes an OIDC issuer's two documents. oidc/token.sh signs with the same key.
const startIssuer = `cd oidc
openssl req -x509 -newkey rsa:2048 -noenc -days 3650 -subj /CN=oidc-ca -keyout ca.key -out /shared/oidc-ca.crt
openssl req -x509 -newkey rsa:2048 -noenc -days 365 -subj /CN=workstation -CA /shared/oidc-ca.crt -CAkey ca.key \
	-addext subjectAltName=DNS:workstation -addext basicConstraints=CA:FALSE -keyout tls.crt.key -out tls.crt
openssl genrsa -out signing.key 2048
modulus=$(openssl rsa -in signing.key -noout -modulus | cut -d= -f2 | basenc --base16 -d | basenc --base64url -w0 | tr -d =)
jq -n --arg n "$modulus" '{keys: [{kty: "RSA", use: "sig", alg: "RS256", kid: "lab", e: "AQAB", n: $n}]}' >keys.json
systemctl start oidc`

// harden makes the changes that kubeadm's configuration does not know of. The probes need a token once anonymous
// requests are refused.
const harden = `mv /shared/oidc-ca.crt ../pki
cp /root/keepalived.yaml .

mkdir -m 700 ../secrets
token=$(openssl rand -hex 20)
echo "$token,prober,prober" >../secrets/tokens.csv
cat >../secrets/encryption.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc:
      keys:
      - name: key1
        secret: $(openssl rand -base64 32)
  - identity: {}
END
edit kube-apiserver 's|^    volumeMounts:$|&\n    - {name: secrets, mountPath: /etc/kubernetes/secrets, readOnly: true}|'
edit kube-apiserver 's|^  volumes:$|&\n  - {name: secrets, hostPath: {path: /etc/kubernetes/secrets, type: Directory}}|'
edit kube-apiserver "s|^      httpGet:\$|&\n        httpHeaders:\n        - name: Authorization\n          value: Bearer $token|"
add kube-apiserver '--encryption-provider-config=\/etc\/kubernetes\/secrets\/encryption.yaml'
add kube-apiserver '--token-auth-file=\/etc\/kubernetes\/secrets\/tokens.csv'
add kube-apiserver --anonymous-auth=false

ciphers=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
for pod in kube-apiserver kube-controller-manager kube-scheduler; do
	add $pod --tls-cipher-suites=$ciphers
	add $pod --tls-min-version=VersionTLS12
done
add kube-scheduler --profiling=false
add etcd --cipher-suites=$ciphers
add etcd --auto-tls=false
add etcd --peer-auto-tls=false

useradd --system --no-log-init --shell /usr/sbin/nologin etcd
install -d -m 700 -o etcd -g etcd /var/lib/etcd
find /etc/kubernetes /etc/cni/net.d -type f -exec chmod 600 {} +
`

// finishProduction follows kubeadm init, which can end before keepalived holds the control-plane endpoint.
const finishProduction = `chmod 600 /var/lib/kubelet/config.yaml /usr/lib/systemd/system/kubelet.service{,.d/*}
timeout 60 sh -c 'until kubectl --request-timeout=2s get --raw /readyz; do sleep 0.5; done'
kubectl create clusterrolebinding oidc-operators --clusterrole=view --group=oidc:operators
kubectl create clusterrolebinding service-proxy --clusterrole=system:node-proxier --user=service-proxy
(umask 077; kubeadm kubeconfig user --client-name=service-proxy --config kubeadm.yaml >/etc/service-proxy/kubeconfig)
systemctl --quiet enable --now service-proxy`

// approveKubelet succeeds once the kubelet serves. kubeadm restarts it, so its first request may not be its last.
const approveKubelet = `kubectl certificate approve \
	$(kubectl get csr --field-selector spec.signerName=kubernetes.io/kubelet-serving -o name)
kubectl get --raw /api/v1/nodes/%s/proxy/healthz`

// initProduction takes the place of initCluster. The rest of the customisation is in rootfs.
func (l *Lab) initProduction(ctx context.Context, progress io.Writer) error {
	node := l.Nodes[0]
	archive, err := installKeepalived(ctx, progress)
	if err != nil {
		return err
	}
	if err := node.importImage(ctx, archive); err != nil {
		return err
	}
	if err := l.Workstation.Run(ctx, startIssuer); err != nil {
		return err
	}
	if err := l.kubeadmInit(ctx, harden); err != nil {
		return err
	}
	if err := node.Run(ctx, finishProduction); err != nil {
		return err
	}
	return node.Await(ctx, fmt.Sprintf(approveKubelet, node.Name))
}

// finishProductionWorkers gives each worker the Service proxy and a serving certificate.
func (l *Lab) finishProductionWorkers(ctx context.Context) error {
	if err := l.Nodes[0].Run(ctx, "cp -p /etc/service-proxy/kubeconfig /shared/service-proxy.conf"); err != nil {
		return err
	}
	err := each(l.Workers, func(m Machine) error {
		err := m.Run(ctx, `rm -r keepalived.yaml /etc/keepalived /etc/kubernetes/policies
			cp -p /shared/service-proxy.conf /etc/service-proxy/kubeconfig
			systemctl --quiet enable --now service-proxy`)
		if err != nil {
			return err
		}
		return l.Workstation.Await(ctx, fmt.Sprintf(approveKubelet, m.Name))
	})
	return errors.Join(err, os.Remove(l.Shared("service-proxy.conf")))
}

// installKeepalived returns the archive of an image with Debian's keepalived. It is cached apart from what every lab needs.
func installKeepalived(ctx context.Context, progress io.Writer) (string, error) {
	const program = "/usr/sbin/keepalived"
	i := image{name: keepalivedImage, entrypoint: []string{program}}
	dir, err := cached("keepalived", fmt.Sprint(i), progress, func(dir string) error {
		s := Software{debianDir: filepath.Join(dir, "debian")}
		if err := os.Mkdir(s.debianDir, 0o755); err != nil {
			return err
		}
		defer os.RemoveAll(s.debianDir)
		if err := unpack(ctx, s.debianDir, "keepalived"); err != nil {
			return err
		}
		i.files = map[string]string{program: s.debian(program)}
		s.addLibraries(ctx, i)
		return i.save(filepath.Join(dir, i.fileName()))
	})
	return filepath.Join(dir, i.fileName()), err
}
