package redact

import (
	"bytes"
	"encoding/json"
	"strings"
)

// A Syntax says where a file of a capture has free text.
type Syntax int

// The syntaxes.
const (
	Opaque    Syntax = iota // nowhere: certificates and binary data
	PlainText               // everywhere: a log or an error page
	JSON                    // in its messages
	Settings                // nowhere, but patterns apply to its strings: metrics, tables, and the JSON of a ConfigMap
)

// Document is Bytes that also masks what Quote does, in the parts of a file that are quoted text.
// The IDs, digests and public keys in its other fields stay, so that it replays.
func (r *Redactor) Document(b []byte, syntax Syntax) []byte {
	if syntax == PlainText {
		b = []byte(withoutColours(string(b)))
	}
	b = r.Bytes(r.Custom(b, syntax))
	switch syntax {
	case PlainText:
		return []byte(maskQuoted(string(b), r.word))
	case JSON:
		return mapMessages(b, func(s string) string { return maskQuoted(s, r.word) })
	}
	return b
}

// MessagesOfJSON returns a JSON document with Quote applied to its free text.
func MessagesOfJSON(b []byte) []byte { return mapMessages(b, Quote) }

// mapMessages changes the strings of a JSON document that hold free text.
func mapMessages(b []byte, change func(string) string) []byte {
	return mapStrings(b, func(key, value string) string {
		switch key {
		case "message", "lines", "error", "errors", "evaluationError", "warning", "description":
			return change(value)
		case "reason": // of an access review; other reasons are a single word
			if strings.Contains(value, " ") {
				return change(value)
			}
		}
		return value
	})
}

// Custom masks only the matches of the registered patterns, and keeps the file's syntax valid.
func (r *Redactor) Custom(b []byte, syntax Syntax) []byte {
	switch {
	case len(registered()) == 0 || syntax == Opaque:
		return b
	case syntax == PlainText:
		return []byte(maskCustom(string(b), r.word))
	}
	return mapStrings(b, func(_, value string) string { return maskCustom(value, r.word) })
}

// mapStrings changes the double-quoted strings of JSON or of metrics, but for PEM and the names of fields.
// It passes each decoded, with the last field name before it.
func mapStrings(b []byte, change func(key, value string) string) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false) // metrics have no \u escapes
	s, key, done := string(b), "", 0
	for end := 0; end < len(s); {
		n := strings.IndexByte(s[end:], '"')
		if n < 0 {
			break
		}
		start := end + n
		from, to, _ := valueAt(s, start, true)
		end = min(len(s), to+1)
		value := s[from:to]
		if byteAt(s, end) == ':' && all(value, func(c byte) bool { return isAlnum(c) || c == '_' }) {
			key = value
			continue
		}
		const pem, encodedPEM = "-----BEGIN", "LS0tLS1CRUdJTi"
		if byteAt(s, to) != '"' || strings.HasPrefix(value, pem) || strings.HasPrefix(value, encodedPEM) {
			continue
		}
		if strings.Contains(value, `\`) {
			var decoded string
			if json.Unmarshal(b[start:end], &decoded) == nil {
				value = decoded
			}
		}
		if changed := change(key, value); changed != value {
			out.WriteString(s[done:start])
			_ = encoder.Encode(changed) // a string always encodes
			out.Truncate(out.Len() - len("\n"))
			done = end
		}
	}
	if done == 0 {
		return b
	}
	return append(out.Bytes(), b[done:]...)
}
