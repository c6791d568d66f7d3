package redact

import (
	"slices"
	"strings"
)

// A binding is how a value follows its name, from the least certain to the most.
type binding int

const (
	unbound  binding = iota
	prose            // token X
	colon            // token: X, which may be a link of an error chain
	argument         // --token X
	assigned         // token=X, "token": "X", or a name and a value field
)

// named finds the value of the word s[from:to], if that is the name of a secret and its binding is at least as certain as least.
func named(s string, from, to int, least binding) span {
	name := s[from:to]
	if name[0] == '-' && isLetter(byteAt(name, 1)) && least <= argument {
		if found := shortPassword(s, from, to); found.kind != "" || HasStandIn(name) {
			return found
		}
	}
	c := classify(name)
	if (len(name) == len("key") || c == secretOrName) && isSecondWordOfKey(s, from, to) {
		c = token
	}
	if c == harmless {
		if least > argument {
			return span{}
		}
		if name == "argument" {
			return rejectedArgument(s, to)
		}
		return positional(s, from, to)
	}
	if HasStandIn(name) {
		return span{}
	}
	how, at := bind(s, from, to)
	if how <= prose {
		if found := inMarkup(s, from, to, c); found.kind != "" {
			return found
		}
	}
	if how == unbound || how < least {
		return span{}
	}
	start, end, quoted := valueAt(s, at, how == assigned && quoteLength(s, to) > 0 && !strings.HasSuffix(s[:at], "value="))
	if inBraces := bracedEnd(s, at); inBraces > 0 && how == assigned && (c == password || c == token) {
		start, end, quoted = at+1, inBraces, true
	}
	if !quoted && byteAt(s, from-1) == 0 && name[0] == '-' { // an argument, which may hold spaces
		end = skip(s, start, func(c byte) bool { return c != 0 && c != '\n' })
	}
	if c == authorization {
		return credentials(s, start, end, quoted)
	}
	if start >= end {
		return span{}
	}
	v, masked := s[start:end], end
	if isPlaceholder(v) || isPath(v) || isFileName(v) {
		return span{}
	}
	key := keyStart(s, from, to)
	isFirst := (how == colon || how == assigned) && isBlank(byteAt(s, at-1)) && startsLine(s, key)
	if !quoted && (how == colon || how == assigned) && mayHaveSpaces(c, v, isFirst) {
		masked = phraseEnd(s, end, isFirst)
	}
	fillsLine := !quoted && startsLine(s, key) && endsLine(s, masked)
	isSetPassword := c == password && fillsLine && s[start:masked] != "Required value" // of Kubernetes' validation
	isError := how == colon && !quoted && !isSetPassword && (isErrorText(s, start, masked) || (masked > end && namesObject(s, from, to)))
	if isNotValue(strings.TrimRight(v, ".:")) && (masked == end || isError) {
		return span{}
	}
	if how == argument && (v[0] == '-' || v[0] == '(' || v == "|" || v == ">" || all(v, isVariable) && !some(v, isDigit)) { // the command goes on, or usage text
		return span{}
	}
	if how == colon && name[0] == '-' && at == to+1 && (v == "env" || v == "file") { // keytool's -storepass:env NAME
		return span{}
	}
	after := end
	if quoted {
		after += quoteLength(s, end)
	}
	x := setting{key: name, value: v, how: how, quoted: quoted, last: endsLine(s, after)}
	mayBeOneName := how == colon && at == to+1 && !quoted && isObjectName(name) && isObjectName(v)
	isQuotedName := mayBeOneName && from > 0 && quoteLength(s, from-1) > 0 && quoteLength(s, end) > 0 // the role "token:reader"
	standsAlone := masked == end || isNotValue(wordAt(s, skip(s, end, isBlank)))
	isAddress := mayBeOneName && standsAlone && x.keyMayBeObject() && isPortOrVersion(v) // vault-token:8200
	x.alone = ((x.last && startsLine(s, key)) || isSetPassword) && !isQuotedName
	x.words = masked > end
	x.prefixed = byteAt(s, from-1) == '/'
	x.isError = isError || ((isQuotedName || isAddress) && c != password)
	x.spaced = how == assigned && isBlank(s[to]) && byteAt(s, skip(s, to, isBlank)) == '='
	x.column = how == prose && at > to+1 && s[to] != '=' && !strings.HasSuffix(s[:at], " is ")
	isErrorChain := how <= colon && len(v) < 16 && byteAt(s, end) == ':' && !(x.keyIsIdentifier() && x.isGenerated(8)) &&
		((c != password && !x.keyIsIdentifier()) || how == prose || isError)
	endsPath := how == prose && x.prefixed
	if c == account && !endsPath {
		if offset := x.passwordOffset(lineBefore(s, from, 32)); offset > 0 {
			return span{start + offset, end, Password}
		}
	}
	isGoType := how <= colon && strings.Contains(name, ".") && (byteAt(s, from-1) == '*' || strings.HasPrefix(name, "v1"))
	if isErrorChain || endsPath || isGoType {
		return span{}
	}
	var secret bool
	kind := Password
	switch c {
	case password:
		secret = x.holdsPassword()
	case token:
		if strings.HasPrefix(s[start:], "jwt,") { // etcd's --auth-token
			break
		}
		if hasSuffixFold(name, "token") {
			kind = Token
		}
		secret = x.holdsToken()
	case secretOrName:
		secret = x.holdsSecretItself()
	case secretName, account:
		secret = x.cannotNameSecret()
	case bearer:
		kind, secret = Token, how == prose && (len(v) >= 16 || len(v) >= 8 && looksGenerated(v)) && !isLocation(v) && !strings.Contains(v, `="`)
	case cookie:
		if !quoted {
			end = skip(s, start, func(c byte) bool { return c >= ' ' && c != '"' && c != '\\' && c != '\'' })
		}
		kind, secret = Token, how >= colon && strings.Contains(v, "=")
	case login:
		user, pw, _ := strings.Cut(v, ":")
		start += len(user) + 1
		secret = how >= argument && pw != "" && !isPlaceholder(pw) && takesPassword(name, user, lineBefore(s, from, 1000))
	}
	if !secret {
		return span{}
	}
	if quoted && c != cookie && (s[at-1] == '[' || s[at-1] == '{') {
		masked = listEnd(s, s[at:start], end)
	}
	return span{start, max(end, masked), kind}
}

// listEnd returns the end of the last value on a list's line, given the quote and the end of its first.
func listEnd(s, quote string, end int) int {
	for strings.HasPrefix(s[end:], quote+",") {
		next := skip(s, end+len(quote+","), isBlank)
		_, to, _ := valueAt(s, next, true)
		if !strings.HasPrefix(s[next:], quote) || !strings.HasPrefix(s[to:], quote) {
			break
		}
		end = to
	}
	return end
}

// keyQuoteLength returns the length of the quote that closes the key s[from:to], or 0. It may be a backtick.
func keyQuoteLength(s string, from, to int) int {
	if byteAt(s, from-1) == '`' && byteAt(s, to) == '`' {
		return 1
	}
	return quoteLength(s, to)
}

// keyStart returns where the key s[from:to] starts, including its opening quote.
func keyStart(s string, from, to int) int {
	quote := s[to : to+keyQuoteLength(s, from, to)]
	if strings.HasSuffix(s[:from], quote) {
		return from - len(quote)
	}
	return from
}

// mayHaveSpaces reports whether an unquoted value may go on after its first word.
func mayHaveSpaces(c class, first string, keyStartsLine bool) bool {
	switch c {
	case token:
		return keyStartsLine || !looksGenerated(first)
	case secretOrName:
		return !isNamespacedName(first) && (keyStartsLine || !looksGenerated(first))
	}
	return c == password
}

// isSecondWordOfKey recognises the end of "API key:" and "client secret =".
func isSecondWordOfKey(s string, from, to int) bool {
	if byteAt(s, from-1) != ' ' || !isListed([]string{"key", "secret"}, s[from:to]) {
		return false
	}
	if next := byteAt(s, skip(s, to+quoteLength(s, to), isBlank)); next != ':' && next != '=' {
		return false
	}
	before := lineBefore(s, from-1, 16)
	// Kubernetes' messages speak of many other keys, such as a session's or a Secret's.
	return endsInAny(before+s[from:to], "apikey", "accesskey", "licensekey", "apisecret", "clientsecret", "sharedsecret")
}

// takesPassword tells etcdctl --user root:PASSWORD from kubectl --user system:admin.
func takesPassword(flag, user, before string) bool {
	program := max(strings.LastIndex(before, "etcdctl"), strings.LastIndex(before, "curl "), strings.LastIndex(before, "ctr "))
	return flag == "--etcd-user" || strings.HasSuffix(flag, "-creds") || flag == "ETCDCTL_USER" || flag == "--user" && user == "root" ||
		strings.HasPrefix(flag, "-pass") && user == "pass" || // openssl, which also takes env:NAME and file:PATH
		flag == "--user" && program > strings.LastIndex(before, "kubectl")
}

// isSetting reports whether a value is a quantity or a time, which JSON decoders parse.
func isSetting(v string) bool {
	n := skip(v, 0, isDigit)
	return n > 0 && n < 8 && (len(v)-n <= 2 || n == 4 && len(v) >= 20 && v[4] == '-' && v[10] == 'T')
}

// isLocation reports whether a value is a URL or a source line.
func isLocation(v string) bool {
	return strings.Contains(v, "://") || strings.Contains(v, ".go:")
}

// bind returns how the name s[from:to] is followed by a value, and where that starts.
func bind(s string, from, to int) (binding, int) {
	if at := valueField(s, from, to); at > 0 {
		return assigned, at
	}
	if at := valueFlag(s, from, to); at > 0 {
		return assigned, at
	}
	isFlag := s[from] == '-'
	i := to
	if strings.HasPrefix(s[i:], "\x1b[0m") { // logrus colours its keys
		i += len("\x1b[0m")
	}
	quote := keyQuoteLength(s, from, i)
	if quote > 0 && strings.HasPrefix(s[i+quote:], "] =") { // config['password'] = X
		i++
	}
	at := skipBlanks(s, i+quote)
	switch c := byteAt(s, at); {
	case c == '=' && byteAt(s, at+1) == '>':
		return assigned, skip(s, at+2, isBlank)
	case c == '=' && byteAt(s, at+1) == '\\' && strings.HasSuffix(s[:afterBackslashes(s, at+1)], "u003e"): // the same in JSON
		return assigned, skip(s, afterBackslashes(s, at+1), isBlank)
	case c == '-' && arrowEnd(s, at) > 0:
		return colon, skip(s, arrowEnd(s, at), isBlank)
	case c == '=' && byteAt(s, at+1) == '=':
		return unbound, 0
	case c == '=' && at > i:
		return assigned, afterTripleQuote(s, skipBlanks(s, at+1))
	case c == ':' && at > i+quote && byteAt(s, at+1) == '=':
		return assigned, skipBlanks(s, at+2)
	case c == '=' && isBlank(byteAt(s, at+1)) && !isFlag: // or an empty value, and the next field
		return prose, at + 2
	case c == '=':
		return assigned, at + 1
	case c == ':' && quote > 0 && quoteLength(s, afterColon(s, at)) > 0:
		return assigned, afterColon(s, at)
	case c == ':' && quote > 0 && s[i+quote-1] == '"' && continuesJSON(s, afterColon(s, at)): // a bare stand-in would break the syntax
		return unbound, 0
	case c == ':' && (at == i+quote || !isFlag) && byteAt(s, from-1) != '/' && (byteAt(s, from-1) != ':' || isBlank(byteAt(s, at+1))):
		at = skipBlanks(s, at+1)
		if block := blockScalar(s, at); block > 0 {
			return assigned, block
		}
		if label := "Invalid value: "; strings.HasPrefix(s[at:], label) && quoteLength(s, at+len(label)) > 0 { // of Kubernetes' validation
			return assigned, at + len(label)
		}
		return colon, afterListOpening(s, at)
	case c == ',' && quote > 0 && isFlag: // in a JSON array
		at = skipSpace(s, at+1)
		if _, end, quoted := valueAt(s, at, true); quoted && byteAt(s, end+quote) != ':' { // not the next key
			return argument, at
		}
	case c == ',' && quote > 0 && byteAt(s, from-quote-1) == '(': // a pair of Python, or the arguments of a call
		at = skipBlanks(s, at+1)
		if _, end, quoted := valueAt(s, at, true); quoted && byteAt(s, end+quote) == ')' {
			return assigned, at
		}
	case quote > 0:
		if isFlag && at > i+quote && quoteLength(s, at) > 0 { // Go's %q of a slice
			return argument, at
		}
	case isFlag && c == 0:
		return argument, at + 1
	case isFlag:
		if at = skipSpace(s, i); strings.HasPrefix(s[at:], "- ") { // in a YAML list
			at += 2
		} else if at > skip(s, i, isBlank) && byteAt(s, skip(s, i, isBlank)) != '\\' { // the line ends
			break
		}
		if at > i {
			return argument, at
		}
	case at > i && strings.HasPrefix(s[at:], "is ") && hasPrefixFold(s[from:to], "pass"):
		return prose, at + len("is ")
	case at > i:
		return prose, at
	}
	return unbound, 0
}

// arrowEnd returns the end of "->" at i, escaped or not, if a blank follows it. Otherwise it returns 0.
func arrowEnd(s string, i int) int {
	if i+1 < len(s) {
		if c, end := unescape(s, i+1); c == '>' && isBlank(byteAt(s, end)) {
			return end
		}
	}
	return 0
}

// afterColon returns where the value starts that follows the colon at i, or the first value of a list.
func afterColon(s string, i int) int { return afterListOpening(s, skipBlanks(s, i+1)) }

// skipBlanks skips spaces and tabs, escaped or not.
func skipBlanks(s string, i int) int {
	for {
		i = skip(s, i, isBlank)
		next := skip(s, i, isBackslash)
		if next == i || byteAt(s, next) != 't' {
			return i
		}
		i = next + 1
	}
}

// afterTripleQuote skips the first two of the three quotes that can open a string in TOML.
func afterTripleQuote(s string, i int) int {
	if n := quoteLength(s, i); n > 0 && strings.HasPrefix(s[i+n:], s[i:i+n]) && strings.HasPrefix(s[i+2*n:], s[i:i+n]) {
		return i + 2*n
	}
	return i
}

// blockScalar returns where the text of a YAML block starts if its header is at i, and otherwise 0.
func blockScalar(s string, i int) int {
	if i >= len(s) {
		return 0
	}
	c, end := unescape(s, i)
	if byteAt(s, end) == '-' || byteAt(s, end) == '+' {
		end++
	}
	if text := skipSpace(s, end); (c == '|' || c == '>') && text > skip(s, end, isBlank) && s[text-1] == ' ' && byteAt(s, text) != '-' {
		return text
	}
	return 0
}

// afterListOpening skips the start of a list, as JSON and Go print the values of an HTTP header.
func afterListOpening(s string, i int) int {
	for _, opening := range [...]string{"[]string{", "["} {
		if strings.HasPrefix(s[i:], opening) {
			return i + len(opening)
		}
	}
	return i
}

// skipSpace skips white space, escaped or not, and a shell's line continuations.
func skipSpace(s string, i int) int {
	for i < len(s) {
		switch next := skip(s, i, isBackslash); {
		case next > i && strings.IndexByte("nrt\n", byteAt(s, next)) >= 0 && next < len(s):
			i = next + 1
		case isBlank(s[i]) || s[i] == '\n' || s[i] == '\r':
			i++
		default:
			return i
		}
	}
	return i
}

// valueField returns where the value starts if s[from:to] is the name of an EnvVar or
// an HTTP header, in JSON, YAML, XML or Go's syntax, and otherwise 0.
func valueField(s string, from, to int) int {
	i := to + quoteLength(s, to)
	if byteAt(s, i) == ',' {
		i++
	}
	if i = skipSpace(s, i); strings.HasPrefix(s[i:], "+") || strings.HasPrefix(s[i:], "-") { // a line of a diff
		i = skipSpace(s, i+1)
	}
	if i += quoteLength(s, i); !hasPrefixFold(s[i:], "value") {
		return 0
	}
	i += len("value")
	quote := quoteLength(s, i)
	label := strings.TrimRight(lineBefore(s, from, 32), ` \"':=`)
	if i = skip(s, i+quote, isBlank); byteAt(s, i) != ':' && byteAt(s, i) != '=' || !hasSuffixFold(label, "name") && !strings.HasSuffix(label, "add key") {
		return 0
	}
	if i = skip(s, i+1, isBlank); quote > 0 && quoteLength(s, i) == 0 {
		return 0
	}
	return i
}

// credentials finds what follows the scheme of an Authorization header whose value is s[from:to].
func credentials(s string, from, to int, quoted bool) span {
	scheme := skip(s, from, isBase64URL)
	known := slices.Contains([]string{"basic", "bearer", "token", "negotiate", "ntlm", "apikey"}, strings.ToLower(s[from:scheme]))
	if !known && isUpper(byteAt(s, from)) && all(s[from:scheme], isLetter) && byteAt(s, scheme) == ' ' { // a vendor's own scheme
		next := s[scheme+1 : bareEnd(s, scheme+1)]
		known = len(next) >= 16 && looksGenerated(next)
	}
	if known && byteAt(s, scheme) == ' ' {
		if from = skip(s, scheme, isBlank); !quoted {
			to = bareEnd(s, from)
		}
	} else {
		known = false
	}
	if from >= to {
		return span{}
	}
	v := s[from:to]
	if isPlaceholder(v) || len(v) < 8 || strings.Contains(v, " ") || isLocation(v) ||
		!(known && (len(v) >= 16 || some(v[1:], isUpper)) || looksGenerated(v) && (known || len(v) >= 16)) {
		return span{}
	}
	return span{from, to, Token}
}

// rejectedArgument finds the value in pflag's `invalid argument "X" for "--token" flag`.
func rejectedArgument(s string, after int) span {
	from, to, quoted := valueAt(s, skip(s, after, isBlank), false)
	if !quoted || from == to || isPlaceholder(s[from:to]) || isPath(s[from:to]) {
		return span{}
	}
	i := to + quoteLength(s, to)
	if !strings.HasPrefix(s[i:], " for ") {
		return span{}
	}
	start, end, _ := valueAt(s, i+len(" for "), false)
	switch classify(s[start:end]) {
	case password:
		return span{from, to, Password}
	case token:
		return span{from, to, Token}
	}
	return span{}
}
