package interpret

import "strings"

// maxTemplate is how much of a message tells it from others.
const maxTemplate = 160

// AppendTemplate appends a message with its variable parts masked: words with a
// digit or a slash, which are times, addresses, paths and generated names.
func AppendTemplate(to []byte, message string) []byte {
	for i := 0; i < len(message) && len(to) < maxTemplate; i++ {
		start := i
		for i < len(message) && message[i] != ' ' && message[i]-'/' > '9'-'/' {
			i++
		}
		if i < len(message) && message[i] != ' ' {
			to = append(to, '*', ' ')
			rest := strings.IndexByte(message[i:], ' ')
			if rest < 0 {
				break
			}
			i += rest
		} else if i > start {
			to = append(append(to, message[start:min(i, start+maxTemplate)]...), ' ')
		}
	}
	return to
}
