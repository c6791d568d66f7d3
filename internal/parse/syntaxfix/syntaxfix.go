// Package syntaxfix corrects a syntax error in a configuration file if the file has exactly one sensible reading.
package syntaxfix

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A Format is the syntax of a file.
type Format int

// The formats that can be corrected.
const (
	Pod  Format = iota // a static pod manifest
	YAML               // one mapping, such as a KubeletConfiguration
	TOML
	JSON
)

const maxSize = 64 << 10

// A Fix is a corrected file.
type Fix struct {
	Text []byte
	// Description is an imperative clause, such as "quote the flag in line 17". Its line numbers are those of the
	// broken file. It never quotes the file, which may hold secrets.
	Description string
}

// Valid reports whether the program that reads the file would accept its syntax. Unknown fields are ignored.
func Valid(f Format, text []byte) bool {
	switch f {
	case Pod:
		var p corev1.Pod
		b, err := yaml.YAMLToJSON(text)
		return err == nil && json.Unmarshal(b, &p) == nil && p.Kind == "Pod" && p.APIVersion == "v1"
	case YAML:
		b, err := yaml.YAMLToJSON(text)
		return err == nil && bytes.HasPrefix(b, []byte("{"))
	case TOML:
		return toml.Unmarshal(text, new(map[string]any)) == nil
	case JSON:
		return json.Valid(text)
	}
	return false
}

// Correct returns the corrected file. It returns false if the text is valid, or if no single correction is certain.
func Correct(f Format, text []byte) (Fix, bool) {
	if len(text) > maxSize || Valid(f, text) {
		return Fix{}, false
	}
	var out string // stays empty if there is no correction
	var done changes
	switch f {
	case Pod, YAML:
		out = correctYAML(f, string(text), &done)
	case TOML:
		out = correctTOML(string(text), &done)
	case JSON:
		out = correctJSON(string(text), &done)
	}
	if out == "" || !Valid(f, []byte(out)) {
		return Fix{}, false
	}
	return Fix{[]byte(out), done.String()}, true
}

// An action describes one kind of change. A "(s)" in it becomes "s" if several lines are changed.
type action string

const (
	reindent       action = "correct the indentation of"
	replaceTabs    action = "replace the tabs in"
	replaceSpaces  action = "replace the non-breaking spaces in"
	addDash        action = "add the missing dash(es) in"
	addSpace       action = "add the missing space(s) in"
	quoteFlag      action = "quote the flag(s) in"
	quoteValue     action = "quote the value(s) in"
	straighten     action = "replace the typographic quotes in"
	mergeTable     action = "merge the repeated table(s) in"
	removeRepeated action = "remove the earlier setting(s) of a repeated key in"
	addComma       action = "add the missing comma(s) in"
	removeComma    action = "remove the trailing comma(s) in"
)

// changes records which lines each action changed.
type changes struct {
	order []action
	lines map[action][]int
}

// add records a change of the line with the index i.
func (c *changes) add(a action, i int) {
	if c.lines == nil {
		c.lines = map[action][]int{}
	}
	if c.lines[a] == nil {
		c.order = append(c.order, a)
	}
	c.lines[a] = append(c.lines[a], i+1)
}

func (c *changes) String() string {
	var clauses []string
	for _, a := range c.order {
		lines := slices.Compact(slices.Sorted(slices.Values(c.lines[a])))
		number := strings.NewReplacer("(s)", "s", "(es)", "es")
		if len(lines) == 1 {
			number = strings.NewReplacer("(s)", "", "(es)", "")
		}
		clauses = append(clauses, number.Replace(string(a)+" line(s) ")+phrase.And(ranges(lines)))
	}
	return phrase.And(clauses)
}

// ranges writes three or more consecutive numbers as "4 to 6".
func ranges(numbers []int) (out []string) {
	for len(numbers) > 0 {
		n := 1
		for n < len(numbers) && numbers[n] == numbers[0]+n {
			n++
		}
		text := fmt.Sprint(numbers[0], " to ", numbers[n-1])
		if n < 3 {
			text, n = fmt.Sprint(numbers[0]), 1
		}
		out, numbers = append(out, text), numbers[n:]
	}
	return out
}
