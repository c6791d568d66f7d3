package redact

import (
	"slices"
	"strings"
	"unicode"
)

var (
	// failureWords start the part of a message that says what went wrong, as in "password=X was rejected".
	failureWords = strings.Fields(`aborted cannot canceled cancelled denied eof err error exceeded exited expired failed fails failure forbidden
		incorrect invalid malformed mismatch missing not refused rejected timed timeout too unable unauthorized unavailable unexpected
		unknown unsupported wrong`)
	// errorSubjects start common errors, as in "password: connection refused". Alone, one may be a password.
	errorSubjects = strings.Fields(`access asn1 authentication bad broken can client config configmap connection context could
		couldn crypto decode dial did duplicate end exec exit expected field fork get grpc http illegal inappropriate input insufficient
		internal io json key length lstat net oidc open operation parse pem permission post put read request resource rpc secret secrets
		server service signal signature stat status timeout tls token user write x509 yaml`)
	// errorOpeners are the errorSubjects that need no verb after them, as in "broken pipe".
	errorOpeners = strings.Fields("bad broken dial duplicate exit expected illegal insufficient")
	// wrappingVerbs precede a secret's name in an error that wraps another, as in "failed to read the password: ...".
	wrappingVerbs = strings.Fields(`change check creat decod decrypt encrypt fetch find generat get hash load look obtain pars read
		refresh renew request reset resolv retriev rotat sav set stor sync updat validat verif writ`)
	// quotingWords introduce a setting with its value, even after such a verb: "cannot parse the line password: X".
	quotingWords = strings.Fields("with using line entry setting field option parameter argument")
	// objectKinds precede the name of an object in Kubernetes' errors.
	objectKinds = strings.Fields(`secret secrets configmap configmaps serviceaccount serviceaccounts volume pod pods container
		deployment job service namespace node`)
)

func isListed(list []string, word string) bool {
	for _, w := range list {
		if len(w) == len(word) && w[0]|0x20 == word[0]|0x20 && strings.EqualFold(w, word) {
			return true
		}
	}
	return false
}

func wordAt(s string, i int) string { return s[i:skip(s, i, isAlnum)] }

// startsFailure reports whether the text at i continues like "failed" or "is not".
func startsFailure(s string, i int) bool {
	word := wordAt(s, i)
	if word == "is" || word == "was" || word == "has" || word == "does" {
		i = skip(s, i+len(word), isBlank)
		word = wordAt(s, i)
	}
	next := byteAt(s, i+len(word))
	return isListed(failureWords, word) && next != '-' && next != '_' && next != '/'
}

// startsField reports whether a key and its value start at i, as in port=1, port = 1 or Port:1.
func startsField(s string, i int) bool {
	end := skip(s, i, isName)
	return byteAt(s, skip(s, end, isBlank)) == '=' || (byteAt(s, end) == ':' && (!breaks(s, end+1) || quoteLength(s, end+1) > 0))
}

// startsPosition reports whether the text at i continues like "in line 3".
func startsPosition(s string, i int) bool {
	word := wordAt(s, i)
	rest, isLine := strings.CutPrefix(s[i+len(word):], " line ")
	return isLine && isDigit(byteAt(rest, 0)) && (word == "in" || word == "at" || word == "on")
}

// phraseEnd returns the end of an unquoted value of several words, given the end of its first. The value ends with
// its line or quotation, and before the next field, a flag, a bracket, a comment or a line number.
// A comma, a semicolon or a dash ends it too, unless the key starts the line.
func phraseEnd(s string, end int, keyStartsLine bool) int {
	for {
		if byteAt(s, end) == '\'' && isLetter(byteAt(s, end-1)) && isLower(byteAt(s, end+1)) { // an apostrophe
			end = bareEnd(s, end+1)
			continue
		}
		gap := end
		if c := byteAt(s, gap); keyStartsLine && (c == ',' || c == ';') {
			gap++
		}
		if keyStartsLine && strings.HasPrefix(s[gap:], " - ") {
			gap += len(" -")
		}
		from := skip(s, gap, func(c byte) bool { return c == ' ' })
		to := bareEnd(s, from)
		if from == gap || from == to || strings.IndexByte(`-/\(<>|&#`, s[from]) >= 0 || startsField(s, from) ||
			startsPosition(s, from) || (gap > end && byteAt(s, to) == ':') {
			return end
		}
		end = to
	}
}

// endBeforeFailure returns the end of the phrase s[:end], without a report of a failure that starts after from.
// Such a report helps to tell an error from a value. It may still be part of a passphrase, so it is masked with the value.
func endBeforeFailure(s string, from, end int) int {
	for i := from; i < end; i++ {
		if s[i] == ' ' && startsFailure(s, i+1) {
			return from + len(strings.TrimRight(s[from:i], " ,;-"))
		}
	}
	return end
}

// continuesError tells the next link of an error chain from a value, after a secret's name at key and a colon.
// The text after the colon starts at from. Its first word ends at to, and its phrase at end.
func continuesError(s string, key, from, to, end int) bool {
	first, next := wordAt(s, from), skip(s, end, isBlank)
	isCutByFailure := next > end && startsFailure(s, next)
	switch {
	case startsFailure(s, from):
		return true
	case isHTTPError(s, from, to):
		return true
	case end == to && next > end && quoteLength(s, next) > 0 && isName(byteAt(s, next+quoteLength(s, next))): // secret "db" not found
		return true
	case end == to && !isCutByFailure && byteAt(s, to) != ':' && byteAt(s, next) != '/': // a single word
		return false
	case isArticle(first):
		return isCutByFailure || wrapsError(lineBefore(s, key, 48))
	}
	goesOn := strings.IndexByte(":/\"'\\", byteAt(s, next)) >= 0 && !endsLine(s, end) // with a cause, a path or a name
	hasSubject := isListed(errorSubjects, first) && (goesOn || isSentence(s, from, end) || isListed(errorOpeners, first))
	readsAsError := goesOn || isCutByFailure || hasParticiple(s[from:end])
	return hasSubject || isNotValue(first) || isListed(adviceVerbs, first) || (readsAsError && wrapsError(lineBefore(s, key, 48)))
}

// isHTTPError reports whether the word s[from:to] starts a status such as "503 Service Unavailable".
func isHTTPError(s string, from, to int) bool {
	code := s[from:to]
	isCode := len(code) == len("503") && all(code, isDigit) && (code[0] == '4' || code[0] == '5')
	return isCode && byteAt(s, to) == ' ' && isUpper(byteAt(s, to+1))
}

// hasParticiple recognises a report without a verb, such as "rate limited".
func hasParticiple(phrase string) bool {
	return strings.HasSuffix(phrase, "ed") || strings.Contains(phrase, "ed ")
}

// namesObject reports whether s[from:to] is an object's name after its kind, as in `secret "db-password": watch closed`.
func namesObject(s string, from, to int) bool {
	name, key := s[from:to], keyStart(s, from, to)
	if !isHyphenatedName(name) && !(key < from && isObjectName(name)) {
		return false
	}
	before, isSeparate := strings.CutSuffix(lineBefore(s, key, 32), " ")
	kind := before[len(strings.TrimRightFunc(before, unicode.IsLetter)):]
	return isSeparate && isListed(objectKinds, kind)
}

// isSentence reports whether the phrase s[from:to] has a word such as "is" or "the", or goes on to report a failure.
func isSentence(s string, from, to int) bool {
	return slices.ContainsFunc(strings.Fields(s[from:to]), isNotValue) || startsFailure(s, skip(s, to, isBlank))
}

func isArticle(word string) bool { return isListed([]string{"a", "an", "the"}, word) }

// wrapsError reports whether one of the last words before a secret's name is a verb such as "read" or "getting".
func wrapsError(before string) bool {
	const reach = 4
	words := strings.Fields(before[strings.LastIndexAny(before, `:;,"'=[({`)+1:])
	for _, word := range slices.Backward(words[max(0, len(words)-reach):]) {
		if isListed(quotingWords, word) {
			return false
		}
		if slices.ContainsFunc(wrappingVerbs, func(stem string) bool { return hasPrefixFold(word, stem) && len(word) <= len(stem)+len("ying") }) {
			return true
		}
	}
	return false
}
