package graph

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestProbesOfAPodThatDoesNotRun(t *testing.T) {
	const prefix = "livenessProbe in etcd.yaml "
	for _, tt := range []struct{ name, get, rest, want string }{
		{"as kubeadm writes it", "port: 2381, path: /livez", "", ""},
		{"an older path", "port: 2381, path: '/health?serializable=true'", "", ""},
		{"another program's path", "port: 2381, path: /healthz", "", prefix + "requests /healthz, which etcd does not serve"},
		{"TLS to a plain listener", "port: 2381, path: /livez, scheme: HTTPS", "", prefix + "has the scheme HTTPS, but etcd serves HTTP on 127.0.0.1:2381"},
		{"and the reverse", "port: 2379, path: /livez", "", prefix + "has the scheme HTTP, but etcd serves HTTPS on 127.0.0.1:2379"},
		{"another port", "port: 8080, path: /livez", "", prefix + "goes to 127.0.0.1:8080, where etcd does not listen; etcd has --listen-metrics-urls=http://127.0.0.1:2381"},
		{"which a sidecar may answer", "port: 8080, path: /ok", "  - {name: health, image: health}", ""},
		{"or a variable may add", "port: 8080, path: /livez", "    env: [{name: ETCD_LISTEN_CLIENT_HTTP_URLS, value: x}]", ""},
	} {
		m := host.ParseManifest("etcd.yaml", []byte(`
apiVersion: v1
kind: Pod
metadata: {name: etcd}
spec:
  containers:
  - name: etcd
    image: etcd
    command: [etcd, "--listen-client-urls=https://127.0.0.1:2379", "--listen-metrics-urls=http://127.0.0.1:2381"]
    livenessProbe: {httpGet: {host: 127.0.0.1, `+tt.get+"}}\n"+tt.rest))
		got := m.Broken
		for _, e := range Of(host.Node{Manifests: []host.Manifest{m}}, host.Files{}, time.Time{}).Probes() {
			got += strings.Join(append([]string{e.Detail}, e.Reasons...), "; ")
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
