package render

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"unicode"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/report"
)

// JSON writes the document itself, indented.
func JSON(w io.Writer, r *report.Report) error {
	b, err := ToJSON(r)
	if err == nil {
		_, err = w.Write(b)
	}
	return err
}

// ToJSON returns a document as indented JSON that is safe to show in a terminal.
func ToJSON(doc any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(doc); err != nil {
		return nil, fmt.Errorf("write JSON: %w", err)
	}
	return printable(b.Bytes()), nil
}

// YAML writes the document itself as YAML.
func YAML(w io.Writer, r *report.Report) error {
	b, err := ToYAML(r)
	if err != nil {
		return err
	}
	_, err = w.Write(b)
	return err
}

// ToYAML returns a document as YAML, whatever its texts hold.
func ToYAML(doc any) ([]byte, error) {
	b, err := json.Marshal(doc)
	if err == nil {
		b, err = yaml.JSONToYAML(printable(b))
	}
	if err != nil {
		return nil, fmt.Errorf("write YAML: %w", err)
	}
	return b, nil
}

// printable escapes the characters of a JSON document that YAML refuses (YAML 1.2, 5.1),
// that a terminal obeys, or that reorder the text around them.
func printable(b []byte) []byte {
	refused := func(r rune) bool {
		return r >= 0x7f && (r < 0xa0 || r == 0xfeff || r == 0xfffe || r == 0xffff || unicode.Is(unicode.Bidi_Control, r))
	}
	if !bytes.ContainsFunc(b, refused) {
		return b
	}
	var out bytes.Buffer
	for _, r := range string(b) {
		if refused(r) {
			fmt.Fprintf(&out, `\u%04x`, r)
			continue
		}
		out.WriteRune(r)
	}
	return out.Bytes()
}
