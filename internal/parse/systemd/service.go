// Package systemd reads service units, and what systemd logs about them.
package systemd

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Service is what a unit would run. Sources: systemd.service(5), systemd.exec(5) and systemd.unit(5).
type Service struct {
	Command          []Setting // its words, which have no Name
	Variables        []Setting // sorted by name
	EnvironmentFiles []string  // those that exist
	// Incomplete says that the process may get other settings or see other files than these show: a file could not be read,
	// a specifier is not known, or the service has its own root directory.
	Incomplete bool
}

// A Setting is a value with the file that has it.
type Setting struct{ Name, Value, File string }

// Args returns the command line.
func (s Service) Args() (args []string) {
	for _, word := range s.Command {
		args = append(args, word.Value)
	}
	return args
}

// Environment returns the variables as NAME=value.
func (s Service) Environment() (entries []string) {
	for _, v := range s.Variables {
		entries = append(entries, v.Name+"="+v.Value)
	}
	return entries
}

// A File is a unit file or a drop-in.
type File struct{ Path, Content string }

// A Unit is the [Service] section of a unit file and its drop-ins, and what its [Unit] section requires.
type Unit struct {
	name     string
	settings map[string][]Setting
	requires []Setting
}

// ParseUnit reads a unit file and its drop-ins, in the order in which they apply.
//
// go-systemd's parser does not read what systemd does: it stops at a line of 2048 bytes, and ends a continued line at a comment.
func ParseUnit(name string, files ...File) Unit {
	u := Unit{name: name, settings: map[string][]Setting{}}
	for _, f := range files {
		section := ""
		for _, line := range logicalLines(f.Content, " ") {
			key, value, _ := strings.Cut(line, "=")
			switch key, value = strings.TrimSpace(key), strings.TrimSpace(value); {
			case strings.HasPrefix(line, "["):
				section = line
			case section == "[Unit]" && (key == "Requires" || key == "BindsTo"): // a drop-in cannot reset these
				for _, other := range strings.Fields(value) {
					u.requires = append(u.requires, Setting{key, other, f.Path})
				}
			case section != "[Service]":
			case value == "": // an empty assignment resets the list
				delete(u.settings, key)
			default:
				u.settings[key] = append(u.settings[key], Setting{key, value, f.Path})
			}
		}
	}
	return u
}

// Directives returns the last assignment of each directive, sorted by name.
func (u Unit) Directives() (out []Setting) {
	for _, name := range slices.Sorted(maps.Keys(u.settings)) {
		out = append(out, u.last(name))
	}
	return out
}

func (u Unit) last(directive string) (s Setting) {
	if all := u.settings[directive]; len(all) > 0 {
		s = all[len(all)-1]
	}
	return s
}

// Program returns the path of the executable, or "".
func (u Unit) Program() string {
	if command := u.execStart(); len(command) > 0 {
		return command[0]
	}
	return ""
}

func (u Unit) execStart() []string {
	return splitWords(strings.TrimLeft(u.last("ExecStart").Value, "-+!"))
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

	variables := map[string]Setting{}
	for _, line := range u.settings["Environment"] {
		for _, assignment := range splitWords(line.Value) {
			name, value, _ := strings.Cut(expand(assignment), "=")
			variables[name] = Setting{name, value, line.File}
		}
	}
	for _, directive := range u.settings["EnvironmentFile"] { // these override Environment, whatever their order
		file, optional := strings.CutPrefix(expand(directive.Value), "-")
		content, err := read(file)
		if errors.Is(err, fs.ErrNotExist) {
			s.Incomplete = s.Incomplete || !optional || strings.ContainsAny(file, "*?[")
			continue
		}
		s.EnvironmentFiles, s.Incomplete = append(s.EnvironmentFiles, file), s.Incomplete || err != nil
		for _, line := range logicalLines(string(content), "") {
			name, value, _ := strings.Cut(line, "=")
			name = strings.TrimSpace(name)
			variables[name] = Setting{name, strings.Join(splitWords(value), " "), file}
			s.Incomplete = s.Incomplete || strings.Count(value, `"`)%2 == 1 // a quotation that spans lines
		}
	}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		s.Variables = append(s.Variables, variables[name])
	}

	for _, word := range u.execStart() {
		if wordVariable().MatchString(word) {
			v := variables[word[1:]]
			for _, part := range splitWords(v.Value) {
				s.Command = append(s.Command, Setting{Value: part, File: v.File})
			}
			continue
		}
		file := u.last("ExecStart").File
		word = bracedVariable().ReplaceAllStringFunc(expand(word), func(reference string) string {
			v, defined := variables[strings.Trim(reference, "${}")]
			s.Incomplete = s.Incomplete || !defined // systemd may define it
			file = cmp.Or(v.File, file)
			return v.Value
		})
		s.Command = append(s.Command, Setting{Value: word, File: file})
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
