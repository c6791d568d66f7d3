package syntaxfix

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var jsonToken = lazyregexp.New(`"(?:[^"\\\n]|\\.)*"|[\w.+-]+|\S`)

// correctJSON removes the comma before a closing bracket, and adds one between two values.
func correctJSON(text string, done *changes) string {
	var out strings.Builder
	tokens := jsonToken().FindAllStringIndex(text, -1)
	copied, afterValue := 0, false
	for i := 0; i+1 < len(tokens); i++ {
		start, end := tokens[i][0], tokens[i][1]
		this, next, gap := text[start:start+1], text[tokens[i+1][0]:][:1], text[end:tokens[i+1][0]]
		endsValue, startsValue := !strings.Contains("{[,:", this), !strings.Contains("}],:", next)
		// Within a line, "a""b" and 1 500 may each be one mistyped value.
		separate := strings.Contains(gap, "\n") || strings.Contains("}]", this) || gap != "" && next == `"`
		switch {
		case this == "," && afterValue && strings.Contains("}]", next):
			out.WriteString(text[copied:start])
			copied = end
			done.add(removeComma, strings.Count(text[:start], "\n"))
		case endsValue && startsValue && separate:
			out.WriteString(text[copied:end] + ",")
			copied = end
			done.add(addComma, strings.Count(text[:start], "\n"))
		}
		afterValue = endsValue
	}
	return out.String() + text[copied:]
}
