package audit

import (
	"encoding/json"
	"strings"
)

// fields calls f with each key and raw value of the JSON object that s starts with,
// and reports whether the object is closed. Unlike encoding/json it neither validates
// nor copies what it skips, and it yields the start of a truncated record.
func fields(s string, f func(key, value string)) bool {
	if !strings.HasPrefix(s, "{") {
		return false
	}
	for s = skip(s[1:]); s != "" && s[0] == '"'; {
		n := stringEnd(s)
		key := s[1:max(1, n-1)]
		if s = skip(s[n:]); s == "" {
			break
		}
		n = valueEnd(s)
		f(key, s[:n])
		s = skip(s[n:])
	}
	return s != "" && s[0] == '}'
}

func skip(s string) string {
	for s != "" && (s[0] <= ' ' || s[0] == ',' || s[0] == ':') {
		s = s[1:]
	}
	return s
}

func stringEnd(s string) int {
	for end := 1; ; {
		n := strings.IndexByte(s[end:], '"')
		if n < 0 {
			return len(s)
		}
		end += n + 1
		backslashes := 0
		for s[end-2-backslashes] == '\\' {
			backslashes++
		}
		if backslashes%2 == 0 {
			return end
		}
	}
}

func valueEnd(s string) int {
	if s[0] == '"' {
		return stringEnd(s)
	}
	for i, depth := 0, 0; i < len(s); i++ {
		switch s[i] {
		case '"':
			i += stringEnd(s[i:]) - 1
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth <= 0 {
				return i + 1 + depth
			}
		case ',', ' ', '\r', '\n':
			if depth == 0 {
				return i
			}
		}
	}
	return len(s)
}

// text unquotes a JSON string, and returns any other value but null as it is.
func text(v string) string {
	switch {
	case v == "null":
		return ""
	case len(v) < 2 || v[0] != '"':
		return v
	case strings.IndexByte(v, '\\') < 0:
		return v[1 : len(v)-1]
	}
	var s string
	if json.Unmarshal([]byte(v), &s) != nil { // truncated
		return strings.ReplaceAll(v[1:], `\"`, `"`)
	}
	return s
}
