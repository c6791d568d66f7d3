package docgen

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/config/ownrules"
)

// factsDoc is docs/reference/facts.md.
func factsDoc() []byte {
	var b strings.Builder
	b.WriteString(generatedNote + "# Facts\n\nThe data available to [rules of your own](../configuration.md#rules-of-your-own). `ktriage facts FACT` shows\n" +
		"the same. `[]` is each element of a list and `[KEY]` each value of a map; types are CEL's. Facts marked * are collected only on demand.\n\n" +
		"Releases add fields and keep the existing ones. A rule that reads an unknown field is a configuration error.\n")
	for _, d := range ownrules.Describe(ownrules.KnownFacts(), suite.All()) {
		deep := ""
		if d.Deep {
			deep = " *"
		}
		fmt.Fprintf(&b, "\n## `%s`%s\n%s.\n\n```\n", d.ID, deep, strings.ToUpper(d.Doc[:1])+d.Doc[1:])
		for _, f := range d.Fields {
			fmt.Fprintf(&b, "%s: %s\n", f.Path, f.Type)
		}
		b.WriteString("```\n")
	}
	return []byte(b.String())
}
