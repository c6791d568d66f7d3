package redact

import (
	"slices"
	"strings"
)

// The lengths from which a string counts as long, in letters and digits.
const (
	minRandom      = 16
	minWithSymbols = 12 // including them: a password's symbols and base64's padding occur in no name
	minHex         = 20 // etcd's member and cluster IDs have 16 digits, and AWS resource IDs 17
)

const (
	passwordSymbols = "!#$^*"
	// joiners can be part of a secret: those of base64 in both alphabets, and of generated passwords.
	joiners = "+/_-~%@&" + passwordSymbols
)

var compoundBytes = *byteSet(func(c byte) bool { return isAlnum(c) || strings.IndexByte(joiners, c) >= 0 })

// An alphabet is what a random string is made of. The narrower it is, the more identifiers share it.
type alphabet int

const (
	mixedCase alphabet = iota
	singleCase
	hexadecimal
	uuid
)

// A candidate is a random string, which is a secret unless its surroundings show it to be an identifier.
type candidate struct {
	from, to int
	alphabet alphabet
}

// randomStrings finds the long random strings that are not identifiers.
func randomStrings(s string) (spans []span) {
	var identifiers map[string]bool
	for _, c := range candidates(s) {
		if !c.isIdentifier(s) {
			spans = append(spans, span{c.from, c.to, Token})
		} else if c.alphabet == hexadecimal {
			if identifiers == nil {
				identifiers = map[string]bool{}
			}
			identifiers[s[c.from:c.to]] = true
		}
	}
	// An error chain often repeats an ID without its label.
	return slices.DeleteFunc(spans, func(p span) bool { return identifiers[s[p.from:p.to]] })
}

// candidates searches each compound of a text: a stretch of letters, digits and joiners.
func candidates(s string) (found []candidate) {
	for i := 0; i < len(s); {
		end := i
		for end < len(s) && compoundBytes[s[end]] {
			end++
		}
		switch {
		case s[i] == '\\':
			if end = afterBackslashes(s, i); byteAt(s, end) == 'x' && isHex(byteAt(s, end+1)) && isHex(byteAt(s, end+2)) {
				end += len("x2d")
			}
		case end-i < minWithSymbols-len("=="):
		case strings.HasSuffix(s[i:end], "-----BEGIN"):
			end = afterPublicPEM(s, end)
		default:
			found = appendCandidates(found, s, i, end)
		}
		i = max(end, i+1)
	}
	return found
}

// afterPublicPEM skips a certificate or a public key, given the end of "-----BEGIN".
func afterPublicPEM(s string, i int) int {
	const longest = 16 << 10
	if rest := s[i:min(len(s), i+longest)]; strings.HasPrefix(rest, " CERTIFICATE") || strings.HasPrefix(rest, " PUBLIC KEY") {
		return i + max(0, strings.Index(rest, "-----END"))
	}
	return i
}

// appendCandidates searches the compound s[from:to]. A string of one case is a single run of letters and digits.
// One of mixed case is a chain of runs, which a word ends: the rest of a URL's path stays readable.
func appendCandidates(found []candidate, s string, from, to int) []candidate {
	chain := candidate{from: -1}
	endChain := func() {
		if chain.from >= 0 {
			if c, ok := mixedCaseCandidate(s, chain, from, to); ok {
				for len(found) > 0 && found[len(found)-1].from >= c.from { // its runs
					found = found[:len(found)-1]
				}
				found = append(found, c)
			}
		}
		chain.from = -1
	}
	for i := from; i < to; {
		end := skip(s[:to], i, isAlnum)
		switch run := s[i:end]; {
		case isPercentEscape(s, i):
			end = i + len("%2F")
		case run == "":
			end++
		case len(run) == 8 && startsWithUUID(s[i:]):
			endChain()
			end = i + len(uuidLayout)
			found = append(found, candidate{i, end, uuid})
		case isHexRun(run):
			endChain()
			if len(run) >= minHex && some(run, isLetter) && some(run, isDigit) {
				found = append(found, candidate{i, end, hexadecimal})
			}
		case chain.from < 0 && len(run) < minRandom && !some(run, isUpper):
		default:
			t := textureOf(run)
			if len(run) >= minRandom && t.isRandom() {
				c := candidate{i, end, singleCase}
				if t.mixesCase() {
					c.alphabet = mixedCase
				}
				found = append(found, c)
			}
			if t.isWord() {
				endChain()
			} else if t.upper > 0 {
				if chain.to = end; chain.from < 0 {
					chain.from = i
				}
			}
		}
		i = end
	}
	endChain()
	return found
}

// mixedCaseCandidate judges a chain within the compound s[from:to], and extends it over its short ends and its padding.
func mixedCaseCandidate(s string, c candidate, from, to int) (candidate, bool) {
	const shortEnd = 5
	if c.from-from <= shortEnd && !strings.Contains(s[from:c.from], "/") && s[from] != '-' {
		c.from = from
	}
	if to-c.to <= shortEnd && !strings.ContainsAny(s[c.to:to], "/@&") {
		c.to = to
	}
	text := s[c.from:c.to]
	t := textureOf(text)
	padding := skip(s, c.to, func(c byte) bool { return c == '=' })
	padded := padding > c.to && (padding-c.from)%4 == 0 && !isAlnum(byteAt(s, padding))
	if padded {
		c.to = padding
	}
	hasSymbols := t.digits > 0 && (padded || strings.ContainsAny(strings.TrimLeft(text, "*$"), passwordSymbols))
	hasLongRuns := 4*t.pairs >= 3*t.length() // unlike Standard_NC24ads_A100_v4
	long := (t.length() >= minRandom && hasLongRuns) || (c.to-c.from >= minWithSymbols && hasSymbols)
	return c, long && t.mixesCase() && t.isRandom()
}

// isHexRun reports whether a run is a long hexadecimal number of one case, perhaps after a short prefix as in 0x, pod or vol.
func isHexRun(run string) bool {
	const longestPrefix = 4
	if len(run) < minRandom {
		return false
	}
	digits := run[longestPrefix:]
	return all(digits, isHex) && !(some(digits, isUpper) && some(digits, isLower))
}

const uuidLayout = "00000000-0000-0000-0000-000000000000"

func startsWithUUID(s string) bool {
	for i := range len(uuidLayout) {
		if c := byteAt(s, i); (uuidLayout[i] == '-' && c != '-') || (uuidLayout[i] != '-' && !isHex(c)) {
			return false
		}
	}
	return !isAlnum(byteAt(s, len(uuidLayout)))
}
