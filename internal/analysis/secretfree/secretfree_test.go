package secretfree

import (
	"path"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestStockFilesMayBeCopied(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/stock.txtar")
	if err != nil || len(archive.Files) == 0 {
		t.Fatalf("no files: %v", err)
	}
	for _, f := range archive.Files {
		if !File(host.FileType(path.Dir(f.Name)), string(f.Data)) {
			t.Errorf("%s stays on its node", f.Name)
		}
	}
}

func TestOneUnknownPartKeepsAFileOnItsNode(t *testing.T) {
	const container = "kind: Pod\nspec:\n  containers:\n  - "
	for _, tt := range []struct {
		fileType             host.FileType
		text, known, unknown string // the last two replace §
	}{
		{host.ManifestFile, container + "env: [{name: §, value: team=tulip}]", "GODEBUG", "OTEL_EXPORTER_OTLP_HEADERS"},
		{host.ManifestFile, container + "env: [{name: HTTPS_PROXY, value: '§proxy'}]", "", "tulip@"},
		{host.ManifestFile, container + "command: [etcd, --§=tulip]", "name", "licence"},
		{host.ManifestFile, container + "command: [etcd, --name§, tulip]", "", "=a"},
		{host.ManifestFile, container + "command: [§]", "etcd", "sh, -c, login tulip"},
		{host.ManifestFile, container + "args: ['--etcd-servers=https://a.example§']", ":8443", "/tulip"},
		{host.ManifestFile, container + "args: ['--oidc-issuer-url=https://a.example§']", "/", "?tulip"},
		{host.ManifestFile, container + "args: ['--etcd-servers=https://a,https://§b']", "", "tulip@"},
		{host.ManifestFile, container + "name: §", "etcd", "q8Zr3LmX0vTb7KwN5yHd"},
		{host.ManifestFile, container + "livenessProbe: {httpGet: {path: '/health?§'}}", "serializable=false", "k=tulip"},
		{host.ManifestFile, "metadata: {annotations: {§}}", "", "note: tulip"},
		{host.ManifestFile, "metadata: {§: tulip}\nmetadata: {}", "name", "note"},
		{host.ManifestFile, "kind: Pod\n---\n§", "", "tulip"},
		{host.ManifestFile, "kind: Pod # §", "from kubeadm", "it is tulip"},
		{host.KubeletFile, "§: {name: true}", "featureGates", "staticPodURLHeader"},
		{host.KubeletFile, "§: 491732", "maxOpenFiles", "code"},
		{host.ComponentFile, "§", "rules: [{level: None}]", "clusters: [{cluster: {server: 'https://a.example'}}]"},
		{host.NetworkFile, "{\n\t\"§\": \"tulip\"\n}", "name", "tenant"},
		{host.RuntimeFile, "[mirrors.'docker.io']\nendpoint = ['https://a.example§']", "", "/tulip"},
		{host.RuntimeFile, "[registry.§]\nstate = 'tulip'", "other", "headers"},
		{host.UnitFile, "[Service]\nEnvironment=GOGC=50 \\\n \"§=tulip\"\nEnvironment=", "TZ", "TENANT"},
		{host.UnitFile, "KUBELET_EXTRA_ARGS='--v=2 --§=a:tulip'", "provider-id", "manifest-url-header"},
		{host.UnitFile, "[Service]\n§", "Nice=5", "ExecStartPre=/bin/login tulip"},
		{host.UnitFile, "[Service]\n§", "", "; tulip"},
	} {
		for part, want := range map[string]bool{tt.known: true, tt.unknown: false} {
			text := strings.Replace(tt.text, "§", part, 1)
			if got := File(tt.fileType, text); got != want {
				t.Errorf("got %t, want %t for\n%s", got, want, text)
			}
		}
	}
}

func TestDiffMask(t *testing.T) {
	const output = `@@ -1,9 +1,9 @@
       value: §
     - name: GOGC
-      value: "5"
+      value: "100"
     - value: §
         §
       name: OTEL_EXPORTER_OTLP_HEADERS
+    server: https://audit.example/§
+    server: https://10.0.0.1:6443
     command:
+    - --etcd-servers=https://login.example/§ # §
+    - --licence=§
+    - --licence
+    - §
+    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379
+    - --request-timeout
+    - 1m0s
 staticPodURL: https://pods.example?§
 staticPodURLHeader:
   name: §
   X-Team:
   - §
 clusterDNS:
-- 10.96.0.11
+- 10.96.0.10
 featureGates:
+  NodeSwap: true
+tenant: §
+defaults: {enforce: restricted}
 [plugins."io.containerd.grpc.v1.cri"]
+  tenant = §
+  sandbox_image = "registry.k8s.io/pause:3.10"
 [plugins.registry.headers]
+  state = §
 [plugins.other]
+  "tenant": §
+ExecStartPre=§
+ExecStart=/usr/bin/kubelet $KUBELET_EXTRA_ARGS --licence § --node-ip 10.0.0.1
+KUBELET_EXTRA_ARGS=--v=2 --manifest-url-header=§
+subject: CN=system:node:cp-1,O=system:nodes
-Environment=GOGC=5 TENANT=§
-TENANT=§
+KUBELET_EXTRA_ARGS="--v=2 --mistyped=1"
+MemoryMax=1G
restarts the kubelet
  waits for https://127.0.0.1:10250/healthz`
	var node, workstation DiffMask
	for line := range strings.SplitSeq(output, "\n") {
		got := node.Line(strings.ReplaceAll(line, "§", "tulip"))
		again := workstation.Line(got)
		if want := strings.ReplaceAll(line, "§", masked); got != want || again != want {
			t.Errorf("got %q and then %q, want %q", got, again, want)
		}
	}
}

func TestDiffMaskHidesAMapWithAnUnknownKey(t *testing.T) {
	for _, line := range []string{"+defaults: {enforce: restricted, tenant: tulip}", "+- {name: TENANT, value: tulip}", "+env: [{name: TENANT, value: tulip}]", "+- [tulip]"} {
		var mask DiffMask
		mask.Line("@@ -0,0 +1 @@")
		if got := mask.Line(line); strings.Contains(got, "tulip") {
			t.Errorf("got %q", got)
		}
	}
}

func TestDiffMaskShowsStockFiles(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/stock.txtar")
	if err != nil || len(archive.Files) == 0 {
		t.Fatalf("no files: %v", err)
	}
	for _, f := range archive.Files {
		var mask DiffMask
		mask.Line("@@ -0,0 +1 @@")
		for line := range strings.SplitSeq(string(f.Data), "\n") {
			if got := mask.Line("+" + line); got != "+"+line {
				t.Errorf("%s: got %q for %q", f.Name, got, line)
			}
		}
	}
}

func TestThePathOfAnIssuersURLIsNoSecret(t *testing.T) {
	const url = "https://id.example.com:8443/realms/staff"
	if !Flag("--oidc-issuer-url", url) {
		t.Error("the issuer is concealed")
	}
	if Flag("--etcd-servers", url) || Flag("--oidc-issuer-url", "https://ops:lantern@id.example.com/realms") {
		t.Error("another URL with a path, or one with a password, counts as free of secrets")
	}
}
