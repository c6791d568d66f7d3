package redact

import "strings"

// commonSuccessors lists, for each letter from a to z, the letters that often follow it. These are the 300 most
// frequent of the 676 pairs in the vocabulary of k8s.io/api, and cover 98% of the pairs in it.
var commonSuccessors = [26]string{
	"bcdfgiklmnprstuvwyz", "aeilorsu", "acehiklorstuy", "adeilmnorsuy", "abcdefgilmnopqrstvwxy", "aefilorstuy", "aeghilnorsu",
	"aeiotuy", "abcdefgklmnopqrstvxz", "e", "einsu", "acdefilopstuvy", "abeimopsu", "acdefgiklmnostuvy", "abcdfgijklmnoprstuvwxy",
	"adehiloprstu", "u", "abcdefgiklmnoprstuvwy", "acefhiklmnoprstuy", "acdefhilorstuwy", "abcdefgilmnoprst", "aeio", "aehinors",
	"aceipt", "ceimnpst", "ae",
}

// A texture counts what tells generated text from words and program identifiers.
type texture struct {
	upper, lower, digits int
	pairs                int // of adjacent letters and digits
	// surprises has one for each change between letters and digits and for each hump of camel case,
	// and two for each rare pair of letters.
	surprises int
}

func textureOf(s string) (t texture) {
	inCapitals := 0 // of the surprises
	for i := 0; i < len(s); i++ {
		c := s[i]
		switch {
		case isPercentEscape(s, i):
			i += 2
			continue
		case isUpper(c):
			t.upper++
		case isLower(c):
			t.lower++
		case isDigit(c):
			t.digits++
		default:
			continue
		}
		next := byteAt(s, i+1)
		if !isAlnum(next) {
			continue
		}
		t.pairs++
		startsHump := isUpper(next) && (isLower(c) || isLower(byteAt(s, i+2)))
		switch {
		case isDigit(c) != isDigit(next), startsHump:
			t.surprises++
		case isLetter(c) && strings.IndexByte(commonSuccessors[(c|0x20)-'a'], next|0x20) < 0:
			if t.surprises += 2; isUpper(next) {
				inCapitals += 2
			}
		}
	}
	if mayHaveAcronyms := t.digits <= 1 && 3*t.lower >= t.length(); mayHaveAcronyms { // AmazonEKSVPCCNIRole
		t.surprises -= inCapitals
	}
	return t
}

func (t texture) length() int { return t.upper + t.lower + t.digits }

// isRandom draws the line at 0.6 surprises for each pair. Random letters, with or without digits, have about 1, and camel case 0.2.
func (t texture) isRandom() bool { return t.pairs > 0 && 10*t.surprises >= 6*t.pairs }

// isWord reports whether a run of letters and digits reads like one or more words.
func (t texture) isWord() bool { return t.upper+t.lower >= 4 && 4*t.surprises <= t.pairs }

// mixesCase is false for the name of any Kubernetes object, and for a name that merely follows a capitalised word.
func (t texture) mixesCase() bool { return 10*min(t.upper, t.lower) >= t.length() }

func isPercentEscape(s string, i int) bool {
	return s[i] == '%' && isHex(byteAt(s, i+1)) && isHex(byteAt(s, i+2))
}
