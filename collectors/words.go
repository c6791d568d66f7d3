package collectors

import (
	"strings"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// OneLine cuts a text out of a cluster to one line of at most so many bytes and
// an ellipsis. The text must have been masked where it entered. It holds on to nothing of the text, which may be a large reply.
func OneLine(s string, most int) string {
	s = strings.Join(strings.Fields(redact.Custom(s)), " ")
	if len(s) > most {
		s = strings.ToValidUTF8(s[:most], "") + "…"
	}
	return strings.Clone(s)
}

// A quotation has room for a long error chain with its paths. Of a longer one, so many bytes are kept of each end.
const (
	quotationHead = 400
	quotationTail = 200
)

// Quotation returns a message of the cluster as one line. A very long one loses words from its middle,
// because a message starts with what failed and ends with why. It holds on to nothing of the text,
// which must have been masked where it entered.
func Quotation(message string) string {
	s := strings.Join(strings.Fields(phrase.Essence(message)), " ")
	const omission = " … "
	if len(s) > quotationHead+len(omission)+quotationTail {
		head, tail := s[:quotationHead], s[len(s)-quotationTail:]
		if end := strings.LastIndexByte(head, ' '); end > len(head)/2 {
			head = head[:end]
		}
		if start := strings.IndexByte(tail, ' '); start < len(tail)/2 {
			tail = tail[start+1:]
		}
		s = head + omission + tail
	}
	return strings.Clone(strings.ToValidUTF8(s, ""))
}
