package redact

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// unknownText finds all that is not known to be harmless in a text. Each line is judged alone, so that a log is masked
// in a capture as its lines are in a report.
func unknownText(s string) (spans []span) {
	var l line
	for offset := 0; offset < len(s); offset += len(l.text) + 1 {
		l.text, _, _ = strings.Cut(s[offset:], "\n")
		l.lower, l.pieces = "", appendPieces(l.pieces[:0], l.text)
		l.keepHarmless()
		l.maskCompanions()
		spans = l.appendMasked(spans, offset)
	}
	return spans
}

type line struct {
	text   string
	lower  string // text in lower case, once it is needed
	pieces []piece
	// isAboutLogin says that A/B may be a user and a password, as Oracle writes them.
	isAboutLogin bool
}

// A position is what the pieces before a piece say about it.
type position struct {
	label    label
	isPlural bool
	listEnd  int // the label covers the pieces before this offset
}

// keepHarmless marks the pieces that are harmless by their shape or their position, and their repetitions.
func (l *line) keepHarmless() {
	var names []string
	for i := range l.pieces {
		l.pieces[i].isKept = hasHarmlessShape(l.pieces[i].text)
	}
	if !slices.ContainsFunc(l.pieces, func(p piece) bool { return !p.isKept || isLongNumber(p.text) }) {
		return
	}
	l.isAboutLogin = strings.Contains(l.text, "/") && aboutLogin().MatchString(l.text)
	var at position
	for i := range l.pieces {
		p := &l.pieces[i]
		isName := !p.isKept && l.isHarmlessAt(i, at.label)
		if isName {
			p.isKept, names = true, append(names, p.text)
		}
		if at.label == credentialLabel && isLongNumber(p.text) && !l.isJSONValue(i) {
			p.isKept = false
		}
		at = l.positionAfter(i, at, isName)
	}
	const mostNames = 64 // bounds the work on a long line
	names = names[:min(len(names), mostNames)]
	for i := range l.pieces {
		p := &l.pieces[i]
		p.isKept = p.isKept || slices.Contains(names, p.text)
	}
}

// isLongNumber reports whether a number could be a PIN or a one-time code.
func isLongNumber(s string) bool { return len(s) >= 6 && all(s, isDigit) }

// positionAfter returns the position of the piece after i. wasName says that its own position made piece i harmless.
func (l *line) positionAfter(i int, at position, wasName bool) position {
	if i+1 == len(l.pieces) {
		return position{}
	}
	p, next := &l.pieces[i], &l.pieces[i+1]
	switch {
	case next.from < at.listEnd:
		return at
	case p.within == urlPath: // /hooks/X is a token
		return position{}
	case at.label != noLabel && next.gap == "/", at.label == credentialLabel && next.isJoined(): // NAMESPACE/NAME, USER:PASSWORD
		return at
	}
	var own position
	if !wasName && p.isKept {
		own.label, own.isPlural = labelOf(l.textOf(i-1), p.text)
	}
	if own.label != noLabel && own.label != credentialLabel && l.mayBeUser(i) {
		own = position{}
	}
	isInList := strings.Trim(next.gap, `\"' `) == "," || (next.isJoined() && own.label == noLabel)
	switch {
	case at.label != noLabel && at.label != credentialLabel && isInList:
		return position{label: at.label, isPlural: true}
	case own.label != noLabel:
		if own.listEnd = l.listEnd(i, own); own.listEnd > 0 && hasLabelValues(p.text) {
			own.label = settingLabel
		}
		return own
	case fillers[p.text], all(p.text, isDigit) && next.gap == " (", listWords[p.text] && at.isPlural:
		return at
	case at.label == nameLabel && listWords[next.text]: // assigned POD to NODE
		return position{label: nameLabel, isPlural: true}
	}
	return position{}
}

// mayBeUser reports whether piece i and the next one may be a user and a password, as in app:X.
func (l *line) mayBeUser(i int) bool {
	switch next := &l.pieces[i+1]; next.gap {
	case ":":
		return !l.isInGoValue(i)
	case "/": // otherwise KIND/NAME
		return l.isAboutLogin
	case "|", ",", ";", `\`: // these separate two values, not a label and its value
		return true
	default:
		return next.isJoined()
	}
}

// aboutLogin matches the words for a login, in any inflection. "Authorization" and "authority" are none.
var aboutLogin = lazyregexp.New(`(?i)authenticat|auth\b|credential|passw|sqlplus|\b(log|sign)(g?ing|g?ed|s)?[ _-]?(in|on)s?\b`)

// isInGoValue reports whether piece i is in a printed struct or map, and not in a quotation there. Such a value has
// no space after its keys, as in {Name:web Namespace:shop}.
func (l *line) isInGoValue(i int) bool {
	const farthest = 400 // bounds the work on a long line
	from := l.pieces[i].from
	before := l.text[max(0, from-farthest):from]
	unquoted := before[strings.LastIndexAny(before, "\"'`")+1:]
	return strings.ContainsAny(unquoted, "{}") || strings.Contains(unquoted, "map[")
}

// listEnd returns where the values end that the label at piece i announces, or 0 for a single one.
func (l *line) listEnd(i int, at position) int {
	const longest = 400
	p, next := &l.pieces[i], &l.pieces[i+1]
	rest := l.text[next.from:min(len(l.text), next.from+longest)]
	if at.label == settingLabel {
		if next.gap[0] != '=' {
			return 0
		}
		return next.from + strings.IndexByte(rest+" ", ' ')
	}
	if !strings.ContainsAny(next.gap, "[{(") || !(at.isPlural || hasLabelValues(p.text) || at.label == credentialLabel) {
		return 0
	}
	if n := strings.IndexAny(rest, "[]{}()"); n >= 0 && strings.IndexByte("]})", rest[n]) >= 0 {
		return next.from + n
	}
	return 0
}

// hasLabelValues reports whether a word announces keys and values that may have any case, as in taint {gpu: A100}.
func hasLabelValues(word string) bool {
	_, word = cutLastWord(word)
	return slices.Contains([]string{"taint", "selector", "label", "toleration"}, strings.TrimSuffix(word, "s"))
}

func (l *line) textOf(i int) string {
	if i < 0 || i >= len(l.pieces) {
		return ""
	}
	return l.pieces[i].text
}

// isHarmlessAt judges a piece that is not made of known words.
func (l *line) isHarmlessAt(i int, at label) bool {
	p := &l.pieces[i]
	text, after := p.text, l.text[p.to:]
	switch p.within {
	case userInfo:
		return l.isUserName(i)
	case filePath:
		return all(text, func(c byte) bool { return isName(c) || c == '+' })
	case urlHost:
		return all(text, isName)
	case apiPath:
		return isNameLike(text)
	case urlPath:
		return isGeneratedName(text) || (isHostName(text) && isTermLike(text))
	case qualified:
		isARNOrTag := p.gap == ":" || strings.Contains(l.text[:p.from], "arn:aws")
		return isNameLike(text) || isTermLike(text) || (isARNOrTag && all(text, isName))
	}
	switch {
	case at.admits(text), isFlag(text), isKey(text, after), l.introducesStandIn(i):
		return true
	case isNameLike(text) && hasVerdict(after) && (at != credentialLabel || l.followsKindOfSecret(i)):
		return true
	case at == credentialLabel:
		isBootstrapTokenID := len(text) == len("abcdef") && isNameLike(text) && l.textOf(i-2) == "token" && l.textOf(i-1) == "ID"
		return isBootstrapTokenID || (l.isNamespacedName(i) && l.followsKindOfSecret(i))
	case isHostName(text), isGeneratedName(text), identifier().MatchString(text), l.isInAddress(i), l.isInHeader(i), l.isID(i):
		return true
	case l.isNamespacedName(i) && (p.gap != "/" || !l.isAboutLogin):
		return true
	case strings.HasSuffix(l.text[:p.from], "[ERROR "), strings.HasSuffix(l.text[:p.from], "[WARNING "): // a check of kubeadm
		return all(text, isName) && byteAt(after, 0) == ']'
	case errorCode().MatchString(text):
		return byteAt(after, 0) == ':' || i <= 1 || p.gap == ": " || isDigit(byteAt(after, 1))
	}
	flag, _ := labelOf("", rejectingFlag(after))
	return flag == settingLabel && flag.admits(text)
}

// isKey recognises the name of a field or a variable, which is a part of the message's format.
func isKey(text, after string) bool {
	hasValue := !separators[byteAt(after, 1)] || quoteLength(after, 1) > 0 // unlike the padding of base64
	isAssigned := byteAt(after, 0) == '=' && hasValue
	value, isQuotedKey := strings.CutPrefix(strings.TrimLeft(after, `\`), `":`)
	isInJSON := isQuotedKey && !isBlank(byteAt(value, 0))
	isMember := isAssigned && isNameLike(text) && startsURL(after[1:]) // of etcd's --initial-cluster
	return isMember || ((isAssigned || isInJSON) && all(text, func(c byte) bool { return isLetter(c) || separatesWords(c) }))
}

func startsURL(s string) bool { return strings.HasPrefix(s[skip(s, 0, isLower):], "://") }

// introducesStandIn reports whether a piece is a program whose arguments were left out, or the name of a masked secret.
func (l *line) introducesStandIn(i int) bool {
	text, next := l.pieces[i].text, l.textOf(i+1)
	isProgram := strings.HasPrefix(next, standInPrefix+string(Arguments))
	isSecretsName := classify(text) != harmless && (HasStandIn(next) || byteAt(l.text, l.pieces[i].to) == ':' || strings.EqualFold(l.textOf(i-1), "name"))
	return all(text, isName) && (isProgram || isSecretsName)
}

// isUserName reports whether an e-mail address is the name of one of the cluster's users, as in `User "jane@example.com" cannot list`.
func (l *line) isUserName(i int) bool {
	_, word := cutLastWord(l.textOf(i - 1))
	isAddress := i+1 < len(l.pieces) && l.pieces[i+1].gap == "@" && isHostName(l.pieces[i+1].text)
	return isAddress && !l.pieces[i].isJoined() && (word == "user" || word == "username") && all(l.pieces[i].text, isName)
}

// followsKindOfSecret reports whether the name that piece i belongs to follows "secret" or a workqueue's "key".
func (l *line) followsKindOfSecret(i int) bool {
	isKind := func(text string) bool {
		_, word := cutLastWord(text)
		return word == "secret" || word == "key"
	}
	return isKind(l.textOf(i-1)) || (l.pieces[i].gap == "/" && isKind(l.textOf(i-2)))
}

// isNamespacedName reports whether a piece is one half of NAMESPACE/NAME, or the kubelet's NAME_NAMESPACE(UID).
func (l *line) isNamespacedName(i int) bool {
	p := &l.pieces[i]
	switch {
	case !isNameLike(p.text):
		return false
	case strings.Contains(p.text, "_"):
		return byteAt(l.text, p.to) == '('
	case p.gap == "/":
		return isLower(p.text[0]) && isNameLike(l.textOf(i-1)) && l.pieces[max(0, i-1)].isKept
	}
	return i+1 < len(l.pieces) && l.pieces[i+1].gap == "/" && isLower(p.text[0]) && isNameLike(l.pieces[i+1].text)
}

// isInAddress reports whether a piece is a host before its port, or a group of an IPv6 address.
func (l *line) isInAddress(i int) bool {
	p := &l.pieces[i]
	if port := l.textOf(i + 1); isNameLike(p.text) && byteAt(l.text, p.to) == ':' && isDigit(byteAt(l.text, p.to+1)) {
		if _, err := strconv.ParseUint(port, 10, 16); err == nil {
			return true
		}
	}
	inAddress := func(c byte) bool { return isHex(c) || c == ':' }
	from := p.from
	for from > max(0, p.from-len(uuidLayout)) && inAddress(l.text[from-1]) {
		from--
	}
	return len(p.text) == 4 && isIPAddress(strings.TrimSuffix(l.text[from:skip(l.text, p.to, inAddress)], ":"))
}

// isInHeader reports whether a piece is the host or the program in the header of a syslog line: TIME HOST PROGRAM[PID]: MESSAGE.
func (l *line) isInHeader(i int) bool {
	const longestHeader = 12 // pieces
	isProgram := func(i int) bool {
		if i >= len(l.pieces) {
			return false
		}
		after := l.text[l.pieces[i].to:]
		pid := skip(after, 1, isDigit)
		return (byteAt(after, 0) == '[' && pid > 1 && strings.HasPrefix(after[pid:], "]:")) || l.pieces[i].text == "kernel"
	}
	return i > 0 && i < longestHeader && all(l.pieces[i].text, isName) && (isProgram(i) || (isMeasure(l.textOf(i-1)) && isProgram(i+1)))
}

// isID recognises the IDs that need no label, if the line is about what they identify and not about credentials.
func (l *line) isID(i int) bool {
	const containerID, staticPodUID, memberID, shortContainerID, checksum = 64, 32, 16, 13, 8
	p := &l.pieces[i]
	n := len(p.text)
	if !isUUID(p.text) && !isLowerHex(p.text) {
		return false
	}
	if l.lower == "" {
		l.lower = strings.ToLower(l.text)
	}
	mentions := func(words string) bool {
		return slices.ContainsFunc(strings.Fields(words), func(word string) bool { return strings.Contains(l.lower, word) })
	}
	switch {
	case p.gap == "(" && strings.Contains(l.textOf(i-1), "_"): // the kubelet's NAME_NAMESPACE(UID)
		return isUUID(p.text) || n == staticPodUID
	case n == containerID:
		return mentions("container sandbox crio cri-o crictl runc docker cgroup cni shim portforward forwarding")
	case isUUID(p.text) && strings.Contains(lineBefore(l.text, p.from, len(uuidLayout)), "UID "):
		return true
	case mentions("passw token secret credential auth key"):
		return false
	case isUUID(p.text):
		return mentions("uid sandbox volume filesystem")
	case n <= checksum:
		return true
	}
	return n <= memberID && (mentions("raft member peer leader term etcd cluster vote started lost") || (n <= shortContainerID && mentions("container image running exited")))
}

func (l *line) appendMasked(spans []span, offset int) []span {
	for i := range l.pieces {
		if p := &l.pieces[i]; !p.isKept {
			from, to := l.withSymbols(p)
			spans = append(spans, span{offset + from, offset + to, Unknown})
		}
	}
	return spans
}

// withSymbols returns the extent of a masked piece with the symbols that may be part of a password, and with base64's padding.
func (l *line) withSymbols(p *piece) (from, to int) {
	isSymbol := func(c byte) bool { return strings.IndexByte("!#$*+^~", c) >= 0 }
	for from = p.from; isSymbol(byteAt(l.text, from-1)); {
		from--
	}
	to = skip(l.text, p.to, isSymbol)
	if padded := skip(l.text, to, func(c byte) bool { return c == '=' }); padded-to == 2 || byteAt(l.text, padded) <= ' ' {
		to = padded
	}
	return from, to
}
