package redact

import (
	"encoding/json"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
)

// madeUpValues returns a value of each form, with the marks « and » around what has to be masked.
func madeUpValues(r *rand.Rand) []string {
	word := func() string {
		return []string{"lantern", "Harbour", "marzipan", "Fake", "PEBBLE", "quartzMeadow"}[r.IntN(6)]
	}
	short, long := strconv.Itoa(1+r.IntN(399)), strconv.Itoa(100000+r.IntN(1<<30))
	words := word() + " " + word() + " " + word()
	values := []string{"«" + short + "»", "«" + long + "»"}
	for _, v := range []string{word(), word() + short, words, "open " + word(), short + " " + word()} {
		values = append(values, "«"+v+"»", `"«`+v+`»"`, "'«"+v+"»'")
	}
	return values
}

func TestAValueIsMaskedHoweverItsKeyIsWritten(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	keys := []string{"password", "passphrase", "db password", "smtp auth password", "bind PW", "token", "auth token", "API key", "client secret"}
	surroundings := []string{
		"¤", "  ¤\nport: 1", "- ¤", "cannot parse line ¤", "bad setting ¤ in line 3", "bad entry {user: ops, ¤, port: 1}",
		"{¤}", "loaded (¤) from a file", "cannot decode ¤ (line 3)", "login with ¤, port: 1",
	}
	unmark := strings.NewReplacer("«", "", "»", "")
	// A number of JSON becomes a string.
	unquote := strings.NewReplacer(`\`, "", `"`, "")
	failures := 0
	for _, quote := range []string{"", "'", `"`, `\"`, "`"} {
		for _, separator := range []string{": ", ":", " : ", ":\t", "=", " = ", " => ", " := ", " -> "} {
			for _, surrounding := range tier.Sample(surroundings, 4) {
				for _, value := range madeUpValues(r) {
					spelled := spellings(keys[r.IntN(len(keys))])
					key := spelled[r.IntN(len(spelled))]
					if quote == "" && separator == ":" && isObjectName(key) && isObjectName(unmark.Replace(value)) {
						key = strings.ToUpper(key) // otherwise the two read as HOST:PORT, or as a role such as token:reader
					}
					text := strings.Replace(surrounding, "¤", quote+key+quote+separator+value, 1)
					for depth := range 3 {
						in := unmark.Replace(text)
						want := text[:strings.Index(text, "«")] + "§" + text[strings.Index(text, "»")+len("»"):]
						for _, got := range []string{Quote(in), string(New(false).Document([]byte(in), PlainText))} {
							isRight := unquote.Replace(anyStandIn().ReplaceAllString(got, "§")) == unquote.Replace(want)
							if isRight && Quote(got) == got && (depth == 0 || json.Valid([]byte(got))) {
								continue
							}
							t.Errorf("\n in %s\ngot %s", in, got)
							if failures++; failures == 20 {
								t.FailNow()
							}
							break
						}
						b, _ := json.Marshal(map[string]string{"msg": text, "next": "field"})
						text = string(b)
					}
				}
			}
		}
	}
}

func TestSettingsInTheMiddleOfAMessageAreMasked(t *testing.T) {
	checkQuotes(t, `cannot parse line "smtp_auth_password": «Lantern Fake Words»
bad entry {user: ops, "passphrase": «FakeUnquoted», port: 1}
bad setting db_password: «123» in line 3
cannot parse line passphrase: «the quick brown fox»
cannot parse line 'db_password': «winter is coming»
bad entry {"password": ["«lantern", "pebble»"], "user": "ops"}
bad header "API key": «lanternfish»
"password": |¶  «lantern»¶port: 1`)
}

func TestAnErrorIsKeptHoweverTheNameBeforeItIsWritten(t *testing.T) {
	errors := []string{
		"expired", "forbidden", "not found", `secret "x" not found`, `secrets "x" is forbidden: User "a" cannot get resource "secrets"`,
		"context deadline exceeded", "permission denied", "open /run/secrets/db: no such file or directory", "/etc/app/file",
		"401 Unauthorized", "503 Service Unavailable", "connection reset by peer", "etcdserver: leader changed", "EOF",
		`Post "https://10.0.0.1:6443/api": dial tcp 10.0.0.1:6443: i/o timeout`, "x509: certificate has expired",
	}
	for _, quote := range []string{"", "'", `"`} {
		for _, name := range []string{"password", "token", "secret", "secrets", "db-password", "api-token", "client_secret"} {
			for _, text := range errors {
				checkQuotes(t, "failed to get "+quote+name+quote+": "+text)
			}
		}
	}
	checkQuotes(t, `token: expired
secrets: forbidden
failed to get token: rate limited
failed to get token: the server has asked for the client to provide credentials
secret "db-password": watch chan stale
MountVolume.SetUp failed for volume "api-token" : object "shop"/"api-token" not registered
error syncing "shop/db-password": Operation cannot be fulfilled
dial vault-token:8200 with image renew-token:v1.2
lrwxrwxrwx 1 root root 12 token -> ..data/token
killed with sig=9`)
}

func TestWhatCannotNameASecretIsMasked(t *testing.T) {
	checkQuotes(t, `secret: «open sesame»
bad entry {user: ops, secret: «Lantern Fake Words», port: 1}
cannot parse line "secret": «FakeUnquoted»
secret="«open sesame»"
secret: «48151623»
webhook_secret: «open sesame»
secret: «regcred»
secret: «open-sesame twice»
using secret: shop/db for the registry
retry with secret: «copper is mine now»
error creating secret: Internal error occurred: failed calling webhook
secret: not found`)
}

func TestANumberOfJSONIsMaskedOnlyInQuotedText(t *testing.T) {
	const in = `{"db-password":3,"token":[],"message":"bad body {\"password\":123456,\"port\":1}"}`
	const want = `{"db-password":3,"token":[],"message":"bad body {\"password\":\"redacted-password-1\",\"port\":1}"}`
	if got := string(New(false).Document([]byte(in), JSON)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestJSONStaysValidAfterASecretsName(t *testing.T) {
	for _, value := range []string{"1", "-1.5e+9", "true", "null", "[]", "[1,2]", "[null]", "[[1]]", "{}", `[{"a":1}]`} {
		for _, form := range []string{`{"password":§}`, `[{"token": § },1]`, "{\n\t\"api_key\" : §\r\n}", `{"secret":§,"a":1}`} {
			in := strings.Replace(form, "§", value, 1)
			if got := Text(in); got != in {
				t.Errorf("Text changed %s to %s", in, got)
			}
			if got := Quote(in); !json.Valid([]byte(got)) {
				t.Errorf("Quote changed %s to %s", in, got)
			}
		}
	}
}

func TestTheSecondOfAPairIsTheValueOfTheFirst(t *testing.T) {
	checkQuotes(t, `bad parameters [('user', 'ops'), ('password', '«Lantern Fake»')]
setenv("API_TOKEN", "«FakeValue123»") failed
expected the keys ("password", "username", "host")`)
}
