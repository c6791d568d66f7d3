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
	// errorWords are the other words that the errors of Go, Linux, Kubernetes and credential providers are made of.
	errorWords = strings.Fields(`a access account address admission after again allotted allowed an and api apiserver are argument as
		at audience audiences authenticate authentication authority authorization authorize authorized available base64 be bearer because
		been before being between body bootstrap bound busy but by byte bytes ca cache call calling can cert certificate certs character
		characters check client cluster code complete condition config configmap configmaps configuration configured connect connection
		contain contains content context could create credential credentials cryptographic currently data deadline decode decrypt delete
		device did directory disk do does during enabled encoding end endpoint endpoints etcd exec exist exists fetch field file find for
		fork format found from fulfilled gateway generate get given got grant handle handshake has hash have header host http https i/o id
		identity implemented in input internal into ioctl is issued issuer it its json jwt key keys kubelet large later leader least left
		length limiter line list load long longer lookup lstat many match may metadata method modified more name namespace network node
		nodes number object occurred of on one only open operation or out output parse path peer pem permission permitted pipe pod pods
		post present primitive process provide provided provider providers proxy put quota rate read read-only reading ready received
		refresh registered registry relationship remote request requested requests resolve resource response result retrieve return
		returned role route running secret secrets segments send sent server service serviceaccount serviceaccounts short should shutting
		side sign signal signature signed signing size socket source space specified stat status stream such supported sync syntax system
		target tcp temporarily temporary than the time tls to token tokenrequest tokens try type udp uid unix unmarshal update upstream
		url us used user valid validate validation value vault verification verify version volume wait waiting was watch webhook were when
		while with without write yet`)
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
	if byteAt(s, to) == ':' && (isListed(errorSources, phrase) || isErrorCode(phrase)) {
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
	return isTrouble(word) || isListed(errorWords, word)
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
