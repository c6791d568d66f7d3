package redact

import (
	"strings"
	"unicode"
)

var (
	// troubleWords say, like failureWords, that something went wrong. They can also stand in the middle of an error.
	troubleWords = strings.Fields(`already asked bad broken can't closed corrupt couldn't deleted dial didn't disabled doesn't down
		duplicate empty exit expected full illegal inappropriate insufficient invalidated isn't killed limited locked must nil no outdated
		required reset revoked sealed set stopped terminated undefined unreachable unrecognized untrusted`)
	// errorSources are the packages that start their errors with their name and a colon.
	errorSources = strings.Fields("asn1 etcdserver exec grpc http http2 io json net/http oauth2 oidc pem rpc tls x509 yaml")
	// objectKinds and kindsWithValues precede the name of an object in Kubernetes' errors.
	objectKinds     = strings.Fields("serviceaccount serviceaccounts volume pod pods container deployment job service namespace node")
	kindsWithValues = strings.Fields("secret secrets configmap configmaps")
	// numberLabels precede a number in an error, as in "exit status 1".
	numberLabels = strings.Fields("byte code have least line status than")
)

// isErrorText tells the next link of an error chain from an unquoted value. The phrase s[from:to] follows a secret's name
// and a colon. A single word that errors do not use makes it a value, so "invalid pelican garden" is masked.
func isErrorText(s string, from, to int) bool {
	phrase := s[from:to]
	if byteAt(s, to) == ':' && (isListed(errorSources, phrase) || isErrorCode(phrase) || isFunction(phrase)) {
		return true
	}
	words, hasTrouble := cutHTTPStatus(phrase)
	previous := ""
	for word := range strings.FieldsSeq(words) {
		word = strings.TrimRight(word, ".,;")
		if !isErrorWord(word, previous) {
			return false
		}
		hasTrouble, previous = hasTrouble || isTrouble(word), word
	}
	next := skip(s, to, isBlank)
	hasObject := next > to && (byteAt(s, next) == '/' || quoteLength(s, next) > 0) // open /run/db, secret "db" not found
	isOneWord := !strings.Contains(phrase, " ") && byteAt(s, to) != ':'
	return hasObject || (hasTrouble && (!isOneWord || isListed(failureWords, previous)))
}

func isTrouble(word string) bool { return isListed(failureWords, word) || isListed(troubleWords, word) }

func isErrorWord(word, previous string) bool {
	switch {
	case word == "":
		return false
	case all(word, isDigit):
		return isListed(numberLabels, previous)
	case previous == "set" && all(word, isVariable): // set ETCDCTL_PASSWORD
		return classify(word) != harmless
	}
	return isTrouble(word) || (some(word, isLetter) && IsMadeOfWords(strings.ReplaceAll(word, "/", "-")))
}

// isFunction recognises a function of Go that starts its errors with its name, such as strconv.Atoi.
func isFunction(s string) bool {
	pkg, name, _ := strings.Cut(s, ".")
	return all(pkg, isLower) && isUpper(byteAt(name, 0)) && IsMadeOfWords(s)
}

// isErrorCode recognises an error in camel case, such as NoCredentialProviders.
func isErrorCode(code string) bool {
	hasTrouble := false
	for code != "" {
		word := code[:skip(code, 1, isLower)]
		if !isErrorWord(word, "") {
			return false
		}
		hasTrouble, code = hasTrouble || isTrouble(word), code[len(word):]
	}
	return hasTrouble
}

// cutHTTPStatus returns the words of a status such as "503 Service Unavailable". Any other phrase is returned whole.
func cutHTTPStatus(phrase string) (words string, isStatus bool) {
	code, words, _ := strings.Cut(phrase, " ")
	isCode := len(code) == len("503") && all(code, isDigit) && (code[0] == '4' || code[0] == '5')
	if isCode && isUpper(byteAt(words, 0)) {
		return words, true
	}
	return phrase, false
}

// namesObject reports whether s[from:to] is an object's name after its kind, as in `volume db-password: watch closed`.
// A value may follow the name of a Secret or a ConfigMap, unless that name is quoted as in Kubernetes' errors.
func namesObject(s string, from, to int) bool {
	name, key := s[from:to], keyStart(s, from, to)
	isQuoted := key < from && isObjectName(name)
	before, isSeparate := strings.CutSuffix(lineBefore(s, key, 48), " ")
	if !isSeparate || (!isQuoted && !isHyphenatedName(name)) {
		return false
	}
	kind := before[len(strings.TrimRightFunc(before, unicode.IsLetter)):]
	if isListed(kindsWithValues, kind) {
		return isQuoted
	}
	isCompoundKind := isUpper(byteAt(kind, 0)) && endsInAny(kind, "webhookconfiguration", "role", "binding", "class", "apiservice", "flowschema")
	return isCompoundKind || isListed(objectKinds, kind)
}
