package collectors

import (
	"strings"
	"testing"
)

func TestALongQuotationKeepsItsStartAndItsInnermostError(t *testing.T) {
	const start, end = "failed to create sandbox:", "open /var/lib/cni/networks/pods/lock: read-only file system"
	got := Quotation(start + strings.Repeat(" plugin failed:\n", 200) + " " + end)
	if !strings.HasPrefix(got, start) || !strings.HasSuffix(got, end) || len(got) > 610 {
		t.Errorf("got %q", got)
	}
	for _, word := range strings.Fields(strings.TrimSuffix(strings.TrimPrefix(got, start), end)) {
		if word != "plugin" && word != "failed:" && word != "…" {
			t.Errorf("got the cut word %q", word)
		}
	}
	if got := Quotation(start + "\n " + end); got != start+" "+end {
		t.Errorf("a short message became %q", got)
	}
}
