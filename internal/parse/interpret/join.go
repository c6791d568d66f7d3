package interpret

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// maxVagueRank is the highest rank of an error that says little, such as a timeout or a server error.
const maxVagueRank = 32

var (
	givesReason = lazyregexp.New(` because |, which points to |: (down|etcd), `)
	hasVerb     = lazyregexp.New(` (is|are|do|does|has|cannot|answers|denies|expired|fails|forbids|keeps|lacks|rejects|responds|sent|stopped|timed)\b`)
	lacksThe    = lazyregexp.New(`^(certificate|connection|disk|file system|TLS handshake)\b`)
	callsAPI    = lazyregexp.New(`(at|from|to|with) the API server|^the API server is unreachable| lease\b`)
)

// joinError joins what failed and the error that it failed with. A report puts the subject and a colon
// in front, so an error that is a clause follows "because", and any other goes into parentheses.
func joinError(what, why string, inner *Entry) string {
	explained := givesReason().MatchString(what)
	if explained && (inner.Rank <= maxVagueRank || inner.ID == "api-not-served") {
		return what // the error would compete with the better reason, and the quotation still has it
	}
	if strings.HasSuffix(why, "(5xx)") {
		return WithAside(what, "HTTP 5xx")
	}
	head, detail, _ := strings.Cut(why, ": ")
	if explained || strings.Contains(head, " because ") || !hasVerb().MatchString(head) {
		return WithAside(what, why)
	}
	if lacksThe().MatchString(head) {
		head = "the " + head
	}
	if detail != "" {
		head = WithAside(head, detail)
	}
	if failure, result, ok := strings.Cut(what, ", so "); ok {
		return failure + " because " + head + ", so " + result
	}
	return what + " because " + head
}

// WithAside adds a remark in parentheses. It neither nests parentheses nor writes two pairs in a row.
func WithAside(s, aside string) string {
	if before, inner, ok := strings.Cut(aside, " ("); ok && strings.HasSuffix(inner, ")") {
		aside = before + "; " + strings.TrimSuffix(inner, ")")
	}
	if open, ok := strings.CutSuffix(s, ")"); ok {
		return open + "; " + aside + ")"
	}
	return s + " (" + aside + ")"
}

// nameHolder says whose certificate was rejected, if the failed operation shows that.
// Otherwise the certificate would seem to belong to the program that logged the error.
func (c *Clauses) nameHolder(operation *Entry) {
	if !strings.HasPrefix(c.Cause, "certificate ") || strings.HasPrefix(c.Cause, "certificate and ") || strings.HasPrefix(c.Cause, "certificate or ") {
		return
	}
	if rejects, ok := strings.CutSuffix(c.Effect, "a client's token or certificate"); ok {
		c.Cause, c.Effect = "a client's "+c.Cause, rejects+"that client"
	} else if callsAPI().MatchString(operation.say) {
		c.Cause = "the API server's " + c.Cause
	}
}
