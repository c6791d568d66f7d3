package capture

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// syntaxOf says how the body of a reply is redacted.
func syntaxOf(req collectors.Request, body []byte) redact.Syntax {
	path, _, _ := strings.Cut(req.URL, "?")
	switch {
	case req.Verb == collectors.Greet:
		return redact.Opaque
	case req.Verb == collectors.Scrape, strings.Contains(path, "/configmaps"):
		return redact.Settings
	case strings.HasSuffix(path, "/log"): // whose lines may be JSON
		return redact.PlainText
	case isTable(path, body):
		return redact.Settings
	case json.Valid(body):
		return redact.JSON
	case bytes.IndexByte(body, 0) >= 0:
		return redact.Opaque
	}
	return redact.PlainText
}

// isTable reports whether a reply has one of the API server's fixed formats, with only names, flags and numbers.
func isTable(path string, body []byte) bool {
	isHealth := bytes.HasPrefix(body, []byte("[+]")) || bytes.HasPrefix(body, []byte("[-]"))
	isFlags := strings.HasSuffix(path, "/flagz") && bytes.Contains(body, []byte(" flag"))
	return isHealth || isFlags || bytes.HasPrefix(body, []byte("PriorityLevelName,"))
}
