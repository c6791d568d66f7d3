package redact

import (
	_ "embed"
	"strings"
	"sync"
)

var (
	//go:embed words.txt
	generatedWords string
	//go:embed words_added.txt
	addedWords string
)

// vocabulary has the words that messages are made of, in lower case.
var vocabulary = sync.OnceValue(func() map[string]bool {
	words := make(map[string]bool, strings.Count(generatedWords, "\n")+strings.Count(addedWords, " "))
	for _, list := range []string{generatedWords, addedWords} {
		for line := range strings.Lines(list) {
			line, _, _ = strings.Cut(line, "#")
			for word := range strings.FieldsSeq(line) {
				word, isRemoved := strings.CutPrefix(word, "-")
				words[word] = !isRemoved
			}
		}
	}
	return words
})

// shortWord is the length up to which a word is too short to be a secret.
const shortWord = 3

// isWord reports whether the vocabulary has a word, in any case and perhaps inflected.
func isWord(word string) bool {
	const longest = 40
	if len(word) > longest {
		return false
	}
	var buffer [longest]byte
	lower := buffer[:len(word)]
	for i := range lower {
		if lower[i] = word[i]; isUpper(word[i]) {
			lower[i] |= 0x20
		}
	}
	words := vocabulary()
	if isKnown, isListed := words[string(lower)]; isListed {
		return isKnown
	}
	for _, ending := range [...]string{"s", "es", "d", "ed", "ing", "ly"} {
		if stem := len(word) - len(ending); stem > shortWord && string(lower[stem:]) == ending && words[string(lower[:stem])] {
			return true
		}
	}
	isPlural := strings.HasSuffix(word, "s") && !strings.HasSuffix(word, "ss")
	return isPlural && all(word, isLower) && isRunTogether(word, mostInResource)
}

// mostInResource is how many words the name of a resource has at most, as in volumesnapshotcontents.
const mostInResource = 4

// isRunTogether reports whether s consists of at most n known words.
func isRunTogether(s string, n int) bool {
	if vocabulary()[s] {
		return true
	}
	for i := shortWord; n > 1 && i < len(s)-shortWord; i++ {
		if vocabulary()[s[:i]] && isRunTogether(s[i:], n-1) {
			return true
		}
	}
	return false
}

// IsMadeOfWords reports whether a word or an identifier has only known words and small numbers.
// Examples are FailedAttachVolume, max_request_bytes, worker-12 and v1.Pod.
func IsMadeOfWords(s string) bool {
	if len(s) <= shortWord || isWord(s) {
		return true
	}
	if stem, ending, isContraction := strings.Cut(s, "'"); isContraction {
		return len(ending) <= len("ll") && (IsMadeOfWords(stem) || isWord(strings.TrimSuffix(stem, "n")))
	}
	if !all(s, isName) {
		return false
	}
	// Random text also falls into short parts, so real words must make up half of the letters and digits.
	inWords, others, last := 0, 0, ""
	for part := range strings.FieldsFuncSeq(s, func(r rune) bool { return separatesWords(byte(r)) }) {
		switch last = part; {
		case len(part) > 1 && isWord(part), isAPIVersion(part):
			inWords += len(part)
		case isMeasure(part) && len(part) <= len("65535"):
		default:
			known, rest, ok := measureCamelCase(part)
			if !ok {
				return false
			}
			inWords, others = inWords+known, others+rest
		}
	}
	// People end a password with a number, as in Server-Room-58. Names and identifiers that end so have one case.
	endsInNumber := len(last) > 1 && isDigit(last[len(last)-1]) && isDigit(last[len(last)-2]) && !isWord(last)
	if endsInNumber && some(s, isUpper) && some(s, isLower) {
		return false
	}
	return inWords+others > 0 && (inWords >= others || others <= shortWord+1)
}

// measureCamelCase returns how many characters of an identifier are in known words, and how many in short parts between them.
// It reports false if the identifier has a longer part that is unknown.
func measureCamelCase(s string) (inWords, others int, ok bool) {
	const longestIndex = 2 // as in eth10; admin123 is a password
	const longestAcronyms = len("EKSVPCCNI")
	if len(s) <= shortWord {
		return 0, len(s), true
	}
	for s != "" {
		n := firstPartLength(s)
		withDigits := skip(s, n, isDigit)
		switch part := s[:n]; {
		case withDigits > n && (isWord(s[:withDigits]) || (isAPIVersion(s[:withDigits]) && inWords+others == 0)): // x509, SHA256, v2store
			n = withDigits
			inWords += n
		case isDigit(s[0]) && (n > longestIndex || (isLower(byteAt(s, n)) && inWords+others > 0)): // or p4ssword
			return 0, 0, false
		case n >= shortWord && isWord(part):
			inWords += n
		case n <= shortWord || (all(part, isUpper) && n <= longestAcronyms && n < len(s)):
			others += n
		default:
			return 0, 0, false
		}
		s = s[n:]
	}
	return inWords, others, inWords > others
}

// firstPartLength returns the length of the number, acronym or word with which camel case starts.
func firstPartLength(s string) int {
	if isDigit(s[0]) {
		return skip(s, 0, isDigit)
	}
	capitals := skip(s, 0, isUpper)
	end := skip(s, capitals, isLower)
	isPluralAcronym := s[capitals:end] == "s" // PodIPs
	if capitals > 1 && end > capitals && !isPluralAcronym {
		return capitals - 1 // CSINode
	}
	return end
}

// isAPIVersion recognises v1, v2beta1 and the like.
func isAPIVersion(s string) bool {
	if byteAt(s, 0) != 'v' || !isDigit(byteAt(s, 1)) {
		return false
	}
	stage := strings.Trim(s[1:], "0123456789")
	return len(s) <= len("v10alpha10") && (stage == "" || stage == "alpha" || stage == "beta")
}
