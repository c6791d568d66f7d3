// Package field reads and changes a field of a decoded JSON or YAML document, by its path.
//
// A path is keys joined by dots. Brackets select a list item, by position ([0]), by a field ([name=web]) or by its own
// value ([=kubernetes]), or hold a key with dots: metadata.labels["app.kubernetes.io/name"]. The quotes are optional
// unless the key is a number or has = or ].
package field

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Path leads to a field.
type Path []Step

// A Step selects a key of a map, or an item of a list.
type Step struct {
	By         Selector
	Key, Value string
	Index      int
	text       string
}

// A Selector is a kind of step.
type Selector int

// The selectors.
const (
	Key   Selector = iota
	Index          // the item at Index
	Match          // the item whose field Key is Value; without Key, the item that is Value
)

// ErrNotFound is wrapped by the error for a path that leads nowhere.
var ErrNotFound = errors.New("does not exist")

var step = lazyregexp.New(`^(?:\.((?:[^.\[\]=\\]|\\.)+)|\.?\[(?:(\d{1,9})|"([^"]+)"|'([^']+)'|([^\]="']*)=("[^"]*"|[^\]]*)|([^\]"']+))\])`)

// Parse reads a path.
func Parse(s string) (Path, error) {
	p, rest := parse(s)
	if rest != "" || len(p) == 0 {
		return nil, fmt.Errorf("%q is not a field path, such as spec.containers[name=web].image", s)
	}
	return p, nil
}

// Cut splits PATH=VALUE at the = that follows the path.
func Cut(s string) (path, value string, ok bool) {
	p, rest := parse(s)
	if value, ok = strings.CutPrefix(rest, "="); !ok || len(p) == 0 {
		return s, "", false
	}
	return s[:len(s)-len(rest)], value, true
}

func parse(s string) (p Path, rest string) {
	for rest = "." + strings.TrimPrefix(s, "."); ; {
		m := step().FindStringSubmatch(rest)
		if m == nil {
			return p, rest
		}
		st := Step{Key: strings.ReplaceAll(m[1], `\`, "") + m[3] + m[4] + m[7], text: m[0]}
		if m[2] != "" {
			st.By = Index
			st.Index, _ = strconv.Atoi(m[2])
		} else if st.Key == "" {
			st.By, st.Key, st.Value = Match, m[5], strings.Trim(m[6], `"`)
		}
		p, rest = append(p, st), rest[len(m[0]):]
	}
}

func (p Path) String() string {
	var b strings.Builder
	for _, s := range p {
		b.WriteString(s.text)
	}
	return strings.TrimPrefix(b.String(), ".")
}

// Value decodes YAML, and so JSON, into maps, lists and scalars. Whole numbers are int64, as in unstructured objects.
func Value(text string) (any, error) {
	var n yaml.Node
	if err := yaml.Unmarshal([]byte(text), &n); err != nil {
		return nil, err
	}
	if n.Kind == 0 {
		return "", nil
	}
	return Decode(&n)
}

// Decode is Value for a parsed node.
func Decode(n *yaml.Node) (any, error) {
	var v any
	if err := n.Decode(&v); err != nil { // also rejects duplicate keys and aliases that contain themselves
		return nil, err
	}
	return plain(n), nil
}

func plain(n *yaml.Node) (v any) {
	switch n.Kind {
	case yaml.DocumentNode:
		return plain(n.Content[0])
	case yaml.AliasNode:
		return plain(n.Alias)
	case yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, c := range n.Content {
			list[i] = plain(c)
		}
		return list
	case yaml.MappingNode:
		m := map[string]any{}
		for pair := range slices.Chunk(n.Content, 2) {
			m[pair[0].Value] = plain(pair[1])
		}
		return m
	}
	if n.Tag == "!!timestamp" || n.Decode(&v) != nil {
		return n.Value
	}
	if i, ok := v.(int); ok {
		return int64(i)
	}
	return v
}

// Get returns the value at the path.
func (p Path) Get(doc any) (v any, err error) {
	_, err = p.change(doc, 0, false, func(old any) (any, error) { v = old; return old, nil })
	return v, err
}

// Set returns doc with the value at the path, creating missing maps but no list items. Like Remove and Append, it
// leaves doc as it is.
func (p Path) Set(doc, value any) (any, error) {
	return p.change(doc, 0, true, func(any) (any, error) { return value, nil })
}

type removed struct{}

// Remove returns doc without the key or list item at the path.
func (p Path) Remove(doc any) (any, error) {
	return p.change(doc, 0, false, func(any) (any, error) { return removed{}, nil })
}

// Append returns doc with the item at the end of the list at the path, unless the list has it already.
func (p Path) Append(doc, item any) (any, error) {
	return p.change(doc, 0, true, func(old any) (any, error) {
		list, ok := old.([]any)
		if !ok && old != nil {
			return nil, fmt.Errorf("%s is not a list", p)
		}
		if slices.ContainsFunc(list, func(x any) bool { return reflect.DeepEqual(x, item) }) {
			return list, nil
		}
		return append(slices.Clip(list), item), nil
	})
}

func (p Path) change(v any, depth int, create bool, f func(any) (any, error)) (any, error) {
	if depth == len(p) {
		return f(v)
	}
	s := p[depth]
	if s.By == Key {
		m, ok := v.(map[string]any)
		if !ok && v != nil {
			return nil, fmt.Errorf("%s: the value before the last key is not a map", p[:depth+1])
		}
		old, ok := m[s.Key]
		if !ok && !create {
			return nil, fmt.Errorf("%s %w", p[:depth+1], ErrNotFound)
		}
		child, err := p.change(old, depth+1, create, f)
		out := map[string]any{}
		maps.Copy(out, m)
		if out[s.Key] = child; child == (removed{}) {
			delete(out, s.Key)
		}
		return out, err
	}
	list, ok := v.([]any)
	if !ok && v != nil {
		return nil, fmt.Errorf("%s is not a list", p[:depth])
	}
	at := -1
	for i, item := range list {
		if m, _ := item.(map[string]any); s.Key != "" {
			item = m[s.Key]
		}
		if s.By == Index && i == s.Index || s.By == Match && item != nil && fmt.Sprint(item) == s.Value {
			if at >= 0 {
				return nil, fmt.Errorf("%s matches several items; select one by its position", p[:depth+1])
			}
			at = i
		}
	}
	if at < 0 {
		return nil, fmt.Errorf("%s %w", p[:depth+1], ErrNotFound)
	}
	child, err := p.change(list[at], depth+1, create, f)
	out := slices.Clone(list)
	if out[at] = child; child == (removed{}) {
		out = slices.Delete(out, at, at+1)
	}
	return out, err
}
