package redact

import (
	"encoding/json"
	"strings"
	"testing"
)

// checkForms takes a form on each line, with § in place of the secret. At every depth of JSON,
// the secret and nothing else is to be replaced, once. A line without § is to stay as it is.
func checkForms(t *testing.T, forms string) {
	t.Helper()
	kinds := strings.NewReplacer("redacted-password", "§", "redacted-token", "§")
	for want := range strings.SplitSeq(forms, "\n") {
		for range 3 {
			in := strings.ReplaceAll(want, "§", "Invented4Test9Only")
			got := Text(in)
			if kinds.Replace(got) != want {
				t.Errorf("%s\n got %s\nwant %s", in, got, want)
				break
			}
			if again := Text(got); again != got {
				t.Errorf("%s is redacted again: %s", got, again)
			}
			b, _ := json.Marshal([]string{want, "next"})
			want = string(b)
		}
	}
}

func TestEscapedText(t *testing.T) {
	checkForms(t, `GET /login?next=%252Fa%253Fpassword%253D§%2526b%253D1 302
proxy=https%3A%2F%2Fci%3A§%40proxy.example.com%2F refused
u=https%253A%252F%252Fci%253A§%2540proxy
h=Authorization%3A%20Bearer%20§ sent
h=a%20Bearer%20§
client_secret%3d§%26scope%3da
q=%7B%22token%22%3A%20%22§%22%7D
user\u003da password\u003d§ port\u003d1
password\u003d\u0027§\u0027 and token\u003d§
password\u003d\"§\" port\u003d1
/api/v1/secrets?fieldSelector=metadata.name%3Ddefault-token%2Ctype%3Da&labelSelector=secretName%3Ddb-1
https://10.0.0.1:6443/apis/users/oidc%3Ajane%40example.com; registry%3A5000%2Fa%40sha256%3A4f9a
invalid%20bearer%20token%20has%20expired; password%3D%24%7BPW%7D
{"password%22:":12345,"token%3D%22§":1}
disk 95%, token%, 100%25 %4 \u00 %`)
}

func TestEscapedValueEndsAtTheAmpersand(t *testing.T) {
	const form = "next=login%3Fpassword%3D§%26user%3Da sent"
	for _, value := range []string{"invented%20test%20words", "%2FInvented4Test", "test%22Invented4Test"} {
		if got := Text(strings.ReplaceAll(form, "§", value)); got != strings.ReplaceAll(form, "§", "redacted-password") {
			t.Errorf("%s: got %s", value, got)
		}
	}
}

func TestProgramsInScripts(t *testing.T) {
	checkForms(t, `set -e\ncurl -u admin:§ https://a.example
if true; then\n\tetcdctl -u root:§ get a
cd /tmp;curl -u admin:§ a
true&&curl -u admin:§ a
echo x|curl -u admin:§ a
command:curl -u admin:§ a
ExecAction{curl -u admin:§ a
/usr/local/bin/etcdctl.sh -u root:§ get a
curl -o /usr/bin/docker -u admin:§ a
docker exec db mysql -u docker -p§
curl files.example/install/docker.sh -u admin:§
curl 'https://a.example/b?x=1&docker=1' -u admin:§
.\nerdctl login -u a -p § registry.example
curl -s|docker run -u 1000:1000 a`)
}

func TestCleanLinesDoNotAllocate(t *testing.T) {
	for _, s := range []string{
		`failed to list *v1.Secret: Get "https://10.0.0.1:6443/api/v1/pods?fieldSelector=spec.nodeName%3Dcp-1\u0026limit=500"`,
		"kubectl logs -p a; crictl ps -a; kubectl get -w pods; journalctl -u kubelet",
	} {
		if n := testing.AllocsPerRun(10, func() { Text(s) }); n > 0 {
			t.Errorf("%s: got %v allocations, want 0", s, n)
		}
	}
}

func TestPasswordsInCommands(t *testing.T) {
	checkForms(t, `curl -sSu ci:§ https://example.com
curl -uci:§ https://example.com
/usr/bin/curl -H 'Accept: a; q=1' 'https://h/?a=1&b=2' -fu 'ci:§'
cmd=curl https://h/docker -u ci:§
docker run tools sshpass -p § ssh -p 22 h
kubectl get pods; curl -u ci:§ h
redis-cli -h cache -a § ping
kubectl exec cache-0 -- redis-cli -a § ping
["redis-cli","-a","§","ping"]
ldapsearch -D cn=admin -xw § -b dc=a
sqlcmd -U sa -P "§" -Q a
ipmitool -U admin -P § chassis status
smbclient //files/a -U admin%§ -c ls
htpasswd -b users admin § failed
htpasswd -bc -B -C 10 users admin §
htpasswd -nbB admin § failed
htpasswd -bnBC 10 "" §
echo § | docker login -u ci --password-stdin r.example.com
echo -n "§"|helm registry login r --password-stdin
vault login § failed
vault login -no-print §
CREATE USER a IDENTIFIED BY '§';
ALTER USER a IDENTIFIED WITH caching_sha2_password BY "§"`)
}

func TestHarmlessCommandsAreKept(t *testing.T) {
	checkForms(t, `kubectl logs -p etcd-cp-1; kubectl logs mongo -p -c db1; kubectl logs redis-cli -p a1
crictl ps -a --name etcd; crictl ps --name redis-cli -a a1; redis-cli ping && ls -a etc1
kubectl get -w pods; kubectl get pod ldapsearch -w a1
journalctl -u kubelet; curl -s h | journalctl -u getty@tty1; curl -s h; docker run -u 1000:1000 a
kubectl patch node a -p '{"spec":{"unschedulable":false}}'
ssh user@host; ssh -p 2222 user@host; git clone git@github.com:a/b
curl -sSu ci h; curl -u ci:$PW h; curl -o menu a:b; smbclient -U admin; ipmitool -p 623; redis-cli -a "$PW"
Warning: redis-cli with -a is not safe; ldapsearch -W -b dc=a
htpasswd -c users admin 2>/dev/null; htpasswd -b users admin $PW
echo $pw | docker login --password-stdin; echo a1b2c3 | tee f; cat f1 | docker login --password-stdin
vault login failed; vault login -method=oidc role=dev1; vault login https://vault1:8200
the container identified by "etcd-1"; IDENTIFIED BY RANDOM PASSWORD`)
}

func TestNamesOfSecrets(t *testing.T) {
	checkForms(t, `openssl pkcs12 -passin pass:§ -passout pass:§
keytool -list -storepass § -keypass §
aws configure set aws_secret_access_key §
requirepass §
masterauth §
REDISCLI_AUTH=§ /usr/bin/redis-cli ping
<property name="password" value="§"/>
&lt;password&gt;§&lt;/password&gt;
<add key="ApiKey" value="§"/>
git clone https://§@github.com/a/b
pkcs11:object=sa;id=%01?pin-value=§&module-name=softhsm2
openssl rsa -passin env:PW1 -passout file:/run/pw; keytool -storepass:env PW1; pkcs11:object=sa?pin-source=/run/pin
requirepass is not set; aws_secret_access_key not found; ETCD_CLIENT_CERT_AUTH=true
app_db_password 1.2345678e+09
app_refresh_token 1.2345678901234567e+09
<property name="user" value="admin1"/> key="token" value="gpu-1"
["name='token' value=",    "a"]
https://deploy-bot@github.com/a/b ssh://DeployUser2024@host`)
}

func TestCommandsThatSetUpAnAccount(t *testing.T) {
	checkForms(t, `etcdctl user add reader:§
/usr/bin/etcdctl --endpoints=https://10.0.0.1:2379 user add --interactive=false reader:§ failed
["etcdctl","user","add","reader:§"]
etcdctl user add 'reader:§'
etcdctl --user root:§ user add reader:§
rabbitmqctl -n rabbit add_user shop §
rabbitmqctl change_password "shop" "§"
echo "deploy:§" | sudo chpasswd
etcdctl user add reader: permission denied
etcdctl user add reader:$PASSWORD
rabbitmqctl add_user shop failed`)
}

func TestANameAndAValueInTwoFlags(t *testing.T) {
	checkForms(t, `iscsiadm -m discoverydb -n discovery.sendtargets.auth.password -v § -o update
iscsiadm --name=node.session.auth.password_in --value=§
["iscsiadm","-n","node.session.auth.password","-v","§"]
az keyvault secret set --name db-password --value §
iscsiadm -n node.session.auth.authmethod -v CHAP
docker run --name reset-password -v data:/data`)
}

func TestPasswordsAmongTheFieldsOfAnAddress(t *testing.T) {
	checkForms(t, `bgp_peers=10.0.0.1:64512:§:true,10.0.0.2:64512::false,[fd00:100:2::1]:64512:§:false
--bgppeers 10.0.0.1:64512:§,router.example:64513:§
{"name":"bgp_peers","value":"10.0.0.1:64512:§"}
      value: 10.0.0.1:64512:§:false
db.example:5432:shop:reader:§
bgp_peers=10.0.0.1:64512 at 10:00:02, dial 10.0.0.1:179: refused
-p 127.0.0.1:8080:80 main.go:12:5`)
	checkForms(t, "a.example:"+strings.Repeat("1", maxUserinfo)+":a")
}
