package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
)

func TestOnlyAMisspelledProfileIsRenamed(t *testing.T) {
	for name, isKept := range map[string]bool{"bin-packing": true, "default-scheduler2": true, "default-schedular": false} {
		_, change := changeForDefaultProfile([]string{name})
		text, err := content.Apply(edit.ComponentConfig, []byte("profiles:\n- schedulerName: "+name+"\n"), []edit.Change{change}, nil)
		if got := string(text); err != nil || !strings.Contains(got, "- schedulerName: default-scheduler\n") || strings.Contains(got, name) != isKept {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}
