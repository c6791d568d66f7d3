// Package yamljson converts YAML to JSON in bounded memory, a list item at a time.
//
// The block style that kubectl prints is converted directly. Everything else is left to
// sigs.k8s.io/yaml, which is far slower and takes up to a hundred times its input in memory.
package yamljson

import (
	"bytes"
	"errors"
	"strings"

	"sigs.k8s.io/yaml"
)

// maxNodes bounds the input of the general parser, which takes some 400 bytes for each key and value.
const maxNodes = 500_000

// ErrTooLarge means that a text is too large to be parsed.
var ErrTooLarge = errors.New("the document is too large")

// Append appends the JSON of a YAML document to out.
func Append(out, text []byte) ([]byte, error) {
	if out, ok := appendBlock(out, text); ok {
		return out, nil
	}
	nodes := 0
	for _, before := range [...]string{":", ",", "- ", "-\n", "? ", "[", "{"} { // no node is without one
		nodes += bytes.Count(text, []byte(before))
	}
	if nodes > maxNodes {
		return out, ErrTooLarge
	}
	j, err := yaml.YAMLToJSON(text)
	if err != nil {
		return out, errors.New(strings.TrimPrefix(err.Error(), "yaml: "))
	}
	return append(out, j...), nil
}
