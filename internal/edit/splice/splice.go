// Package splice changes a YAML or JSON document by replacing only the bytes that must change, so that comments,
// quoting, order, indentation and line endings stay.
package splice

import (
	"errors"
	"io"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/internal/edit/field"
)

// Decode returns the value of a file. It rejects one that Rewrite cannot change.
func Decode(src []byte) (any, error) {
	root, err := parse(string(src))
	if err != nil {
		return nil, err
	}
	return field.Decode(root)
}

// Rewrite returns src changed so that it decodes to want. It makes one change at a time and parses the result again.
func Rewrite(src []byte, want any) ([]byte, error) {
	const maxSteps = 1000
	if hasNaN(want) { // it equals nothing, so no result could be verified
		return nil, errors.New("it has a NaN value, which Kubernetes cannot read; edit it by hand")
	}
	body, _ := strings.CutPrefix(string(src), "\ufeff")
	bom := src[:len(src)-len(body)]
	var previous any
	for step := range maxSteps {
		root, err := parse(body)
		if err != nil && step == 0 {
			return nil, err
		} else if err != nil {
			break
		}
		have := value(root)
		if reflect.DeepEqual(have, want) {
			return slices.Concat(bom, []byte(body)), nil
		}
		if reflect.DeepEqual(have, previous) { // the last change missed its place
			break
		}
		if body = newText(body).change(root, want); body == "" {
			break
		}
		previous = have
	}
	return nil, errors.New("its layout cannot be kept with this change; edit it by hand")
}

func hasNaN(v any) bool {
	switch v := v.(type) {
	case float64:
		return math.IsNaN(v)
	case []any:
		return slices.ContainsFunc(v, hasNaN)
	case map[string]any:
		return hasNaN(slices.Collect(maps.Values(v)))
	}
	return false
}

func parse(src string) (*yaml.Node, error) {
	var doc, more yaml.Node
	d := yaml.NewDecoder(strings.NewReader(src))
	if err := d.Decode(&doc); errors.Is(err, io.EOF) {
		return nil, errors.New("it is empty")
	} else if err != nil {
		return nil, err
	}
	for {
		if err := d.Decode(&more); errors.Is(err, io.EOF) {
			break
		} else if err != nil || value(&more) != nil {
			return nil, errors.New("it holds several YAML documents; edit it by hand")
		}
	}
	if some(&doc, func(n *yaml.Node) bool { return n.Anchor != "" }) {
		return nil, errors.New("it uses YAML anchors, so a change could apply in several places; edit it by hand")
	}
	if _, err := field.Decode(&doc); err != nil {
		return nil, err
	}
	if doc.Content[0].Kind != yaml.MappingNode {
		return nil, errors.New("it is not a YAML or JSON object")
	}
	return doc.Content[0], nil
}

func some(n *yaml.Node, is func(*yaml.Node) bool) bool {
	return is(n) || slices.ContainsFunc(n.Content, func(c *yaml.Node) bool { return some(c, is) })
}

func value(n *yaml.Node) any {
	v, _ := field.Decode(n) // parse has decoded the whole document
	return v
}

// change returns the text with the first difference between a collection and want removed, or "" if the node has to
// be replaced as a whole.
func (t text) change(n *yaml.Node, want any) string {
	c := collection{t, n}
	switch want := want.(type) {
	case map[string]any:
		if n.Kind != yaml.MappingNode || len(want) == 0 || c.len() == 0 {
			return ""
		}
		if _, keepsKey := want[c.first(0).Value]; t.isBarePair(n) && (!keepsKey || len(want) > 1) {
			return "" // a second key needs braces
		}
		// Additions come first: a block cannot be empty.
		have := value(n).(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(want)) {
			if _, ok := have[key]; !ok {
				return c.insert(c.len(), key, want[key])
			}
		}
		for i := range c.len() {
			key := c.first(i).Value
			if v, ok := want[key]; !ok {
				return c.remove(i)
			} else if !reflect.DeepEqual(have[key], v) {
				return c.set(i, key, v)
			}
		}
	case []any:
		if n.Kind != yaml.SequenceNode || len(want) == 0 || c.len() == 0 {
			return ""
		}
		have, i := value(n).([]any), 0
		for i < min(len(have), len(want)) && reflect.DeepEqual(have[i], want[i]) {
			i++
		}
		switch {
		case len(have) > len(want) && (i == len(want) || holds(have[i:], want[i])):
			return c.remove(i)
		case len(have) < len(want) && (i == len(have) || holds(want[i:], have[i])):
			return c.insert(i, "", want[i])
		case i < len(have):
			return c.set(i, "", want[i])
		}
	}
	return ""
}

func holds(list []any, v any) bool {
	return slices.ContainsFunc(list, func(x any) bool { return reflect.DeepEqual(x, v) })
}

// A collection is a map or a list in its text. An entry is a key with its value, or an item.
type collection struct {
	text
	*yaml.Node
}

func (c collection) width() int {
	if c.Kind == yaml.MappingNode {
		return 2
	}
	return 1
}

func (c collection) len() int               { return len(c.Content) / c.width() }
func (c collection) first(i int) *yaml.Node { return c.Content[i*c.width()] }
func (c collection) last(i int) *yaml.Node  { return c.Content[(i+1)*c.width()-1] }
func (c collection) flow() bool             { return c.Style&yaml.FlowStyle != 0 }

// span returns where an entry starts and ends. An item of a block starts with its dash.
func (c collection) span(i int) (from, to int) {
	from = c.start(c.first(i))
	if c.Kind == yaml.SequenceNode && !c.flow() {
		if from = c.start(c.Node); i > 0 {
			from = c.skip(c.end(c.last(i - 1)))
		}
	}
	return from, c.end(c.last(i))
}

func (c collection) set(i int, key string, want any) string {
	old := c.last(i)
	if changed := c.change(old, want); changed != "" {
		return changed
	}
	from, to := c.start(old), c.end(old)
	if from < to && (c.flow() || old.Kind == yaml.ScalarNode && isScalar(want)) {
		return c.replace(from, to, c.inline(want, old.Style, c.flow()))
	}
	from, to = c.span(i)
	return c.replace(from, to, c.entry(i, key, want))
}

func (c collection) insert(i int, key string, v any) string {
	near := max(i-1, 0)
	from, to := c.span(near)
	entry, gap := c.entry(near, key, v), c.eol+c.indent(from)
	if c.flow() && !c.startsLine(from) {
		gap = " "
	}
	switch rest := c.lineEnd(to); {
	case i == 0 && c.flow():
		return c.replace(from, from, entry+","+gap)
	case i == 0:
		return c.replace(from, from, entry+gap)
	case !c.flow():
		return c.replace(rest, rest, gap+entry)
	case gap != " " && c.skip(to) >= rest: // a comment stays with its entry
		return c.replace(to, rest, ","+c.src[to:rest]+gap+entry)
	}
	return c.replace(to, to, ","+gap+entry)
}

func (c collection) remove(i int) string {
	from, to := c.span(i)
	comma := -1
	if next := c.skip(to); c.flow() && c.at(next) == ',' {
		to = next + 1
	} else if c.flow() && i > 0 {
		comma = c.skip(c.end(c.last(i - 1)))
	}
	switch {
	case c.startsLine(from) && c.skip(to) >= c.lineEnd(to): // whole lines, with their comment
		from, to = c.lineStart(from), c.nextLine(to)
	case comma >= 0 && comma < from && strings.TrimSpace(c.src[comma+1:from]) == "":
		from = comma + 1
	default: // comments on later lines belong to the next entry
		to = c.skipSpace(min(c.skip(to), c.lineEnd(to)))
	}
	if comma >= 0 && comma < from {
		return c.src[:comma] + c.src[comma+1:from] + c.src[to:]
	}
	return c.replace(from, to, "")
}

// entry writes an entry in the manner of the one at near.
func (c collection) entry(near int, key string, v any) string {
	from, _ := c.span(near)
	head, style := "- ", c.last(near).Style
	switch {
	case c.Kind == yaml.MappingNode:
		head, style = c.inline(key, c.first(near).Style, c.flow())+": ", 0
	case c.flow():
		head = ""
	}
	if c.flow() || isScalar(v) {
		return head + c.inline(v, style, c.flow())
	}
	var whole any = []any{v}
	if c.Kind == yaml.MappingNode {
		whole = map[string]any{key: v}
	}
	// Rewrite checks the result.
	b, _ := yaml.Dump(whole, yaml.WithV3Defaults(), yaml.WithIndent(2), yaml.WithCompactSeqIndent(true), yaml.WithLineWidth(-1))
	return strings.ReplaceAll(strings.TrimSuffix(string(b), "\n"), "\n", c.eol+c.indent(from))
}

func isScalar(v any) bool {
	switch v.(type) {
	case map[string]any, []any:
		return false
	}
	return true
}
