// Package systemd reads service units, and what systemd logs about them.
package systemd

import (
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Service is what a unit would run. Sources: systemd.service(5), systemd.exec(5) and systemd.unit(5).
type Service struct {
	Command          []string
	Environment      []string // NAME=value
	EnvironmentFiles []string // those that exist
	// Incomplete says that the process may get other settings or see other files than these show: a file could not be read,
	// a specifier is not known, or the service has its own root directory.
	Incomplete bool
}

// A Unit is the [Service] section of a unit file and its drop-ins.
type Unit struct {
	name     string
	settings map[string][]string
}

// ParseUnit reads the contents of a unit file and of its drop-ins, in the order in which they apply.
func ParseUnit(name string, contents ...string) Unit {
	u := Unit{name, map[string][]string{}}
	for _, content := range contents {
		section := ""
		for _, line := range logicalLines(content, " ") {
			key, value, _ := strings.Cut(line, "=")
			switch key, value = strings.TrimSpace(key), strings.TrimSpace(value); {
			case strings.HasPrefix(line, "["):
				section = line
			case section != "[Service]":
			case value == "": // an empty assignment resets the list
				delete(u.settings, key)
			default:
				u.settings[key] = append(u.settings[key], value)
			}
		}
	}
	return u
}

// Program returns the path of the executable, or "".
func (u Unit) Program() string {
	if command := u.execStart(); len(command) > 0 {
		return command[0]
	}
	return ""
}

func (u Unit) execStart() []string {
	lines := u.settings["ExecStart"]
	if len(lines) == 0 {
		return nil
	}
	return splitWords(strings.TrimLeft(lines[len(lines)-1], "-+!"))
}

var (
	specifier      = lazyregexp.New(`%.`)
	bracedVariable = lazyregexp.New(`\$\{\w+\}`)
	wordVariable   = lazyregexp.New(`^\$\w+$`)
)

// Resolve reads the environment files, and fills in specifiers and variables.
func (u Unit) Resolve(hostname string, read func(path string) ([]byte, error)) (s Service) {
	for _, key := range []string{"RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths", "LoadCredential", "LoadCredentialEncrypted"} {
		s.Incomplete = s.Incomplete || len(u.settings[key]) > 0
	}
	stem := strings.TrimSuffix(u.name, ".service")
	specifiers := map[string]string{"%n": u.name, "%N": stem, "%p": stem, "%H": hostname, "%%": "%"}
	expand := func(text string) string {
		return specifier().ReplaceAllStringFunc(text, func(name string) string {
			s.Incomplete = s.Incomplete || specifiers[name] == ""
			return specifiers[name]
		})
	}

	variables := map[string]string{}
	for _, assignment := range splitWords(strings.Join(u.settings["Environment"], " ")) {
		name, value, _ := strings.Cut(expand(assignment), "=")
		variables[name] = value
	}
	for _, file := range u.settings["EnvironmentFile"] { // these override Environment, whatever their order
		file, optional := strings.CutPrefix(expand(file), "-")
		content, err := read(file)
		if errors.Is(err, fs.ErrNotExist) {
			s.Incomplete = s.Incomplete || !optional || strings.ContainsAny(file, "*?[")
			continue
		}
		s.EnvironmentFiles, s.Incomplete = append(s.EnvironmentFiles, file), s.Incomplete || err != nil
		for _, line := range logicalLines(string(content), "") {
			name, value, _ := strings.Cut(line, "=")
			variables[strings.TrimSpace(name)] = strings.Join(splitWords(value), " ")
			s.Incomplete = s.Incomplete || strings.Count(value, `"`)%2 == 1 // a quotation that spans lines
		}
	}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		s.Environment = append(s.Environment, name+"="+variables[name])
	}

	for _, word := range u.execStart() {
		if wordVariable().MatchString(word) {
			s.Command = append(s.Command, splitWords(variables[word[1:]])...)
			continue
		}
		s.Command = append(s.Command, bracedVariable().ReplaceAllStringFunc(expand(word), func(reference string) string {
			value, defined := variables[strings.Trim(reference, "${}")]
			s.Incomplete = s.Incomplete || !defined // systemd may define it
			return value
		}))
	}
	return s
}

// logicalLines drops comments, and joins a line that ends with a backslash to the next.
func logicalLines(content, joint string) (lines []string) {
	pending := ""
	for line := range strings.Lines(content + "\n\n") {
		if strings.IndexAny(strings.TrimSpace(line), "#;") == 0 {
			continue
		}
		line, continues := strings.CutSuffix(strings.TrimRight(line, " \t\r\n"), `\`)
		if pending += line; continues {
			pending += joint
			continue
		}
		if whole := strings.TrimSpace(pending); whole != "" {
			lines = append(lines, whole)
		}
		pending = ""
	}
	return lines
}

var (
	quotedWord = lazyregexp.New(`(?:"(?:\\.|[^"\\])*"|'[^']*'|\S)+`)
	quotation  = lazyregexp.New(`"((?:\\.|[^"\\])*)"|'([^']*)'`)
)

// splitWords splits at white space outside quotes, and removes the quotes.
func splitWords(text string) (words []string) {
	for _, word := range quotedWord().FindAllString(text, -1) {
		words = append(words, strings.ReplaceAll(quotation().ReplaceAllString(word, "$1$2"), `\"`, `"`))
	}
	return words
}
