package kubeadm

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

func TestExpectedIsWhatKubeadmWrites(t *testing.T) {
	ipv4, ipv6 := Node{Name: "cp-1", Address: "10.0.0.5"}, Node{"cp-2", "fd00::5", 8443}
	cases := []struct {
		name, api     string
		node          Node
		configuration string
	}{
		{"defaults", "v1beta3", ipv4, ""},
		{"hardened, with OIDC and audit", "v1beta3", ipv4, `
clusterName: prod
certificatesDir: /srv/pki
featureGates: {PublicKeysECDSA: true}
networking: {podSubnet: 10.244.0.0/16, serviceSubnet: 172.20.0.0/16, dnsDomain: prod.internal}
apiServer:
  extraArgs:
    authorization-mode: Node,Webhook,RBAC
    enable-admission-plugins: AlwaysPullImages
    oidc-issuer-url: https://login.example
    audit-log-path: /var/log/audit/log
    advertise-address: 10.0.0.6
    secure-port: "7443"
  extraVolumes:
  - {name: audit, hostPath: /var/log/kubernetes, mountPath: /var/log/audit}
  - {name: ca-certs, hostPath: /opt/trust, mountPath: /etc/trust}
controllerManager:
  extraArgs: {bind-address: 0.0.0.0, flex-volume-plugin-dir: /opt/flex, profiling: "false", cluster-signing-key-file: ""}
scheduler:
  extraArgs: {bind-address: 10.0.0.5, config: /etc/scheduler.yaml}
  extraVolumes: [{name: config, hostPath: /srv/scheduler.yaml, mountPath: /etc/scheduler.yaml}]
etcd:
  local:
    dataDir: /mnt/etcd
    extraArgs: {listen-metrics-urls: "http://0.0.0.0:2400,http://127.0.0.1:2381", advertise-client-urls: "https://etcd.example:2379"}`},
		{"IPv6, an authorization file and etcd 3.5", "v1beta3", ipv6, `
networking: {podSubnet: "fd01::/48,10.244.0.0/16", serviceSubnet: "fd02::/112,10.96.0.0/16"}
apiServer: {extraArgs: {authorization-config: /etc/kubernetes/authz.yaml}}
scheduler: {extraArgs: {bind-address: "::"}}
etcd: {local: {imageTag: 3.5.21-0}}`},
		{"external etcd", "v1beta3", ipv4, `
etcd:
  external:
    endpoints: ["https://10.0.1.1:2379", "https://10.0.1.2:2379"]
    caFile: /etc/etcd/ca.crt
    certFile: /etc/etcd/client/tls.crt
    keyFile: /etc/kubernetes/pki/etcd-client.key`},
		{"external etcd without TLS", "v1beta3", ipv4, `etcd: {external: {endpoints: ["http://10.0.1.1:2379"]}}`},
		{"repeated flags", "v1beta4", ipv4, `
apiServer:
  extraArgs:
  - {name: service-account-issuer, value: "https://a.example"}
  - {name: service-account-issuer, value: "https://b.example"}
  - {name: v, value: "2"}
  - {name: v, value: "4"}
controllerManager: {extraArgs: [{name: controllers, value: "*"}]}
etcd: {local: {imageTag: 3.6.4-0, extraArgs: [{name: snapshot-count, value: "5000"}]}}`},
	}
	for _, r := range releases(t) {
		for _, c := range cases {
			if (c.api == "v1beta4" && r.minor < 31) || c.api < r.oldestAPI() {
				continue
			}
			t.Run(r.String()+"/"+c.name, func(t *testing.T) {
				written, cfg := r.manifests(t, c.api, c.configuration, c.node), parsed(t, c.api, c.configuration)
				for _, program := range programs {
					got, ok := Expected(program, r.minor, cfg, c.node)
					if want := written[program] != nil; ok != want {
						t.Fatalf("%s: got ok %t, want %t", program, ok, want)
					} else if !ok {
						continue
					}
					m := host.ParseManifest(program, written[program])
					want := Pod{Flags: cmdline.Values(m.Args), Mounts: map[string]string{}, Probes: m.Probes, Fields: m.Fields}
					for _, mount := range m.Mounts {
						want.Mounts[mount.Inside] = mount.Host
					}
					if program == etcd { // these differ on a node that joined
						want.Flags["initial-cluster"], want.Optional = Any, []string{"initial-cluster-state"}
					}
					if diff := cmp.Diff(want, got); diff != "" {
						t.Errorf("%s (-kubeadm +Expected):\n%s", program, diff)
					}
				}
			})
		}
	}
}
