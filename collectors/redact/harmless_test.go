package redact

import (
	"encoding/json"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/secrettest"
)

func TestTextThatIsNotKnownToBeHarmlessIsMasked(t *testing.T) {
	checkQuotes(t, `cannot connect to jdbc:oracle:thin:reports/«Maple_Fern2031»@//db.example.com:1521/sales: ORA-01017
mount -t cifs -o user=«backup%Walnut#Grove41»,vers=3.0 //nas/share /mnt
sink rejected header Splunk «<uuid>»: 403 Invalid token
login failed for credentials {ops «Pier40718!z»}: ServerFaultCode
cannot decode [«108 97 110 116 101 114 110»]
cannot decode []byte{«0x6c, 0x61, 0x6e, 0x74, 0x65, 0x72, 0x6e»}
env DB_PASSWORD: strconv.Atoi: parsing "«Amber-Creek-73»": invalid syntax
parsing "«Server-Room-73»": invalid syntax
line 7: cannot unmarshal !!str '«Gr8pump»' into config.BasicAuth
cannot unmarshal !!str 'app:«lantern»' into config.BasicAuth
cannot log in with ops:«Gr8pump» or with the type «Lantern7»
cannot log in with ops:«gr8pump» now
{"error":"cannot log in with ops:«gr8pump» now"}
invalid value 'app:«quixbar»:extra' for auth
invalid value "app/«quixbar»" for auth
cannot log in as ops/«gr8pump» now
Authenticating as ops/«gr8pump» failed
logging in as ops/«gr8pump» failed
login with app|«quixbar» failed
rejected user;«quixbar» now
sqlplus failed for app/«quixbar»
wombat/quokka: certificate signed by unknown authority
pod "wombat/quokka" cannot read its credentials
deployment/quokka and wombat/numbat are not ready
Failed to pull image "myapp:latst": not found
User "oidc:jdoe" cannot list resource "pods"
cannot sync {Name:quixbar Namespace:zorblat}
login failed: user=ops wachtwoord=«lantern» host=db1
login failed: user=ops wachtwoord=«master» host=db1
invalid proxy address "ops:«master»@proxy.example.com": parse error
Get "https://ping.example.com/«<uuid>»/fail": context deadline exceeded
Post "https://chat.example.com/webhook/«<uuid>»@«<uuid>»/send": EOF
the tool unlock «sesame» returned 1
cannot derive a key from "«correct horse battery staple»"
wrong verification code «483920» for ops
recovery failed for «4821-7730-1956»
login failed with «admin123», «p4ssword» and «hunter2»
mail to «jane.doe»@example.com bounced`)
}

func TestTheClustersNamesAreKept(t *testing.T) {
	checkQuotes(t, `pods "quokka-0" is forbidden: exceeded quota: wombat, requested: limits.cpu=2
Successfully assigned wombat/quokka-7d9c8b6f5d-x2kqz to numbat
0/3 nodes are available: 3 node(s) had untolerated taint {wombat: quokka}
Unable to attach or mount volumes: unmounted volumes=[quokka wombat], unattached volumes=[numbat]
secret "quokka" not found; couldn't find key numbat in Secret wombat/quokka
quokkas.wombat.example.com "numbat" already exists
failed calling webhook "quokka.wombat.io": Post "https://quokka.wombat.svc:443/validate?timeout=10s": EOF
x509: certificate is valid for quokka, wombat, not numbat
dial tcp: lookup quokka on [fd00:10:96::a]:53: no such host; dial tcp wombat:5432: i/o timeout
Failed to pull image "registry.example.com/wombat/quokka:1.2-numbat": not found
open /etc/kubernetes/Quokka/wombat.bak: no such file or directory
User "system:serviceaccount:wombat:quokka" cannot list resource "numbats"
User "jane.doe@example.com" cannot list resource "pods"
Jan 02 03:00:00 quokka wombatd[12]: node quokka is not ready
"Error syncing pod" pod="wombat/quokka" podUID="<uuid>"
unrecognized feature gate: InPlacePodVerticalScalling; unknown flag: --etcd-severs
invalid argument "Quokka" for "--authorization-mode" flag
flags: --enable-admission-plugins=NodeRestrictoin,Quokka --v=2
--initial-cluster=quokka1=https://10.0.0.1:2380,wombat=https://10.0.0.2:2380
cannot read the log of kube-apiserver-quokka (get leases.coordination.k8s.io wombat)
3 node(s) had untolerated taint {example.com/gpu: Quokka-L40S}
[ERROR Port-6443]: Port 6443 is in use`)
}

func TestOwnSentencesAreNotMasked(t *testing.T) {
	own := struct{ Summary, Detail, Note string }{
		"unknown flag --oidc-client-secret (a typo, or removed in this version)",
		"set --token-auth-file, or pass --token TOKEN to Quokka",
		"the password: see the Secret quokka, and run curl -u USER:PASSWORD",
	}
	if got := Output(own); got != own {
		t.Errorf("got %+v, want %+v", got, own)
	}
}

func TestOutputMasksUnmistakableCredentials(t *testing.T) {
	got := Output("image https://ops:lantern@registry.example.com/a has the annotation DB_PASSWORD=lantern")
	if strings.Contains(got, "lantern") {
		t.Error(got)
	}
}

func TestAURLKeepsOnlyTheKnownWordsOfItsPath(t *testing.T) {
	for in, want := range map[string]string{
		"https://admit.example.com:8443/v1/validate-pods":                      "https://admit.example.com:8443/v1/validate-pods",
		"https://admit.example.com/hooks/3f1c9a52-7be0-4d86-a1c4-90e2d5b7f368": "https://admit.example.com/hooks/redacted-text",
		"https://ops:lantern@admit.example.com/sesame":                         "https://ops:redacted-password@admit.example.com/redacted-text",
	} {
		if got := URL(in); got != want {
			t.Errorf("URL(%q) = %q, want %q", in, got, want)
		}
	}
}

// A model that had not seen the redactor wrote these messages.
func TestMessagesOfOtherPrograms(t *testing.T) {
	var set struct {
		Secrets, Errors []struct {
			Name, Message, Secret string
			Keep                  []string
		}
	}
	b, err := os.ReadFile("testdata/blind.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(b, &set); err != nil {
		t.Fatal(err)
	}
	for _, c := range set.Secrets {
		for _, text := range []string{c.Message, "err=" + strconv.Quote(c.Message)} {
			if got := Quote(text); strings.Contains(got, c.Secret) || secrettest.Leak(got, secrettest.Planted{Secret: c.Secret}) != "" {
				t.Errorf("%s leaks: %s", c.Name, got)
			}
		}
	}
	for _, c := range set.Errors {
		for _, part := range c.Keep {
			if got := Quote(c.Message); !strings.Contains(got, part) {
				t.Errorf("%s loses %q: %s", c.Name, part, got)
			}
		}
	}
}
