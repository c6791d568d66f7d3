package redact

import (
	"slices"
	"strings"
)

// A class is what a flag, a variable or a key holds, going by its name.
type class int

const (
	harmless      class = iota
	password            // any value is secret
	token               // any value is secret, and generated
	secretOrName        // a secret, or the name of a Secret
	secretName          // the name of a Secret, unless the value cannot be one
	account             // USER:PASSWORD, or what secretName holds
	login               // USER:PASSWORD, of some programs
	authorization       // an HTTP header: scheme and credentials
	cookie
	bearer
	transparent // the word gives an encoding or a variant, so the words before it decide
)

// A keyRule classifies the names that end in one of its nouns. Both lists are in lower case, and
// match with or without separators: "apikey" stands for api_key, apiKey and API-KEY.
type keyRule struct {
	nouns     string
	after     string // one of these must precede the noun, unless the list is empty
	wholeWord bool   // the noun is also the end of other words, as in "bypass"
	class     class
}

// keyRules is the vocabulary of key names. The first rule that matches decides.
var keyRules = []keyRule{
	{nouns: "htpasswd", class: harmless},
	{nouns: "password passwd passphrase passcode pinvalue pswd", class: password}, // pin-value is of a PKCS #11 URI
	{nouns: "pass pw pwd", after: "admin auth bind db key ldap login mail master mysql pg redis require root smtp ssh store user", class: password},
	{nouns: "pass pw psw psk", wholeWord: true, class: password},
	{nouns: "passwordin", after: "auth", class: password}, // of iSCSI's mutual CHAP
	{nouns: "pwd", class: password},
	{nouns: "pin", after: "hsm pkcs11 token user", class: password},
	{nouns: "pin otp totp", wholeWord: true, class: password},
	{nouns: "auth", after: "master redis rediscli", class: password},
	{nouns: "community", after: "snmp", class: password},

	{nouns: "token", after: "initialcluster continue page next", class: harmless}, // etcd's cluster token only tells clusters apart
	{nouns: "token keydata", class: token},
	{nouns: "key", class: token, after: `access account admin aes api app application auth certificate cipher client consumer encrypt
		encryption gossip hmac integration jwt license master private recovery routing sas secret session shared signing subscription unseal`},
	{nouns: "secret", class: token, after: `access accesskey api app application applicationcredential client cluster consumer cookie csrf
		hmac jwt radius rpc session shared totp`},
	{nouns: "secret", after: "ca cert certificate config existing external pull sealed serving ssl tls", class: secretName},
	{nouns: "secret", class: secretOrName},
	{nouns: "dockerconfigjson", class: secretName},
	{nouns: "credential credentials basicauth", class: account},
	{nouns: "auth creds", wholeWord: true, class: account},
	{nouns: "authorization", class: authorization},
	{nouns: "cookie", class: cookie},

	{nouns: "b64 base base64 hex plain plaintext raw string value old new prod production", wholeWord: true, class: transparent},
}

// A nounRule is a keyRule for one of its nouns.
type nounRule struct {
	*keyRule
	noun       string
	qualifiers []string
}

// rulesByEnding saves comparing most words of a log with any noun.
var rulesByEnding = func() (index [1 << 10][]nounRule) {
	for i, r := range keyRules {
		for noun := range strings.FieldsSeq(r.nouns) {
			index[ending(noun)] = append(index[ending(noun)], nounRule{&keyRules[i], noun, strings.Fields(r.after)})
		}
	}
	return index
}()

// ending hashes the last two bytes of a name, whatever their case.
func ending(name string) int { return int(name[len(name)-2]&31)<<5 | int(name[len(name)-1]&31) }

// classify goes by the last words of a name: --token-auth-file and secretName are harmless.
func classify(name string) class {
	switch name { // spellings that a program or a protocol defines
	case "--user", "--etcd-user", "ETCDCTL_USER", "-passin", "-passout":
		return login
	case "change_password": // a command of rabbitmqctl, whose first operand is the user
		return harmless
	case "sig":
		return token
	case "Bearer", "bearer", "BEARER":
		return bearer
	}
	c := classifyWords(name)
	switch {
	case c == account && name[0] == '-' && strings.HasSuffix(name, "-creds"): // crictl, podman and skopeo
		return login
	case strings.HasSuffix(name, "_KEY"), hasSuffixFold(name, "-signature"):
		return token
	case (c == secretOrName || c == secretName) && all(name, isVariable):
		return token
	case c == password && hasGeneratedSuffix(name):
		return harmless
	}
	return c
}

func classifyWords(name string) class {
	if n := len(name); n > 2 && isDigit(name[n-1]) && !isDigit(name[n-2]) { // password2
		name = trimSeparators(name[:n-1])
	}
	if len(name) < len("pw") {
		return harmless
	}
	rules := rulesByEnding[ending(name)]
	for i := range rules {
		r := &rules[i]
		head, ok := cutWords(name, r.noun)
		switch {
		case !ok, r.wholeWord && !startsWord(name, len(head)):
		case len(r.qualifiers) > 0 && !endsInAny(head, r.qualifiers...):
		case r.class == transparent:
			return classifyWords(trimSeparators(head))
		default:
			return r.class
		}
	}
	return harmless
}

func separatesWords(c byte) bool { return c == '-' || c == '_' || c == '.' }

func trimSeparators(name string) string {
	for name != "" && separatesWords(name[len(name)-1]) {
		name = name[:len(name)-1]
	}
	return name
}

// cutWords removes words from the end of a name, whatever their case and their separators.
func cutWords(name, words string) (head string, found bool) {
	for i := len(words) - 1; i >= 0; i-- {
		if name = trimSeparators(name); name == "" || name[len(name)-1]|0x20 != words[i] {
			return "", false
		}
		name = name[:len(name)-1]
	}
	return name, true
}

func endsInAny(name string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool {
		_, found := cutWords(name, w)
		return found
	})
}

// startsWord reports whether a word of a name starts at i: after a separator or a digit, or at a hump of camel case.
func startsWord(name string, i int) bool {
	before := byteAt(name, i-1)
	return !isLetter(before) || (isUpper(name[i]) && (isLower(before) || isLower(byteAt(name, i+1))))
}

// isCompound tells a key of several words, such as bindPW or requirepass, from a noun that a sentence may contain.
func isCompound(name string) bool {
	return len(name) > len("sig") && !slices.ContainsFunc(rulesByEnding[ending(name)], func(r nounRule) bool { return strings.EqualFold(name, r.noun) })
}

// hasGeneratedSuffix recognises a pod's name, such as web-x72pw. Kubernetes generates five characters without vowels.
func hasGeneratedSuffix(name string) bool {
	at := len(name) - len("x72pw")
	return at > 1 && name[0] != '-' && name[at-1] == '-' && all(name[at:], isLowerAlnum) && !strings.ContainsAny(name[at:], "aeiou")
}
