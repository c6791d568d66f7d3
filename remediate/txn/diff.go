package txn

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Diff returns a unified diff that is safe to print: without secrets and control characters. It is empty if the
// contents are equal. Nil content is a file or object that does not exist.
func Diff(oldName string, before []byte, newName string, after []byte) string {
	if before == nil {
		oldName = "/dev/null"
	}
	if after == nil {
		newName = "/dev/null"
	}
	_, text, _ := strings.Cut(string(diff.Diff(clean(oldName), masked(before), clean(newName), masked(after))), "\n")
	var b strings.Builder
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(strings.TrimSuffix(line, "\n"), "\x00")
		b.WriteString(line + "\n")
	}
	return b.String()
}

const secretName = `[\w.-]*(?:token|password|passwd|secret|credentials?|-data|[_-]key|apikey|keydata)`

var (
	secretField = lazyregexp.New(`(?i)((?:^|[\s{,])["']?` + secretName + `["']?\s*:\s*)("[^"]*"|'[^']*'|[^\s,{}\[/][^\s,{}]*)`) // not a path
	secretNext  = lazyregexp.New(`(?i)(?:\bname["']?\s*:\s*["']?|- ["']?--)` + secretName + `["']?,?\s*$`)
	valueField  = lazyregexp.New(`^(\s*(?:"?value"?\s*:|-) *)[^\s-].*`)
	encoded     = lazyregexp.New(`^(\s*)[A-Za-z0-9+/]{40,}=*$`)
)

// masked makes each line printable. The digest of the original follows a NUL, so that a changed secret is a changed line.
func masked(content []byte) []byte {
	var b []byte
	var previous string
	for raw := range strings.Lines(string(content)) {
		line := strings.TrimRight(raw, "\r\n")
		shown := secretField().ReplaceAllString(line, "${1}[redacted]")
		if secretNext().MatchString(previous) {
			shown = valueField().ReplaceAllString(shown, "${1}[redacted]")
		}
		shown = encoded().ReplaceAllString(shown, "${1}[redacted]")
		b, previous = fmt.Appendf(b, "%s\x00%x\n", clean(redact.Setting(shown)), sha256.Sum256([]byte(raw))), line
	}
	return b
}

// clean escapes control characters, tabs included: one that indents a line must be seen.
func clean(s string) string { return term.Clean(strings.ReplaceAll(s, "\t", `\t`)) }
