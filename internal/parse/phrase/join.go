package phrase

import "strings"

// And lists items as "a, b and c".
func And(items []string) string { return join("and", items) }

// Or lists items as "a, b or c".
func Or(items []string) string { return join("or", items) }

func join(conjunction string, items []string) string {
	if last := len(items) - 1; last > 0 {
		return strings.Join(items[:last], ", ") + " " + conjunction + " " + items[last]
	}
	return strings.Join(items, "")
}

// Prefixed puts a prefix before a text, unless the text is empty.
func Prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}
