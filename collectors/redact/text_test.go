package redact

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/dev/secrettest"
)

func TestEveryFormAtEveryDepthOfEscaping(t *testing.T) {
	for seed := range uint64(10) {
		for _, p := range secrettest.All(rand.New(rand.NewPCG(seed, 0))) {
			text := "start failed with " + p.Text + " (connection refused)"
			for depth := range 4 {
				for name, got := range map[string]string{"Text": Text(text), "Redactor": New(false).String(text)} {
					if secrettest.Leak(got, p) != "" || !strings.Contains(got, "start failed with") || !strings.Contains(got, "(connection refused)") {
						t.Fatalf("%s of %s, depth %d:\n  in %s\n got %s", name, p.Form, depth, text, got)
					}
					if depth > 0 && !json.Valid([]byte(got)) {
						t.Fatalf("%s of %s is not JSON: %s", name, text, got)
					}
					if again := Text(got); again != got {
						t.Fatalf("%s is redacted again: %s", got, again)
					}
				}
				b, _ := json.Marshal(map[string]string{"msg": text, "next": "field"})
				text = string(b)
			}
		}
	}
}

func TestOnlyTheSecretIsReplaced(t *testing.T) {
	for in, want := range map[string]string{
		"postgres://k3s:PASSWORD@db:5432/k3s : dial tcp":     "postgres://k3s:redacted-password@db:5432/k3s : dial tcp",
		"smtp://a@example.com:changeme@mail:25":              "smtp://a@example.com:redacted-password@mail:25",
		"https://4f9a4f9a4f9a4f9a4f9a4f9a:x-oauth-basic@g/a": "https://redacted-token@g/a",
		"https://4f9a4f9a4f9a4f9a4f9a4f9a:@g/a":              "https://redacted-token@g/a",
		"https://Zx4k-9QmT_v2LbR7yHs1@g/a":                   "https://redacted-token@g/a",
		"etcdctl --user root:changeme get":                   "etcdctl --user root:redacted-password get",
		"--password changeme --port 1":                       "--password redacted-password --port 1",
		"--password \\\n  changeme":                          "--password \\\n  redacted-password",
		"args:\n- --token\n- changeme\n- --v=2":              "args:\n- --token\n- redacted-token\n- --v=2",
		"db:\n  password: changeme\n  port: 1":               "db:\n  password: redacted-password\n  port: 1",
		`password="a \"b\" c" user="d"`:                      `password="redacted-password" user="d"`,
		"\x1b[31mpassword\x1b[0m=changeme a=b":               "\x1b[31mpassword\x1b[0m=redacted-password a=b",
		"next=%2Fa%3Fuser%3Db%26password%3Dchangeme%26c%3D1": "next=%2Fa%3Fuser%3Db%26password%3Dredacted-password%26c%3D1",
		"q=%7B%22password%22%3A%22changeme%22%7D":            "q=%7B%22password%22%3A%22redacted-password%22%7D",
		"Authorization: Basic YTpiYw==":                      "Authorization: Basic redacted-token",
	} {
		if got := Text(in); got != want {
			t.Errorf("%q\n got %q\nwant %q", in, got, want)
		}
	}
}

func TestDiagnosticTextIsKept(t *testing.T) {
	digest := strings.Repeat("4f9a", 16)
	for s := range strings.Lines(`--key-file=/x.key --kubelet-client-key=/etc/kubernetes/pki/a.key --client-key=admin.key ETCDCTL_KEY=/etc/Etcd/k
--token-auth-file=/etc/tokens.csv --enable-bootstrap-token-auth=true --use-service-account-credentials=true
--initial-cluster-token=etcd-cluster-1 ETCD_INITIAL_CLUSTER_TOKEN=k8s-etcd --auth-token=simple --auth-token=jwt,pub-key=/a,ttl=5m
invalid bearer token, service account token has expired; Bearer authentication failed; token is expired by 2h3m
failed to fetch token: Post "https://10.0.0.1:6443/api/v1/namespaces/a/serviceaccounts/b/token": dial tcp 10.0.0.1:6443: i/o timeout
failed to fetch token: serviceaccounts "coredns" not found; could not get token: NoCredentialProviders: no valid providers
failed to get token: 401 Unauthorized; token: x509: certificate has expired; error getting credentials: exec: exit status 255
secret "bootstrap-token-abcdef" not found; secrets "sh.helm.release.v1.a.v2" is forbidden; secret="shop/db-2" --tls-secret=webhook-tls-1
MountVolume.SetUp failed for volume "default-token" : failed to sync secret cache; secret "db-password": not found
couldn't find key DB_PASSWORD in Secret shop/db; open /etc/passwd: permission denied; PWD=/root
password authentication failed for user "k3s"; Access denied for user 'k3s'@'10.0.0.1' (using password: YES)
{"automountServiceAccountToken":false,"token":12345678,"secretName":"db","example.com/token":"1000","key":"token","value":"gpu-1"}
AutomountServiceAccountToken:(*bool)(nil), NodeName:"a"; kubeadm init --print-token | tee out
{"a":"\u003ctoken\u003e","b":["\u003c/token\u003e"]}
{"message":"unknown flag: --token","reason":"password=","count":1}
&EnvVar{Name:DB_PASSWORD,Value:,ValueFrom:&EnvVarSource{SecretKeyRef:&SecretKeySelector{Key:password,},},}
could not find a JWS signature in the cluster-info ConfigMap for token ID "abcdef"; system:bootstrap:abcdef
member 8e9e05c52164694d; cluster ID mismatch; hash 3735928559; key:"/registry/secrets/a/b1"; worker.17f3c2b1a9e0d4c5
--discovery-token-ca-cert-hash sha256:` + digest + ` registry:5000/etcd:3.5@sha256:` + digest + ` docker://registry:5000/a@sha256:` + digest + `
https://10.0.0.1:6443/apis/users/jane@example.com; https://[fd00::1]:6443/a@b; git@example.com:a/b.git; oidc:jane@example.com
pod+https://controlplane0123456789a@kube-system/etcd-a:2381/metrics; arn:aws:secretsmanager:eu-west-1:1:secret:Db-a1B2c3
kubectl --user system:admin get pods; kubectl create rolebinding a --user=system:kube-scheduler; docker run -u 1000:1000 a
curl -H "Authorization: Bearer $TOKEN"; --token=$(cat f) --password <password> --token TOKEN; etcdctl --user root:$PW
set ETCDCTL_PASSWORD or --etcd-password; the --token flag is required; --token or --token-file; PASS: Throughput is 150 writes/s
mysql -p k3s; mysql -uroot -p -h db; mysql --port 3306 && docker run -p 8080:80 a; sshpass -f f ssh -p 2222 a; docker login r; mkdir -p a1/b2; kubectl logs mysql -p a
login failed: kubectl patch a -p {}; <password></password> <token>${TOKEN}</token> <secretName>db-credentials</secretName>
failed authorization: webhook denied the request; Authorization: Unauthorized; authorization.k8s.io/v1; "bypass=allowed"`) {
		for _, s := range []string{s, strconv.Quote(s)} {
			if got := Text(s); got != s {
				t.Errorf("\n got %s\nwant %s", got, s)
			}
		}
	}
}

func TestArgs(t *testing.T) {
	in := []string{"etcd", "--token", "a b", "--password=c d", "--forward-token", "--key-file=/k", "--url=mysql://u:e@h"}
	want := []string{"etcd", "--token", "redacted-token", "--password=redacted-password", "--forward-token", "--key-file=/k", "--url=mysql://u:redacted-password@h"}
	before := slices.Clone(in)
	if d := cmp.Diff(want, Args(in)) + cmp.Diff(before, in); d != "" {
		t.Error(d)
	}
}

func TestValueCopiesWhatItChanges(t *testing.T) {
	type status struct{ Name, Message string }
	type node struct {
		status
		Next  *node
		List  []status
		ByKey map[string]any
	}
	build := func(name, message string) *node {
		s := status{name, message}
		return &node{s, &node{status: s}, []status{{}, s}, map[string]any{name: []string{name}}}
	}
	const secret, clean = "password=changeme", "password=redacted-password"
	in := build(secret, secret)
	for _, c := range []struct{ got, want *node }{
		{Value(in), build(clean, clean)}, {Messages(in), build(secret, clean)}, {in, build(secret, secret)},
	} {
		if d := cmp.Diff(c.want, c.got, cmp.AllowUnexported(node{})); d != "" {
			t.Error(d)
		}
	}
	if harmless := build("a", "b"); Value(harmless) != harmless {
		t.Error("a value without secrets was copied")
	}
}

func BenchmarkText(b *testing.B) {
	const line = `E0304 10:00:00.123000       1 reflector.go:150] "Failed to watch" err="failed to list *v1.Secret: Get \"https://10.0.0.1:6443/api/v1/secrets?limit=500\": dial tcp 10.0.0.1:6443: connect: connection refused"`
	b.SetBytes(int64(len(line)))
	b.ReportAllocs()
	for b.Loop() {
		Text(line)
	}
}
