package term

import "strings"

// Hang wraps text after a label, and indents the following lines to match.
func Hang(label, text string, width int) string {
	n := Columns(label)
	return label + strings.Join(Wrap(text, width-n), "\n"+strings.Repeat(" ", n))
}
