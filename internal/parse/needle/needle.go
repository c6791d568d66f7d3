// Package needle finds a fixed string in log lines. strings.Index stops at each occurrence of the
// string's first byte, which is often a space or a common letter. A Needle stops at its rarest.
package needle

import "strings"

// common are the bytes of Kubernetes' logs, the most frequent first. Any other is rarer.
const common = "e 0tonrisa1c-l2.pd\":/u3m5f4g896h7bkvy=w,x]_"

// A Needle is a string to search for.
type Needle struct {
	Text string
	rare int // index of its rarest byte
}

// New returns the Needle of a text, which must not be empty.
func New(text string) Needle {
	rank := func(i int) uint { return uint(strings.IndexByte(common, text[i])) } // the largest if it is absent
	n := Needle{Text: text}
	for i := range len(text) {
		if rank(i) > rank(n.rare) {
			n.rare = i
		}
	}
	return n
}

// All returns the Needle of each text.
func All(texts ...string) (out []Needle) {
	for _, text := range texts {
		out = append(out, New(text))
	}
	return out
}

// Index is strings.Index.
func (n Needle) Index(s string) int {
	for at := 0; at+len(n.Text) <= len(s); at++ {
		i := strings.IndexByte(s[at+n.rare:], n.Text[n.rare])
		if i < 0 {
			break
		}
		if at += i; s[at] == n.Text[0] && strings.HasPrefix(s[at:], n.Text) {
			return at
		}
	}
	return -1
}

// In is strings.Contains.
func (n Needle) In(s string) bool { return n.Index(s) >= 0 }

// Any reports whether s contains one of the needles.
func Any(needles []Needle, s string) bool {
	for _, n := range needles {
		if n.In(s) {
			return true
		}
	}
	return false
}
