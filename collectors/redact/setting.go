package redact

import (
	"slices"
	"strings"
)

// A setting is a key that suggests a secret, and what may be its value. The less certain the syntax
// is, the more the value must look like a secret.
type setting struct {
	key, value string
	how        binding
	quoted     bool // the value is
	alone      bool // the two fill a line or a quotation
	last       bool // the value ends a line or a quotation
	spaced     bool // key = value, as in INI, TOML and HCL
	column     bool // several blanks separate the two
	words      bool // more words of the value follow
	prefixed   bool // a slash precedes the key, as in the extended resource example.com/token
	isError    bool // what follows the colon reads as an error, or as the rest of a name
}

func (x setting) isFlag() bool { return x.key[0] == '-' }

// keyMayBeObject reports whether the key could instead name an object in a message or a table, as db-password can.
func (x setting) keyMayBeObject() bool { return isHyphenatedName(x.key) }

// keyIsIdentifier reports whether the key is neither an English word nor the name of an object.
func (x setting) keyIsIdentifier() bool { return isCompound(x.key) && !x.keyMayBeObject() }

// isGenerated reports whether the value has a least length, and is nothing that a sentence would continue with.
func (x setting) isGenerated(least int) bool {
	return len(x.value) >= least && looksGenerated(x.value) && !isLocation(x.value)
}

// isDirective tells "KEY VALUE" in a configuration file from a sentence, a table and a metric.
func (x setting) isDirective() bool {
	v := x.value
	isField := !x.quoted && (strings.ContainsAny(strings.TrimRight(v, "="), "=:") || v[0] == '(')
	switch {
	case x.how != prose, !isCompound(x.key), isField, isMeasurement(v), isLocation(v):
		return false
	case endsInAny(x.key, "proxypass", "gipass", "grpcpass"): // nginx names a backend
		return false
	case x.keyMayBeObject():
		return (x.alone || !x.column) && x.isGenerated(6) && !isHyphenatedName(v)
	}
	return x.isGenerated(6) || (x.alone && !isUpper(x.key[0])) // not "GetToken succeeded"
}

// isQuotedDirective recognises "near requirepass changeme in line 3", but not "db_password changed".
func (x setting) isQuotedDirective() bool {
	isParticiple := strings.HasSuffix(x.value, "ed") || strings.HasSuffix(x.value, "ing")
	x.alone = !isParticiple && !x.column && len(x.value) >= 6 && !isListed(failureWords, x.value) && x.keyIsIdentifier()
	return x.isDirective()
}

func (x setting) holdsPassword() bool {
	switch x.how {
	case prose:
		isNamed := strings.EqualFold(x.key, "password") || strings.EqualFold(x.key, "passphrase")
		return x.isDirective() || x.isQuotedDirective() || (isNamed && !x.column && (x.quoted || x.isGenerated(8))) || (x.quoted && x.keyIsIdentifier())
	case colon:
		isField := x.quoted || x.alone || (x.last && x.keyIsIdentifier())
		if strings.EqualFold(x.key, "pass") { // also the result of a test
			return isField && len(x.value) >= 4
		}
		isValue := !x.isError && (!isPunctuation(x.value) || x.alone)
		return isValue || x.isGenerated(6)
	}
	isTestResult := strings.EqualFold(x.key, "pass") && isCount(x.value)
	return !(isTestResult || isPunctuation(x.value)) || x.words || x.isFlag()
}

// isNumericToken tells api_key: 123 from the number of a signal, and from a quantity in an object's JSON.
func (x setting) isNumericToken() bool {
	return all(x.value, isDigit) && x.key != "sig" && !x.prefixed && (!x.quoted || x.keyIsIdentifier())
}

func (x setting) holdsToken() bool {
	v := x.value
	isValue := (len(v) >= 4 && !isSetting(v)) || x.isNumericToken()
	switch x.how {
	case prose:
		return (x.isDirective() && (x.alone || !isHyphenatedName(v))) ||
			(strings.EqualFold(x.key, "token") && !x.column && x.isGenerated(16) && !isObjectName(v) && all(v, isBase64URL))
	case colon:
		isField := (x.alone && !isLocation(v)) || (x.quoted && (x.keyIsIdentifier() || all(x.key, isVariable)))
		isPlainText := !x.isError && !isLocation(v) && !isNamespacedName(v)
		return (isField && isValue) || (isPlainText && (isValue || x.words)) || (x.isGenerated(8) && (len(v) >= 16 || x.keyIsIdentifier() || !strings.ContainsAny(v, "-./")))
	}
	return isValue || x.words || x.isFlag()
}

// cannotNameSecret reports whether the value is generated, and no valid name of an object.
func (x setting) cannotNameSecret() bool {
	isBound := x.how >= colon || x.isDirective() || (x.alone && !x.column)
	return isBound && x.isGenerated(8) && !isObjectName(x.value) && !strings.ContainsAny(x.value, " :(")
}

// holdsSecretItself decides for a key such as webhook_secret. Kubernetes refers to a Secret in
// flags and in camel case. It does not use underscores or the syntax of INI. After the bare word, it prints NAMESPACE/NAME.
// Whatever the key, a value that no Secret could have as its name is the secret.
func (x setting) holdsSecretItself() bool {
	isForeign := x.spaced || strings.Contains(x.key, "_")
	isUnlikeName := isCompound(x.key) && x.how >= colon && x.isGenerated(8) && !x.isFlag()
	isLongNumber := len(x.value) >= 4 && all(x.value, isDigit)
	isBareWord := strings.EqualFold(x.key, "secret")
	isNoName := x.how >= colon && !x.isFlag() && !x.prefixed && (isBareWord || x.words || isLongNumber || !isObjectName(x.value))
	mayBeName := isNamespacedName(x.value) || (isHyphenatedName(x.value) && !isBareWord && !strings.Contains(x.key, "_"))
	return x.cannotNameSecret() || ((isForeign || isUnlikeName || isNoName) && !mayBeName && x.holdsToken())
}

// passwordOffset returns where the password starts in a value USER:PASSWORD, or 0. before is the text before the key.
func (x setting) passwordOffset(before string) int {
	user, secret, _ := strings.Cut(x.value, ":")
	isUser := user != "" && all(user, func(c byte) bool { return isName(c) || c == '@' }) && !slices.Contains(notUsers, user)
	if !isUser || secret == "" || isPlaceholder(secret) || isPath(secret) || isNotValue(secret) || isLocation(x.value) {
		return 0
	}
	isKnownDirective := endsInAny(strings.TrimRight(before, " \t"), "stats", "basic") || endsInAny(x.key, "basicauth")
	port, _, _ := strings.Cut(secret, "/")
	isAddress := len(port) <= len("65535") && all(port, isDigit)
	isLikely := x.how >= argument || (!x.keyMayBeObject() && (x.alone || (len(secret) >= 6 && looksGenerated(secret))))
	if isKnownDirective || (isLikely && !isAddress && !strings.Contains(secret, " ")) {
		return len(user) + len(":")
	}
	return 0
}

// notUsers start identifiers and errors that have a colon.
var notUsers = strings.Fields("system kubeadm oidc arn urn sha256 env file secret err error failed mode type method user_name")

// isHyphenatedName reports whether s is an object's name of several parts.
func isHyphenatedName(s string) bool { return isObjectName(s) && strings.ContainsAny(s, "-./") }

// isNamespacedName reports whether s is NAMESPACE/NAME.
func isNamespacedName(s string) bool { return isObjectName(s) && strings.Contains(s, "/") }

// isCount recognises a small number, as in pass=3.
func isCount(v string) bool { return len(v) < 4 && all(v, isDigit) }

// isPunctuation recognises a few stray signs.
func isPunctuation(v string) bool { return len(v) < 4 && !some(v, isAlnum) }

// isPortOrVersion recognises what follows the colon after the name of a host or an image.
func isPortOrVersion(v string) bool {
	return isMeasurement(v) && (len(v) <= len("65535") || !all(v, isDigit))
}

// isMeasurement recognises the value of a metric, a duration and a version.
func isMeasurement(v string) bool {
	number := strings.TrimLeft(v, "+-v")
	return number == "Inf" || number == "NaN" ||
		(isDigit(byteAt(number, 0)) && strings.Trim(number, "0123456789.+-eydhmnsµ") == "")
}

// startsLine reports whether only indentation lies between i and the start of a line or a quotation.
func startsLine(s string, i int) bool {
	before := strings.TrimRight(lineBefore(s, i, 100), " \t-")
	if before == "" || strings.HasSuffix(before, `\n`) || strings.HasSuffix(before, `\t`) {
		return true
	}
	outside := strings.TrimRight(before, "\"'`\\")
	return len(outside) < len(before) && !isAlnum(byteAt(outside, len(outside)-1)) // not a closing quote
}

// endsLine reports whether a line or a quotation ends at i, perhaps with a semicolon or a comment.
func endsLine(s string, i int) bool {
	rest := strings.TrimPrefix(s[i:], ";")
	return (breaks(rest, 0) && !isBlank(byteAt(rest, 0)) && !strings.HasPrefix(strings.TrimLeft(rest, `\`), "t")) || strings.HasPrefix(rest, " #")
}
