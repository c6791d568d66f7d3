package interpret

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// Text is masked before it is interpreted, so masking must keep the words that a pattern needs and the names that it extracts.
func TestMaskingKeepsEveryReading(t *testing.T) {
	read := func(text string) map[string]map[string]string {
		l := logline.Parse(text)
		matches, _ := new(Scanner).Classify("", &l)
		entities := map[string]map[string]string{}
		for _, m := range matches {
			entities[m.Entry.ID] = m.Entities
		}
		return entities
	}
	for _, c := range Checks() {
		for _, e := range c.Entries {
			for _, text := range e.Yes {
				if d := cmp.Diff(read(text), read(redact.Quote(text))); d != "" {
					t.Errorf("%s: masking changes the reading of %s\nIf a word is missing, run make words.\n%s", e.ID, redact.Quote(text), d)
				}
			}
		}
	}
}
