// Package quotation marks the cluster's own text within ktriage's.
package quotation

import "strings"

// Mark encloses a text in quotation marks: typographic ones if it has straight ones of its own.
func Mark(text string) string {
	if !strings.Contains(text, `"`) {
		return `"` + text + `"`
	}
	if strings.Count(text, `"`) == 2 && strings.HasPrefix(text, `"`) && strings.HasSuffix(text, `"`) {
		return text
	}
	return "“" + text + "”"
}
