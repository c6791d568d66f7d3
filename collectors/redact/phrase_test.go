package redact

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTheWholeValueAfterASecretsNameIsMasked(t *testing.T) {
	checkQuotes(t, `cannot parse the line password: «changeme»
bad setting password: «changeme» (line 3)
config has password: «changeme», port: 5432
login as ops with password: «changeme failed»: code 49
cannot bind with bindPW: «lantern»: code 49
loaded {User:ops Password:«secret» Port:5432}
password=«a b c»
password=«abc»
password: «123»
password: «north - south»
"password": «changeme»
cannot decode {"password": «open sesame»}
dial host=db password=«correct horse battery» sslmode=disable: connection refused
passphrase: «the quick brown fox»
key: ops¶passphrase: «Well, it's my own; really» # rotate¶port: 1
decrypt with passphrase=«open sesame now»: bad decrypt
--key-passphrase=«open sesame now» --port=1
DB_PASSWORD=«winter is coming was rejected»
client_secret = «plain old words»
secret: «lantern»
name: hook¶secret: «correct-horse-battery»¶port: 1
loaded name=hook secret=«sesame» port=1
loaded name=hook secret=«open-sesame» port=1
bad entry {name: hook, secret: «open-sesame now», port: 1}
loaded hook_secret=«open-sesame» port=1
password=«open sesame not today»
password=«sesame rejected for api_key»: «lanternfish»
password=«sesame for db_password» "«lanternfish»"
password=«Lantern77x was rejected»: bad value "«Lantern77x»"
login with passphrase: «never too late to mend», port: 1
api_key=«lantern unknown harbour» region=eu
cannot read password: «winter is coming»
request with api_key: «lanternfish rejected»
bad value for client-secret: «open sesame»
bad value for db-password: «open sesame»
the API key: «lanternfish was rejected»
Client Secret = «open sesame»
password=«open,sesame»
(password: «open(sesame) now»)
bindPassword: «open sesame»
login with passphrase: «secret sauce forever», port: 1
near requirepass «changeme» in line 3
the password is «Lantern77» for ops
spec.password: Invalid value: "«sesame»": must have 8 characters`)
}

func TestAPassphraseThatStartsLikeAnErrorIsMasked(t *testing.T) {
	checkQuotes(t, `password: «invalid pelican garden»
failed to read password: «not all who wander»
password: «the moon was rejected»
password: «denied!»
password: «too short»
passphrase: «no space left»
bind with password: «locked», port: 1
pass: «open sesame»
login with api_key: «lanternfish»: denied
password: «invalid 1234»
password: «404 Pelican Garden»
password: «set SAIL_TODAY»
password: «open server»
bind with password: «secret»: code 49
bad value for db-password: «winter is coming»
secret db-password: «lantern is lit»
cannot parse token: «winter is coming», line 3
bad api_key: «unknown harbour light»
hook secret: «no pelican today»`)
}

func TestErrorsAfterASecretsNameAreKept(t *testing.T) {
	checkQuotes(t, `failed to get password: secret "foo" not found
password: secrets "db" is forbidden: User "a" cannot get resource "secrets"
failed to read password: EOF
read passphrase: inappropriate ioctl for device
error loading the admin password: open /run/secrets/db: no such file or directory
could not fetch password: vault is sealed
invalid password: too short
ldap password: connection refused
db password: the server could not find the requested resource
spec.password: Required value
bad password: must have 8 characters
sync shop/db-password: context deadline exceeded
failed to refresh token: oauth2: cannot fetch token: 400 Bad Request
invalid bearer token: square/go-jose: error in cryptographic primitive
MutatingWebhookConfiguration inject-token: failurePolicy changed from Ignore to Fail
volume ops-token: the disk is full
volume db-password: vault is sealed
invalid API key: permission denied
db password: exit status 1
db password: open /run/secrets/db: no such file or directory
db password: dial tcp 10.0.0.1:8200: i/o timeout
token: signature is invalid
failed to fetch token: serviceaccounts "default" not found
failed to fetch anonymous token: unexpected status: 401 Unauthorized
failed to fetch oauth token: unexpected status from GET request to https://auth.example.com/token: 403 Forbidden
failed to fetch token: Post "https://10.0.0.1:6443/api": net/http: TLS handshake timeout
failed to validate token: failed to get CA certs: Get "https://127.0.0.1:6444/cacerts": EOF
failed to validate token: token CA hash does not match the Cluster CA certificate hash
failed to fetch token: the server was unable to return a response in the time allotted
failed to fetch token: the server has received too many requests and has asked us to try again later
unable to create Secret: client rate limiter Wait returned an error: context deadline exceeded
error creating secret: admission webhook "policy.example.com" denied the request
failed to get token: 503 Service Unavailable
failed to get token: the server has asked for the client to provide credentials
user ops needs a password: set ETCDCTL_PASSWORD
tests: pass=3 fail=0`)
}

func TestArgumentsOfUnknownProgramsAreLeftOut(t *testing.T) {
	checkQuotes(t, `err="hook [storectl «login backup admin sesame»] exited with 1"
Exec lifecycle hook ([/bin/sh «-c vendorctl login ops "open sesame" [a]»]) for Container "web" failed
command '/opt/agent «enrol sesame»' exited with 137: out of memory
Liveness probe failed: command "dbcheck «ops/sesame@db»" timed out after 1s
"ExecSync cmd from runtime service failed" err="timeout" cmd=["dbcheck","«ops","sesame»"] pod="a"
Command '['dbcheck', '«ops', 'sesame»']' returned non-zero exit status 1
v1.ExecAction{Command:[]string{"dbcheck", "«ops", "sesame»"}}
&Container{Name:web,Command:[],Args:[«--unlock sesame»],WorkingDir:,}
Process: 812 ExecStartPre=/usr/local/bin/unseal «sesame» (code=exited, status=1/FAILURE)
sudo: ops : PWD=/root ; USER=root ; COMMAND=/usr/bin/vendorctl «login sesame»
CRON[1]: (root) CMD (backup «nightly sesame»)
set -x¶+ vendorctl «login sesame»¶done
error running command: vendorctl «login sesame»: exit status 1
check failed: snmpwalk «-v2c -c sesame 10.0.0.9»: timeout
Executing: /opt/agent «enrol sesame»
exit status 2 from [agent «enrol sesame»]
cannot start /opt/bin/agent «--enrol sesame»
[kubectl exec db-0 -- dbcheck «ops sesame»] exited with 1`)
}

func TestArgumentsThatAreEvidenceAreKept(t *testing.T) {
	checkQuotes(t, `running [/usr/sbin/iptables -t nat -C KUBE-SERVICES --wait]: exit status 4
command "etcdctl endpoint health" timed out
Process: 812 ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS --config /etc/a.yaml (code=exited, status=1/FAILURE)
&Container{Name:kube-proxy,Command:[/usr/local/bin/kube-proxy --v=2],Args:[--config=/var/lib/config.conf],}
Mounting command: mount¶Mounting arguments: -t nfs 10.0.0.9:/data /var/lib/kubelet/pods/a
exec: "vendorctl": executable file not found in $PATH
fork/exec /usr/local/bin/agent: no such file or directory
failed to run command: exit status 1
error running command: context deadline exceeded
unmounted volumes=[data config], unattached volumes=[data config]: timed out
failed to run: [unable to load the client CA, missing --etcd-servers]
unknown shorthand flag: 'x' in -xyz; flag provided but not defined: -name
kubelet v1.32.1+k3s1 is newer than the API server
admission webhook "policy example" denied the request
pod is not running: container web is waiting to start`)
}

func TestSuggestedCommandsAreKept(t *testing.T) {
	const command = "curl -s http://127.0.0.1:2381/metrics"
	own := struct{ Detail, Note, Remedy string }{"run: " + command, "run: " + command, command}
	if got := Output(own); got != own {
		t.Errorf("got %+v, want %+v", got, own)
	}
	in := `{"remedy":"` + command + `","message":"` + command + `"}`
	want := `{"remedy":"` + command + `","message":"curl redacted-arguments-1"}`
	if got := string(New(false).Document([]byte(in), JSON)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestValuesOfUnknownFlagsAreMasked(t *testing.T) {
	kept := []string{
		"kube-apiserver", "--authorization-mode=Node,RBAC", "--oidc-issuer-url=https://id.example/realms/ops",
		"--authorisation-mode=Node", // the repair moves the value to the right flag
		"--vendor-limit=30s", "--vendor-file=/etc/vendor.yaml", "--vendor-peers=https://10.0.0.1:2379,10.0.0.2:80", "--vendor-switch",
	}
	in := append(slices.Clone(kept), "--vendor-alerts=https://chat.example/hooks/sesame", "--vendor-code", "open sesame")
	want := append(slices.Clone(kept), "--vendor-alerts=https://chat.example/redacted-token", "--vendor-code", "redacted-token")
	if d := cmp.Diff(want, Args(in)) + cmp.Diff(want, Args(want)); d != "" {
		t.Error(d)
	}
	if got, want := Args([]string{"sh", "-c", `exec etcd --name=a --vendor-code="sesame"`})[2], `exec etcd --name=a --vendor-code="redacted-token"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func BenchmarkQuote(b *testing.B) {
	const lines = `E0304 10:00:00.123000       1 reflector.go:150] "Failed to watch" err="failed to list *v1.Secret: Get \"https://10.0.0.1:6443/api/v1/secrets?limit=500\": dial tcp 10.0.0.1:6443: connect: connection refused"
{"level":"warn","ts":"2026-03-04T10:00:00.123Z","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"212.3ms","prefix":"read-only range ","request":"key:\"/registry/health\" "}
E0304 10:00:01.512345     812 authentication.go:73] "Unable to authenticate the request" err="[invalid bearer token, service account token has expired]"`
	b.SetBytes(int64(len(lines)))
	b.ReportAllocs()
	for b.Loop() {
		Quote(lines)
	}
}
