package secretfree

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

const masked = "[redacted]"

// A DiffMask hides the places where a unified diff can show a secret that redaction does not recognise: the paths and queries of
// URLs, the values of unknown variables, and comments. Flags stay, as they do in reports. The zero value is ready to use.
type DiffMask struct {
	inHunk   bool
	variable string // the name of the EnvVar whose value may follow
	indent   int    // of a masked value, which goes on in the lines that are indented further; 0 if there is none
}

var (
	urlPath      = lazyregexp.New(`(https?://[^\s/?"',]+[/?])[^\s"']+`)
	flagLine     = lazyregexp.New(`^\s*(- )?["']?--`)
	nameField    = lazyregexp.New(`\bname"?: *["']?([\w.-]+)`)
	valueField   = lazyregexp.New(`^(.*?)\b(value"?: *)(.*)`)
	variableLine = lazyregexp.New(`^(\s*(?:Environment=|export +|))(["']?(?:[A-Z][A-Z0-9_]*|[a-z][a-z0-9_]*)=.*)`)
	commentText  = lazyregexp.New(`(?:^|\s)#(.*)`)
)

// Line returns the next line of a program's output, which is masked if it is part of a diff.
func (m *DiffMask) Line(line string) string {
	if !m.inHunk || strings.IndexAny(line, `+- \`) != 0 {
		*m = DiffMask{inHunk: strings.HasPrefix(line, "@@ ")}
		return line
	}
	sign, text := line[:1], line[1:]
	indent := len(text) - len(strings.TrimLeft(text, " "))
	if m.indent > 0 && indent > m.indent {
		return sign + text[:indent] + masked
	}
	m.indent = 0
	if found := commentText().FindStringSubmatch(text); found != nil && !isKnownComment(found[1]) {
		text = strings.TrimSuffix(text, found[1]) + " " + masked
	}
	if flagLine().MatchString(text) {
		return sign + text
	}
	if found := variableLine().FindStringSubmatch(text); found != nil {
		text = found[1] + assignment().ReplaceAllStringFunc(found[2], maskAssignment)
	}
	return sign + urlPath().ReplaceAllString(m.maskEnvVar(text), "${1}"+masked)
}

func (m *DiffMask) maskEnvVar(text string) string {
	if found := nameField().FindStringSubmatch(text); found != nil {
		m.variable = found[1]
	} else if strings.HasPrefix(strings.TrimSpace(text), "- ") {
		m.variable = ""
	}
	found := valueField().FindStringSubmatch(text)
	if found == nil || isKnownVariable(m.variable, unquote(found[3])) {
		return text
	}
	m.indent = len(found[1])
	return found[1] + found[2] + masked
}

func maskAssignment(text string) string {
	name, _, hasValue := strings.Cut(unquote(text), "=")
	switch {
	case holdsFlags(name), strings.HasPrefix(name, "--"), isKnownAssignment(text):
		return text
	case hasValue:
		return name + "=" + masked
	}
	return masked
}
