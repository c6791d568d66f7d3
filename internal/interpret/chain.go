package interpret

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/lazyregexp"
	"github.com/ktriage/ktriage/internal/logline"
)

// maxQuote is how much of an error chain fits in a headline.
const maxQuote = 200

// unescape removes the backslashes before quotes, however deeply they are nested.
func unescape(s string) string {
	s = strings.ReplaceAll(s, `\x5c`, `\`) // as /dev/kmsg writes a backslash
	if !strings.Contains(s, `\"`) {
		return s
	}
	var b strings.Builder
	b.Grow(len(s))
	for {
		before, after, found := strings.Cut(s, `\"`)
		if !found {
			b.WriteString(s)
			return b.String()
		}
		b.WriteString(strings.TrimRight(before, `\`))
		b.WriteByte('"')
		s = after
	}
}

var (
	// Quoted values end at a quote before the next key, so that they can be read
	// after a paste has lost their backslashes.
	messageField = lazyregexp.New(`^(?:msg=)?"(.*?)"(?: [\w.-]+=|$)`)
	errorField   = lazyregexp.New(` (?:err|error)="(.*?)"((?: [\w.-]+=(?:"[^"]*"|\S+))*)$`)
	jsonField    = lazyregexp.New(`"(?:msg|message|err|error)": ?("(?:[^"\\]|\\.)+")`)
	// wrapping is what libraries add to a chain without saying anything about the cause.
	wrapping = lazyregexp.New(`rpc error: code = \w+ desc = |Unhandled Error: |Internal error occurred: |` +
		`\[core\] .*grpc: addrConn\.createTransport failed to connect to \{.*\}\. Err: |` +
		`&errors\.errorString\{.*\}: |\(combined from similar events\): |\b(?:Get|Post|Put|Patch|Delete|Head) "?https?://\S+: |\S+\.go:\d+: `)
)

// Sentence returns a line's message and error as one chain, without other fields.
func Sentence(l *logline.Line) string {
	var parts []string
	if strings.HasPrefix(l.Text, "{") {
		for _, m := range jsonField().FindAllStringSubmatch(l.Text, 3) {
			var s string
			if json.Unmarshal([]byte(m[1]), &s) == nil {
				parts = append(parts, s)
			}
		}
	}
	s := strings.TrimPrefix(l.Message(), l.Object+" ")
	if m := messageField().FindStringSubmatch(s); m != nil {
		parts = append(parts, m[1])
		if e := errorField().FindStringSubmatch(s); e != nil {
			parts = append(parts, e[1])
		}
	}
	if len(parts) > 0 {
		s = strings.Join(parts, ": ")
	}
	return unescape(s)
}

// Chain splits a Go error chain into its links, the innermost last.
func Chain(s string) []string {
	s = strings.NewReplacer(`\n`, " ", `\t`, " ").Replace(wrapping().ReplaceAllString(s, ""))
	return slices.Compact(strings.Split(strings.Join(strings.Fields(s), " "), ": "))
}

// quote returns the innermost links that fit a headline. It never drops the link
// in which matched starts.
func quote(l *logline.Line, matched string) string {
	links := Chain(Sentence(l))
	start, _, _ := strings.Cut(strings.TrimLeft(matched, `: "`), ": ")
	size := len(strings.Join(links, ": "))
	for len(links) > 1 && size > maxQuote && (start == "" || !strings.Contains(links[0], start)) {
		size -= len(links[0]) + len(": ")
		links = links[1:]
	}
	s := strings.Join(links, ": ")
	if len(s) > maxQuote && len(links) == 1 { // Karpenter and others wrap errors with commas
		if _, inner, ok := strings.Cut(s[len(s)-maxQuote:], ", "); ok && strings.Contains(inner, start) {
			s = inner
		}
	}
	return strings.Clone(Shorten(s, maxQuote))
}

// Shorten redacts a text, and cuts out its middle if it is longer than most bytes:
// a message starts with what failed and ends with why.
func Shorten(s string, most int) string {
	if s = redact.Text(s); len(s) > most {
		s = s[:most/2] + "…" + s[len(s)-most/2:]
	}
	return strings.ToValidUTF8(s, "")
}

var peerPatterns = []*pattern{
	{source: `(dial (tcp[46]?|udp|unix)|connection to the server) (?<peer>[^ "]*[./:][^ "]*\w)`},
	{source: `(get|post|put|patch|delete|head) "?https?://([^/ "]*@)?(?<peer>[^/ "?]*\w)`},
}

// Peer returns the address that a failed connection was made to, or "".
func Peer(message string) string { return addPeer(message, nil)["peer"] }

// addPeer adds the address that a failed connection was made to.
func addPeer(raw string, entities map[string]string) map[string]string {
	text := unescape(raw)
	for _, p := range peerPatterns {
		if at := p.index(lowerASCII(text)); at != nil {
			return p.capture(text, at, entities)
		}
	}
	return entities
}

// requests find the resource of a failed request: by the API server's wording, or by what the client was doing.
var requests = []struct {
	pattern  *pattern
	resource string // if the pattern does not capture it
}{
	{&pattern{source: `cannot \w+ resource "(?<resource>[^"]+)"`}, ""},
	{&pattern{source: `update (lock|lease)|retrieving (resource|lease) lock|ensure lease exists`}, "leases"},
	{&pattern{source: `binding rejected|running bind plugin`}, "pods/binding"},
	{&pattern{source: `updating node status`}, "nodes/status"},
	{&pattern{source: `[ "](?<resource>[a-z]+s)(\.[a-z0-9.]+)? ("[^"]*" )?is forbidden`}, ""},
}

// Resource returns the resource of the request that a message says was rejected, or "".
func Resource(message string) string {
	text := unescape(message)
	for _, r := range requests {
		if at := r.pattern.index(lowerASCII(text)); at != nil {
			return cmp.Or(r.resource, r.pattern.capture(text, at, nil)["resource"])
		}
	}
	return ""
}
