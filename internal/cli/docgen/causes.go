package docgen

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

const causesIntro = `# The cause model

Each row says which conditions can cause which others, and where the effect appears. Many rows also require matching
attributes, such as the resource or status code, or a cause that is large enough: see internal/judge/diagnose/model.go.
[How it works](../how-it-works.md#diagnosis) describes how the rows are applied.
`

// causes writes the cause model, and the checks that observe each condition.
func causes() []byte {
	var b bytes.Buffer
	b.WriteString(generatedNote + causesIntro)
	section := ""
	for _, r := range diagnose.Rules() {
		if r.Section != section {
			section = r.Section
			fmt.Fprintf(&b, "\n## %s\n\n| cause | effect | on | because |\n|---|---|---|---|\n", section)
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", joinKinds(r.Causes), joinKinds(r.Effects), r.Relation, r.Because)
	}
	observers := map[condition.Kind][]checks.ID{}
	for _, c := range suite.All() {
		if c.Observes != "" {
			observers[c.Observes] = append(observers[c.Observes], c.ID)
		}
	}
	b.WriteString("\n## Checks by condition\n\nA finding can report a more specific condition than its check's default.\n\n" +
		"| condition | as the root of a problem | checks |\n|---|---|---|\n")
	for _, k := range slices.Sorted(maps.Keys(observers)) {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", k, diagnose.ConfidenceOf(k).Label(), list(observers[k]))
	}
	return b.Bytes()
}

func joinKinds(kinds []condition.Kind) string {
	var names []string
	for _, k := range kinds {
		names = append(names, string(k))
	}
	return strings.Join(names, ", ")
}
