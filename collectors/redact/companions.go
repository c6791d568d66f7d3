package redact

import (
	"strconv"
	"strings"
)

// maskCompanions masks harmless pieces that belong to a secret.
func (l *line) maskCompanions() {
	l.maskEncodedBytes()
	for i := 1; i < len(l.pieces); i++ {
		p, key := &l.pieces[i], &l.pieces[i-1]
		if p.within == userInfo && l.isMailbox(i) && !l.isUserName(i) {
			p.isKept = false
		}
		if p.gap == ":" && key.within == userInfo && byteAt(l.text, p.to) == '@' && !HasStandIn(p.text) { // USER:PASSWORD@
			p.isKept = false
		}
		// Nothing says what the value of an unknown key is, as in kennwort=admin.
		isValue := strings.Trim(p.gap, `\"'`) == "=" || (strings.Trim(p.gap, `\"`) == ":" && strings.HasSuffix(p.gap, `"`))
		if isValue && key.within == plain && p.within == plain && !key.isJoined() && !IsMadeOfWords(key.text) && !isPlainValue(p.text) && !startsURL(l.text[p.from:]) {
			at, _ := labelOf("", key.text)
			p.isKept = p.isKept && at != noLabel && at != credentialLabel
		}
	}
	l.maskPhrases()
}

// isMailbox reports whether a piece is the first half of an e-mail address.
func (l *line) isMailbox(i int) bool {
	return i+1 < len(l.pieces) && l.pieces[i+1].gap == "@" && !l.pieces[i].isJoined() && !HasStandIn(l.pieces[i].text) &&
		isHostName(l.pieces[i+1].text) && !strings.HasSuffix(l.pieces[i+1].text, ".invalid")
}

func isPlainValue(s string) bool {
	return len(s) <= shortWord || (isMeasure(s) && !isLongNumber(s)) || isNotValue(s) || HasStandIn(s) || isHostName(s)
}

// isJSONValue reports whether piece i follows a quoted key without quotes of its own. A stand-in there would break the syntax.
func (l *line) isJSONValue(i int) bool {
	gap := strings.TrimRight(l.pieces[i].gap, " [")
	return strings.HasSuffix(gap, `":`)
}

// maskEncodedBytes masks text that is printed as the numbers of its bytes, such as [115 101 115 97 109 101].
func (l *line) maskEncodedBytes() {
	const shortest = 6
	for start := 0; start < len(l.pieces); start++ {
		end := start
		for end < len(l.pieces) && isPrintableByte(l.pieces[end].text) && (end == start || strings.Trim(l.pieces[end].gap, ` ,\`) == "") {
			end++
		}
		if end-start >= shortest {
			l.maskAsOne(start, end)
		}
		start = max(start, end-1)
	}
}

// isPrintableByte recognises an ASCII character in decimal, or in two hexadecimal digits.
func isPrintableByte(s string) bool {
	digits := strings.TrimPrefix(strings.TrimPrefix(s, "0x"), "x")
	if len(digits) == 2 && digits[0] >= '2' && digits[0] <= '7' && isHex(digits[1]) {
		return true
	}
	if len(s) > len("126") || !all(s, isDigit) {
		return false
	}
	n, _ := strconv.Atoi(s)
	return n >= ' ' && n <= '~'
}

// maskPhrases masks a whole quotation if half of its words are unknown, as in a passphrase, and the known pieces
// between unknown ones of a compound, as in base64.
func (l *line) maskPhrases() {
	const longestPhrase = 24
	for start := 0; start < len(l.pieces); start++ {
		first := &l.pieces[start]
		end, unknown := start, 0
		if isQuote(byteAt(l.text, first.from-1)) {
			for ; end < len(l.pieces) && end-start < longestPhrase && (end == start || l.pieces[end].gap == " "); end++ {
				if !l.pieces[end].isKept {
					unknown++
				}
			}
			isClosed := isQuote(byteAt(l.text, skip(l.text, l.pieces[end-1].to, isBackslash)))
			if isClosed && unknown > 1 && 2*unknown >= end-start {
				l.maskAsOne(start, end)
			}
		}
		if !first.isKept {
			last := start
			for end = start + 1; end < len(l.pieces) && l.pieces[end].isJoined() && !strings.Contains(l.pieces[end].gap, "@"); end++ {
				if !l.pieces[end].isKept {
					last = end
				}
			}
			l.maskAsOne(start, last+1)
			start = end - 1
		}
	}
}

func isQuote(c byte) bool { return c == '"' || c == '\'' || c == '`' }

// maskAsOne gives the pieces from start to before end one stand-in.
func (l *line) maskAsOne(start, end int) {
	for i := start; i < end; i++ {
		l.pieces[i].isKept = false
	}
	l.pieces[start].to = max(l.pieces[start].to, l.pieces[end-1].to)
}
