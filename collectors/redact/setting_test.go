package redact

import (
	"encoding/json"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

// spellings writes the words of a key in each naming convention.
func spellings(key string) []string {
	words := strings.Fields(key)
	camel := words[0]
	for _, w := range words[1:] {
		camel += strings.ToUpper(w[:1]) + w[1:]
	}
	join := func(separator string) string { return strings.ToLower(strings.Join(words, separator)) }
	return []string{camel, strings.ToUpper(camel[:1]) + camel[1:], join("-"), join("_"), join("."), strings.ToUpper(join("_"))}
}

// In a syntax, ¤ stands for the key and § for the value.
var (
	assignments = []string{
		"¤=§", "¤ = §", "¤\t=\t§", `¤ = "§"`, `¤ = '§'`, `¤ = """§"""`, `¤ := §`, `export ¤="§"`, "--¤=§", "--¤ §",
		`{"¤": "§", "port": 1}`, `{'¤': '§'}`, `block { ¤ = "§" }`, `conf['¤'] = '§'`, `¤ => "§"`, "host=a;¤=§;port=1",
		"a:\n  ¤: §\n  port: 1", "a:\n  ¤: \"§\" # note", "¤: |-\n  §\nport: 1", "- name: ¤\n  value: §", `env { name = "¤" value = "§" }`,
		"<¤>§</¤>", `<a ¤="§"/>`, `<entry key="¤">§</entry>`, "<name>¤</name><value>§</value>",
	}
	// These also occur in sentences, so a value must not look like a word.
	looseSyntaxes = []string{"¤: §", "¤ : §", "{¤: §, port: 1}", "¤ §", "¤ §;", `¤ "§"`, "¤= §", "global\n\t¤\t§\n", "global\n  ¤    §\n"}
)

// envelopes returns a line of configuration as errors and logs quote it.
func envelopes(line string) []string {
	inJSON := func(s string) string {
		b, _ := json.Marshal(map[string]string{"msg": s, "next": "field"})
		return string(b)
	}
	klog := `E0102 03:04:05.000000 1 run.go:74] "command failed" err=` + strconv.Quote("cannot parse "+strconv.Quote(line)+": bad syntax")
	return []string{line, "error in line 3: " + line, "near " + line + " (line 3)", "cannot read `" + line + "` here", inJSON(line), klog, inJSON(klog)}
}

// checkSettings compares the redaction of each spelling of a key, in each syntax and envelope, with the text that has want as its value.
func checkSettings(t *testing.T, key string, syntaxes []string, value, want string) {
	t.Helper()
	for _, spelled := range tier.Sample(spellings(key), 3) {
		for _, syntax := range syntaxes {
			for _, form := range tier.Sample(envelopes(strings.ReplaceAll(syntax, "¤", spelled)), 2) {
				in := strings.ReplaceAll(form, "§", value)
				for _, got := range []string{Quote(in), string(New(false).Document([]byte(in), PlainText))} {
					if anyStandIn().ReplaceAllString(got, "§") != strings.ReplaceAll(form, "§", want) || Quote(got) != got {
						t.Errorf("\n in %s\ngot %s", in, got)
						return
					}
				}
			}
		}
	}
}

func TestValuesAreMaskedByTheirKey(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	for key := range strings.SplitSeq("bind PW,root pw,db pass,admin password,key passphrase,user pwd,wifi PSK,hsm pin,db password 2,"+
		"db password b64,application credential secret,client secret,client secret value,access key secret,API key,pre shared key,"+
		"secret key base,secret access key,auth token,refresh token", ",") {
		key = pick("", "ldap ", "my store ") + key
		word := pick("harvest", "lantern", "marzipan")
		checkSettings(t, key, assignments, word, "§")
		checkSettings(t, key, append(looseSyntaxes, assignments...), word+pick("", "X", "_", "!")+strconv.Itoa(10+r.IntN(9000)), "§")
	}
}

func TestValuesThatADiagnosisNeedsAreKept(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	syntaxes := append(looseSyntaxes, assignments...)
	for key := range strings.SplitSeq("secret name,secret namespace,secret key ref,password file,password policy,token TTL,token URL,"+
		"access key ID,application credential ID,bind DN,auth mode,cache bypass,initial cluster token,default value", ",") {
		value := []string{"shop-db-", "registry", "kube-system/ca-"}[r.IntN(3)] + strconv.Itoa(r.IntN(100))
		checkSettings(t, key, syntaxes, value, value)
	}
	for _, key := range []string{"bind PW", "client key", "client secret", "auth token"} {
		for _, value := range []string{"/etc/app/v2/file", "$FROM_ENV"} {
			checkSettings(t, key, syntaxes, value, value)
		}
	}
}

func TestCredentialsInLinesOfConfiguration(t *testing.T) {
	checkQuotes(t, `unknown keyword in stats auth ops:«lantern»
proxy_auth = ops:«lantern»
bad directive auth ops:«Lantern-7» in line 3
rootpw «lantern»
user ops insecure-password «lantern77»
secret = «lantern»
webhook_secret: «lantern»
webhook_secret = "«open-sesame»"; secret="«open-sesame»"
cannot bind with bindPW: «Lantern77»: code 49
«open-sesame»,ops,7,"system:masters"
a¶«lantern77»,ops,u-7,"dev,qa"¶«lantern78»,ops,ops,system:masters
bad record in tokens.csv: «lantern77»,ops
token file: cannot parse "«lantern»,ops,ops"`)
}

func TestSentencesAndTablesAboutSecretsAreKept(t *testing.T) {
	checkQuotes(t, `the token has expired; refresh_token has expired; bindPW is empty; client_secret must be set
password mismatch
GetToken succeeded
getToken: Unauthorized
cannot read DB_PASSWORD: undefined
db-password   Opaque   1   400d12h
api-token   kubernetes.io/service-account-token   3   5d
web-5d8f7-x72pw worker01 web-5d8f7-x2pwd: worker01
open /etc/app/db_password errno13
imagePullSecret: regcred01
existingSecret = "postgres15"; webhookSecret = "shop-hook-1"; secret="shop/db"
ClusterSecret "shop-db-1" is not ready
auth system:node:worker01; auth=ldap.example.com:636; auth https://a.example:8443/v3; credentials arn:aws:iam::1:role/a1
waiting for [*v1.Secret *v1.Node]
clusterrole "token:reader" not found
proxy_pass backend01;
app_refresh_token +Inf
--token-auth-file=/etc/tokens.csv --enable-admission-plugins NodeRestriction,PodSecurity,Priority
token file must have the columns token,user,uid
groups developers,qa,ops,system:authenticated
worker01,Ready,5
role 111122223333:AROAQ7ZXK2VB9WTJ4HN8R is not mapped`)
}

func TestBrokenConfigurationKeepsItsEnvelope(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	parts := strings.Split(`bindPW~api_key~stats auth~secret~lantern77~ops:~,ops,7,~system:~token file~ ~ ~=~ = ~:~: ~|~>~"~'~\~]~,~</entry>~é~password: [~token":~[~123~ -> `+"~\t~\n~`", "~")
	for range 20000 {
		var texts [3]string
		for i := range 3 + r.IntN(15) {
			texts[i%3] += parts[r.IntN(len(parts))]
		}
		in, _ := json.Marshal(map[string][]string{texts[0]: texts[1:]})
		if got := New(false).Document(in, JSON); !json.Valid(got) {
			t.Fatalf("%s became %s", in, got)
		}
		if got := Quote(texts[0]); strings.Count(got, "\n") != strings.Count(texts[0], "\n") {
			t.Fatalf("%q became %q", texts[0], got)
		}
	}
}
