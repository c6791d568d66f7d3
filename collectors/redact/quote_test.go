package redact

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

const (
	hexDigits = "0123456789abcdef"
	base36    = hexDigits + "ghijklmnopqrstuvwxyz"
	base62    = base36 + "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
)

func generate(r *rand.Rand, alphabet string, n int) string {
	b := make([]byte, n)
	for i := range b {
		b[i] = alphabet[r.IntN(len(alphabet))]
	}
	return string(b)
}

// checkQuotes takes a text on each line, with its secrets between « and », and ¶ for a newline. Exactly
// those are to be replaced, at every depth of JSON. <hex32> and the like stand for random strings.
func checkQuotes(t *testing.T, texts string) {
	t.Helper()
	r := rand.New(rand.NewPCG(1, 1))
	texts = strings.NewReplacer("<hex32>", generate(r, hexDigits, 32), "<hex64>", generate(r, hexDigits, 64), "<lower>", generate(r, base36, 26),
		"<mixed>", generate(r, base62, 24), "<uuid>", "3f1c9a52-7be0-4d86-a1c4-90e2d5b7f368").Replace(texts)
	for text := range strings.SplitSeq(texts, "\n") {
		text = strings.ReplaceAll(text, "¶", "\n")
		for range 3 {
			parts := strings.Split(strings.ReplaceAll(text, "»", "«"), "«")
			got := Quote(strings.Join(parts, ""))
			for i := 1; i < len(parts); i += 2 {
				parts[i] = "§"
			}
			if anyStandIn().ReplaceAllString(got, "§") != strings.Join(parts, "") || Quote(got) != got {
				t.Errorf("\n  got %s\nagain %s\n want %s", got, Quote(got), text)
				break
			}
			b, _ := json.Marshal([]string{text, "next"})
			text = string(b)
		}
	}
}

func TestRandomStringsAreMasked(t *testing.T) {
	checkQuotes(t, `join with -x «<mixed>» failed
adduser ops:«<mixed>»
the key is:¶«<hex64>»
container failed: unlock --key «<hex64>»
Post "https://chat.example.com/hooks/«<lower>»": EOF
Post "https://chat.example.com/hooks/«<hex32>»/send": EOF
Post "https://chat.example.com/hooks/«<mixed>»/send?to=ops": EOF
GET /notify/«<mixed>» 500
«vendor_<hex32>» was refused
cannot decode «q7Zx/Kp2+vB9wTj4/Hn8Rm3c+Yf6Ld==» here
login with «k7#Qx!9vZp2$» failed
secret_id=«<uuid>»; API key «<uuid>»
map[string][]string{"X-Shop-Token":[]string{"«<uuid>»"}}
{"Authorization"=>"Vendor «<uuid>»"}
no client with ID '«x7Q~<mixed>»'
unlock '«Bl4ckB1rd7x9*»'
«node-token-<mixed>»
auth_pass «vrrp4lab»
Uid=ops;Pwd={«open;Server=1}}2»};Encrypt=yes
Uid=ops;Pwd={password};Encrypt=yes
token=«Change4me»: "«Change4me»" is too short`)
}

func TestSecretDataIsMasked(t *testing.T) {
	checkQuotes(t, `patch {"data":{"pin":"«MTIzNA==»","old":null,"user":"«cm9vdA==»"},"type":"Opaque"} failed
{"stringData": {"greeting": "«open sesame»"}}
Object: map[data:map[a:«YQ==» b:«Yg==»] kind:Secret]
Secret{Data:map[string][]byte{pin: [«49 50»],},Type:Opaque}
v1.Secret{Data:map[string][]uint8{"pin":[]uint8{«0x31, 0x32»}}}
kind: Secret¶stringData:¶  a: «open sesame»¶  b: |¶    «second line»¶type: Opaque
kubectl create secret generic a --from-literal=b=«sesame» --from-literal 'c=«open sesame»' -n shop
kubectl create configmap a --from-literal=mode=ipvs
{"kind":"ConfigMap","data":{"mode":"ipvs"}}
secret {"metadata":{"name":"db"}}: failed to read data: EOF`)
}

func TestIdentifiersAreKept(t *testing.T) {
	checkQuotes(t, `web-7d9c8b6f5d-x2kqz on gke-prod-pool-1-9f8e7d6c-zx4w, aks-pool1-31415926-vmss00000A and i-0f1e2d3c4b5a69788
"etcd-a_kube-system(<hex32>)"
podUID="<hex32>" key="«<uuid>»" kubernetes.io/secret/<uuid>-certs pvc-<uuid>
7c3f9e1a5b2d8046 lost 1b9d4f7a3c6e2058, 0x000000c0004f9e1a
StopPodSandbox for "<hex64>" failed
containerd://<hex64>
registry.example.com/a@sha256:<hex64> registry.example.com/a:<hex32>
Get "https://<hex32>.gr7.eu-west-1.eks.amazonaws.com/api/v1/namespaces/a/pods/<lower>"
open /var/lib/docker/overlay2/<hex64>/merged, /tmp/<mixed>/a
apiserver-<lower>_<uuid> csi-<hex64> ocid1.volume.oc1.phx.<lower>
secrets "<lower>" not found
approve node-csr-<mixed>
skipped 01HQ7ZXK2VB9WTJ4HN8RM3CYF6; lost 36001405f3c9a527be04d86a1c490e2d5
unknown kid "x7Q_<mixed>"; request ID: <mixed>
KUBE-SVC-X4QZ7KJW2VBN5HGF Standard_NC24ads_A100_v4 TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
x509.ParsePKCS8PrivateKey CSIMigrationvSphere (*http2ClientConn).RoundTrip Convert_v1beta1_CSIDriver_To_v1 AmazonEKSVPCCNIRole
?fieldSelector=spec.nodeName%3Dcp-1%2Cstatus.phase%21%3DFailed 20260102T030405Z 2562047h47m16.854775807s`)
}

// A random string can happen to read like words.
func TestFewRandomStringsAreMissed(t *testing.T) {
	const samples, piece = 2000, 12
	r := rand.New(rand.NewPCG(2, 2))
	for _, alphabet := range []string{hexDigits, base36, base62, base62 + "+/", base62 + "-_"} {
		for _, n := range []int{20, 32, 64} {
			missed := 0
			for range samples {
				if rest := anyStandIn().ReplaceAllString(Quote("x "+generate(r, alphabet, n)), ""); len(rest)-len("x ") >= max(piece, n/2) {
					missed++
				}
			}
			t.Logf("%d of %d characters: %d of %d missed", n, len(alphabet), missed, samples)
			if missed > samples/200 {
				t.Error("want at most 0.5%")
			}
		}
	}
}

func TestADocumentKeepsItsSyntaxAndItsIDs(t *testing.T) {
	p, err := CompilePattern(`door "?(?P<mask>[^\s"]+)`)
	if err != nil {
		t.Fatal(err)
	}
	unregister := Register([]Pattern{p})
	const random = "q7ZxKp2vB9wTj4Hn8Rm3"
	for _, c := range []struct {
		syntax   Syntax
		in, want string
	}{
		{JSON, `{"n":"` + random + `","message":"` + random + `","a":"door \"one\""}`, `{"n":"` + random + `","message":"redacted-text-1","a":"door \"redacted-token-1\""}`},
		{Settings, `up{a="door one",b="x ` + random + `"} 1`, `up{a="door redacted-token-1",b="x ` + random + `"} 1`},
		{PlainText, "door one\ndoor redacted-token-7 " + random, "door redacted-token-1\ndoor redacted-token-7 redacted-text-1"},
	} {
		if got := New(false).Document([]byte(c.in), c.syntax); string(got) != c.want {
			t.Errorf("\n got %s\nwant %s", got, c.want)
		}
	}
	if unregister(); Quote("door one") != "door one" {
		t.Error("the pattern still applies")
	}
}

func FuzzQuote(f *testing.F) {
	fuzzseed.Add(f)
	for _, s := range []string{`secret data:{"a":"b\"c",d:[]byte{1}}`, "stringData:\n  a: 'b'\n  c: d\\", `--from-literal="a=b"`, `%3D\u0026 C:\q7ZxKp2vB9wTj4Hn8Rm3==`, "Secret data=map[a:[1] b:c]"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if got := Quote(s); strings.Count(got, "\n") != strings.Count(s, "\n") {
			t.Errorf("%q has other lines than %q", got, s)
		}
		b, _ := json.Marshal(map[string]string{"message": s})
		if got := New(false).Document(b, JSON); !json.Valid(got) {
			t.Errorf("%s is not JSON: %s", b, got)
		}
	})
}
