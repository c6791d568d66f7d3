package docgen

import (
	"bytes"
	"fmt"

	"github.com/ktriage/ktriage/checks/suite"
)

// thresholdsDoc lists what the configuration can override.
func thresholdsDoc(pages map[string]string) []byte {
	var b bytes.Buffer
	b.WriteString(generatedNote + "# Thresholds\n\n[The configuration](../configuration.md#thresholds) can override these thresholds. `ktriage config view --all` shows the effective values.\n\n" +
		"| check | threshold | default | applies to | source |\n|---|---|---|---|---|\n")
	for _, c := range suite.All() {
		for _, t := range c.Thresholds {
			fmt.Fprintf(&b, "| [%s](%s) | `%s` | %s | %s | %s |\n", c.ID, pages[string(c.ID)], t.Name, t, cell(t.Doc), cell(t.Source))
		}
	}
	return b.Bytes()
}
