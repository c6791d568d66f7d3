package syntaxfix

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// maxTOMLRetries bounds the parses that look for the end of a value or try a correction.
const maxTOMLRetries = 400

var (
	tomlKey    = lazyregexp.New(`^(?:"[^"]*"|'[^']*'|[^="'])+=`)
	tomlQuoted = lazyregexp.New(`#.*|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|["“”„][^"“”\\\n]*["“”]|['‘’][^'‘’\n]*['‘’]`)
	tomlBare   = lazyregexp.New(`^([^=#]+=[ \t]*)([\w/][\w./:@+-]*)((?:[ \t]+#.*)?\s*)$`)
	// A bare word may be a mistyped boolean or number, so either the value or the key must show that it is a string.
	stringValue = lazyregexp.New(`/|[a-z]\.[a-z]|^(\d+(ms|s|m|h))+$`)
	stringKey   = lazyregexp.New(`(?i)(snapshotter|name|level|type|path|dir|image|format|address|root|state|runtime|mode|manager)\s*=`)
)

// dataKeys decide where containerd finds its images and containers, so a wrong choice would hide them.
var dataKeys = []string{"root", "state", "snapshotter"}

// A statement is a header, a key with its value, a comment or a blank line.
type statement struct {
	text  string
	line  int
	key   []string // nil unless the statement sets a key
	value map[string]any
}

func correctTOML(text string, done *changes) string {
	eol := "\n"
	if strings.Contains(text, "\r\n") {
		eol = "\r\n"
	}
	if strings.HasSuffix(text, "\n") {
		return mergeTables(statements(text, done), done)
	}
	return strings.TrimSuffix(mergeTables(statements(text+eol, done), done), eol)
}

// statements splits the text and corrects the quoting. It returns nil if a statement stays invalid.
func statements(text string, done *changes) (all []*statement) {
	lines, retries := strings.SplitAfter(text, "\n"), 0
	for start, end := 0, 1; end <= len(lines); end++ {
		s := &statement{text: strings.Join(lines[start:end], ""), line: start}
		if !s.parse() && !s.requote(done) {
			if retries++; retries > maxTOMLRetries || end == len(lines) {
				return nil
			}
			continue
		}
		all, start = append(all, s), end
	}
	return all
}

func (s *statement) parse() bool {
	s.value = nil
	return toml.Unmarshal([]byte(s.text), &s.value) == nil
}

func (s *statement) requote(done *changes) bool {
	before, how := s.text, straighten
	if m := tomlBare().FindStringSubmatch(before); m != nil && (stringValue().MatchString(m[2]) || stringKey().MatchString(m[1])) {
		s.text, how = m[1]+`"`+m[2]+`"`+m[3], quoteValue
	} else if !strings.Contains(before, `"""`) && !strings.Contains(before, "'''") {
		s.text = tomlQuoted().ReplaceAllStringFunc(before, straightQuotes)
	}
	if s.text == before || !s.parse() {
		return false
	}
	old := strings.Split(before, "\n")
	for i, line := range strings.Split(s.text, "\n") {
		if line != old[i] {
			done.add(how, s.line+i)
		}
	}
	return true
}

func straightQuotes(token string) string {
	r := []rune(token)
	if r[0] == '#' {
		return token
	}
	quote := `"`
	if strings.ContainsRune("'‘’", r[0]) {
		quote = "'"
	}
	return quote + string(r[1:len(r)-1]) + quote
}

// pathOf returns the parts of the only key or header in a document.
func pathOf(doc map[string]any) []string {
	for key, value := range doc {
		inner, _ := value.(map[string]any)
		return append([]string{key}, pathOf(inner)...)
	}
	return nil
}

// mergeTables moves the body of a repeated table to the end of the first one, and keeps the last of a repeated key.
func mergeTables(all []*statement, done *changes) string {
	current := new([]*statement)
	tables, byName := []*[]*statement{current}, map[string]*[]*statement{}
	for _, s := range all {
		switch text := strings.TrimSpace(s.text); {
		case isBlankOrComment(text):
		case text[0] == '[':
			name := strings.Join(pathOf(s.value), "\x00") + "\x00"
			isArray := strings.HasPrefix(text, "[[")
			if isArray { // each element has tables of its own
				maps.DeleteFunc(byName, func(n string, _ *[]*statement) bool { return strings.HasPrefix(n, name) })
			}
			if current = byName[name]; current != nil {
				done.add(mergeTable, s.line)
				continue
			}
			current = new([]*statement)
			if tables = append(tables, current); !isArray {
				byName[name] = current
			}
		default:
			key := statement{text: tomlKey().FindString(text) + "0"}
			if !key.parse() {
				return ""
			}
			s.key = pathOf(key.value)
			if i := slices.IndexFunc(*current, func(o *statement) bool { return slices.Equal(o.key, s.key) }); i >= 0 {
				earlier := (*current)[i]
				if slices.Contains(dataKeys, s.key[len(s.key)-1]) && !reflect.DeepEqual(earlier.value, s.value) {
					return ""
				}
				done.add(removeRepeated, earlier.line)
				*current = slices.Delete(*current, i, i+1)
			}
		}
		*current = append(*current, s)
	}
	var out strings.Builder
	for _, table := range tables {
		for _, s := range *table {
			out.WriteString(s.text)
		}
	}
	return out.String()
}
