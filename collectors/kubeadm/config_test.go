package kubeadm

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/kubeadm/stored"
	"github.com/ktriage/ktriage/collectors/redact"
)

// secret starts every value that a capture must not hold.
const secret = "hunter2"

func configMap(key, document string) string {
	b, _ := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "ConfigMap",
		"metadata":   map[string]any{"annotations": map[string]string{"kubectl.kubernetes.io/last-applied-configuration": secret}},
		"data":       map[string]string{key: document, "notes": secret},
		"binaryData": map[string]string{"more": secret},
	})
	return string(b)
}

// collected returns the two facts from the replies, and from a capture of them. It fails if the capture holds a secret.
func collected(t *testing.T, by *redact.Redactor, clusterReply, kubeletReply string) (live, replayed *collectors.Snapshot) {
	t.Helper()
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	script := capture.NewScript(at, 0, &txtar.Archive{Files: []txtar.File{
		{Name: "get " + stored.ClusterURL, Data: []byte(clusterReply)},
		{Name: "get " + stored.KubeletURL, Data: []byte(kubeletReply)},
	}})
	var file bytes.Buffer
	recorder := capture.NewRecorder(&file).Redacting(by)
	live = collectors.Collect(t.Context(), script, at, 0, collectors.Options{Recorder: recorder}, Stored, StoredKubelet).Snapshot
	must(t, recorder.Close(capture.Meta{}))

	unpacked, err := gzip.NewReader(bytes.NewReader(file.Bytes()))
	must(t, err)
	text, err := io.ReadAll(unpacked)
	must(t, err)
	if i := bytes.Index(text, []byte(secret)); i >= 0 {
		t.Errorf("the capture holds a secret: %q", text[max(0, i-80):i+len(secret)])
	}
	recording, err := capture.Open(&file)
	must(t, err)
	return live, collectors.Collect(t.Context(), recording, at, 0, collectors.Options{}, Stored, StoredKubelet).Snapshot
}

func TestCapturesKeepTheSettingsAndNoSecret(t *testing.T) {
	const kubeletConfiguration = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}}
authorization: {mode: Webhook}
clusterDNS: [10.96.0.10]
maxOpenFiles: 1000000
staticPodURL: https://pods.example/hunter2
staticPodURLHeader: {X-Key: [hunter2]}`
	wantKubelet := map[string]string{"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
		"authentication.x509.clientCAFile": "/etc/kubernetes/pki/ca.crt", "authorization.mode": "Webhook",
		"clusterDNS": "[10.96.0.10]", "maxOpenFiles": "1000000"}
	const external = `
etcd: {external: {endpoints: ["https://root:hunter2x9@etcd.example:2379"], certFile: /etc/etcd/tls.crt, keyFile: /etc/etcd/tls.key}}`
	wantFlags := map[string]string{"oidc-client-secret": Any, "etcd-servers": Any, "token-auth-file": "/etc/tokens", "etcd-keyfile": "/etc/etcd/tls.key"}
	for api, configuration := range map[string]string{
		"v1beta3": `apiServer: {extraArgs: {oidc-client-secret: hunter2x9, token-auth-file: /etc/tokens}} # hunter2`,
		"v1beta4": `apiServer:
  extraArgs: [{name: oidc-client-secret, value: hunter2x9}, {name: token-auth-file, value: /etc/tokens}]
  extraEnvs: [{name: ANYTHING, value: hunter2}]`,
	} {
		for _, by := range []*redact.Redactor{nil, redact.New(false)} {
			live, replayed := collected(t, by, configMap(stored.ClusterKey, clusterConfiguration(api, configuration+external)),
				configMap(stored.KubeletKey, kubeletConfiguration))
			for source, s := range map[string]*collectors.Snapshot{"live": live, "replayed": replayed} {
				cfg, gap := Stored.One(s)
				if gap != nil || !cfg.Known {
					t.Fatalf("%s, %s: got Known %t, gap %v", api, source, cfg.Known, gap)
				}
				p, _ := Expected(apiServer, 34, cfg, Node{})
				for name, want := range wantFlags {
					if got := p.Flags[name]; got != want {
						t.Errorf("%s, %s: got --%s=%q, want %q", api, source, name, got, want)
					}
				}
				got, _ := StoredKubelet.One(s)
				if diff := cmp.Diff(wantKubelet, got); diff != "" {
					t.Errorf("%s kubelet settings (-want +got):\n%s", source, diff)
				}
			}
		}
	}
}

func TestAnUnreadableConfigMapIsAGap(t *testing.T) {
	both := func(document string) [2]string {
		return [2]string{configMap(stored.ClusterKey, document), configMap(stored.KubeletKey, document)}
	}
	same := func(reply string) [2]string { return [2]string{reply, reply} }
	for name, c := range map[string]struct {
		replies [2]string
		want    collectors.Reason
	}{
		"missing":      {same("gap: absent: not found"), collectors.Absent},
		"forbidden":    {same("gap: forbidden: no"), collectors.Forbidden},
		"server error": {same("status: 500\n{}"), collectors.ServerError},
		"not JSON":     {same(secret), collectors.Malformed},
		"no document":  {both(""), collectors.Malformed},
		"not YAML":     {both("a: [" + secret), collectors.Malformed},
		"later API":    {both(clusterConfiguration("v2", "")), collectors.Malformed},
		"bad args":     {both(clusterConfiguration("v1beta4", "apiServer: {extraArgs: 3}")), collectors.Malformed},
	} {
		live, replayed := collected(t, nil, c.replies[0], c.replies[1])
		for _, s := range []*collectors.Snapshot{live, replayed} {
			cfg, clusterGap := Stored.One(s)
			_, kubeletGap := StoredKubelet.One(s)
			for _, gap := range []*collectors.Gap{clusterGap, kubeletGap} {
				if cfg.Known || gap == nil || gap.Reason != c.want || strings.Contains(gap.Error(), secret) {
					t.Errorf("%s: got Known %t and gap %v, want %s", name, cfg.Known, gap, c.want)
				}
			}
		}
	}
}
