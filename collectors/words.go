package collectors

import (
	"strings"

	"github.com/ktriage/ktriage/collectors/redact"
)

// OneLine cuts a text out of a cluster to one line of at most so many bytes and
// an ellipsis, after redacting it. It holds on to nothing of the text, which may be a large reply.
func OneLine(s string, most int) string {
	s = strings.Join(strings.Fields(redact.Prose(s)), " ")
	if len(s) > most {
		s = strings.ToValidUTF8(s[:most], "") + "…"
	}
	return strings.Clone(s)
}
