package interpret

import "strings"

// maxTemplate is how much of a message tells it from others.
const maxTemplate = 160

// AppendTemplate appends a message with its variable parts masked: words with a
// digit or a slash, which are times, addresses, paths and generated names.
func AppendTemplate(to []byte, message string) []byte {
	for word := range strings.SplitSeq(message, " ") {
		if len(to) >= maxTemplate {
			break
		}
		if strings.ContainsFunc(word, func(r rune) bool { return r >= '/' && r <= '9' }) {
			word = "*"
		}
		if word != "" {
			to = append(append(to, word[:min(len(word), maxTemplate)]...), ' ')
		}
	}
	return to
}
