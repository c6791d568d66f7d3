package interpret

import (
	"slices"
	"testing"
)

func TestEachVariantHasAnExample(t *testing.T) {
	for _, e := range entries() {
		for _, v := range e.variants {
			if !slices.ContainsFunc(e.Yes, func(text string) bool { return HasClass(text, v.class) }) {
				t.Errorf("%s: no example has the class %s", e.ID, v.class)
			}
		}
	}
}

func TestAVariantNeedsItsEntryAndItsPattern(t *testing.T) {
	for message, want := range map[string]bool{
		"ensureLogFile: open /var/log/audit/a.log: read-only file system": true,
		"ensureLogFile: open /var/log/audit/a.log: permission denied":     false,
		"mkdir /usr/libexec/kubernetes: read-only file system":            false,
	} {
		if got := HasClass(message, "read-only-audit-log"); got != want {
			t.Errorf("%q: got %t, want %t", message, got, want)
		}
	}
}
