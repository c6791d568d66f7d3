package interpret

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// An attribute is a text value of a structured line.
type attribute struct{ key, value string }

// tells reports whether the attribute is a part of what the line says, not a detail.
func (f attribute) tells() bool {
	return slices.Contains([]string{"msg", "message", "err", "error", "panic", "response type"}, f.key) // the last is etcd's RPC
}

// Sentence returns a line's message and error as one chain, without other fields.
func Sentence(l *logline.Line) string { return sentence(l, "") }

// sentence is Sentence, with the field that holds a phrase if the message and the error do not.
func sentence(l *logline.Line, phrase string) string {
	whole := strings.TrimPrefix(l.Message(), l.Object+" ")
	fields := textFields(whole)
	if len(fields) == 0 {
		fields = jsonFields(l, whole)
	}
	var parts []string
	for _, f := range fields {
		if f.tells() && f.value != "" {
			parts = append(parts, unescape(f.value))
		}
	}
	s := strings.Join(parts, ": ")
	if s != "" && strings.Contains(s, phrase) {
		return s
	}
	if i := slices.IndexFunc(fields, func(f attribute) bool { return strings.Contains(unescape(f.value), phrase) }); i >= 0 && s != "" {
		return s + ": " + unescape(fields[i].value)
	}
	if whole = unescape(whole); s != "" && !strings.Contains(whole, phrase) || strings.Contains(s, " ") && strings.ContainsAny(phrase, `"=`) {
		return s // the phrase is of the header, or names a field; a message of one word needs its fields
	}
	return whole
}

const maxFields = 50

var (
	nextKey     = lazyregexp.New(`^ ([\w.-]+)=`)
	errorKey    = lazyregexp.New(`" (?:err|error)="`)
	jsonKey     = lazyregexp.New(`"([\w.-]+|response type)": ?"`)
	nextJSONKey = lazyregexp.New(`^[}\]]*(?:, ?"[\w. -]+":|$)`)
)

// textFields reads klog's `"message" key="value"` and logfmt.
func textFields(s string) (fields []attribute) {
	switch {
	case strings.HasPrefix(s, `"`) && !nextJSONKey().MatchString(","+s):
		s = " msg=" + s
	case strings.HasPrefix(s, `msg="`):
		s = " " + s
	case !strings.Contains(s, " ") || strings.Index(s, `"`) > strings.Index(s, " ") || !errorKey().MatchString(s):
		return nil
	default: // the start of the line is lost
		s = s[errorKey().FindStringIndex(s)[0]+1:]
	}
	for m := nextKey().FindStringSubmatch(s); m != nil && len(fields) < maxFields; m = nextKey().FindStringSubmatch(s) {
		var value string
		var closed bool
		if value, s, closed = cutValue(s[len(m[0]):]); !closed && len(fields) == 0 && m[1] == "msg" && strings.Contains(value, `"`) {
			return nil // a sentence that starts with a quoted name
		}
		fields = append(fields, attribute{m[1], value})
	}
	return fields
}

// cutValue removes a value from the start of s, and reports whether it is complete.
func cutValue(s string) (value, rest string, closed bool) {
	endsValue := func(rest string) bool { return rest == "" || nextKey().MatchString(rest) }
	if strings.HasPrefix(s, `"`) {
		return cutQuoted(s[1:], endsValue)
	}
	block := strings.HasPrefix(s, "< ") // klog's form for a value of several lines
	end := 0
	for ; !endsValue(s[end:]) || block && end < len(s) && !strings.HasSuffix(s[:end], " >"); end++ {
	}
	if block {
		return strings.TrimSpace(strings.TrimSuffix(s[1:end], " >")), s[end:], true
	}
	return s[:end], s[end:], true
}

// cutQuoted removes a value and its closing quote. That is the first quote which endsValue accepts
// once those before it are balanced, so that a value can be read without its backslashes.
func cutQuoted(s string, endsValue func(rest string) bool) (value, rest string, closed bool) {
	quotes, end := 0, -1
	for i := range len(s) {
		if s[i] != '"' {
			continue
		}
		if balanced := quotes%2 == 0; (balanced || end < 0) && endsValue(s[i+1:]) {
			if end = i; balanced {
				break
			}
		}
		quotes++
	}
	if end < 0 {
		return s, "", false
	}
	return s[:end], s[end+1:], true
}

// jsonFields reads a JSON line, or the object with which a message ends.
func jsonFields(l *logline.Line, message string) (fields []attribute) {
	object := l.Text
	if start := strings.Index(message, `{"`); !strings.HasPrefix(object, "{") && !strings.HasPrefix(object, `"`) {
		if start < 0 || !strings.HasSuffix(message, "}") {
			return nil
		}
		object, fields = message[start:], []attribute{{"msg", strings.TrimRight(message[:start], ": \t")}}
	}
	told := len(fields) == 0 || strings.Contains(message, "\t{") || strings.Contains(message, "  {") // zap's console format
	for at := jsonKey().FindStringSubmatchIndex(object); at != nil && len(fields) < maxFields; at = jsonKey().FindStringSubmatchIndex(object) {
		f := attribute{key: object[at[2]:at[3]]}
		f.value, object, _ = cutQuoted(object[at[1]:], nextJSONKey().MatchString)
		json.Unmarshal([]byte(`"`+f.value+`"`), &f.value) // it stays as it is if it has lost its backslashes
		fields, told = append(fields, f), told || f.tells()
	}
	if !told {
		return nil
	}
	return fields
}
