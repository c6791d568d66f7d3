package host

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPodFieldsHoldNoCredentials(t *testing.T) {
	got := ParseManifest("etcd.yaml", []byte(`
apiVersion: v1
kind: Pod
metadata: {name: etcd}
spec:
  hostNetwork: false
  securityContext: {runAsUser: 1000000}
  containers:
  - {name: backup, image: backup, workingDir: /other}
  - name: etcd
    image: etcd
    command: [etcd]
    env: [{name: GOMAXPROCS, value: "1"}, {name: LOGIN, value: hunter2}, {name: https_proxy, value: "me:hunter@2@proxy:3128"}]
    livenessProbe: {httpGet: {port: 2381, httpHeaders: [{name: Authorization, value: hunter2}]}, timeoutSeconds: 1}
    startupProbe: {exec: {command: [etcdctl, hunter2]}}
`)).Fields
	want := map[string]string{
		"spec.hostNetwork": "false", "spec.securityContext.runAsUser": "1000000", "sidecars": "backup", "env.https_proxy": "proxy:3128",
		"env.GOMAXPROCS": "1", "env.LOGIN": "a value", "livenessProbe.scheme": "HTTP", "livenessProbe.timeoutSeconds": "1",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
