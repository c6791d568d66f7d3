package load

import (
	"testing"

	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestATrickleOfUpdatesNeedsNoFurtherRounds(t *testing.T) {
	for _, tt := range []struct {
		name             string
		objects          []sample.Object
		everything, want bool
	}{
		{"three objects share two writes a second", []sample.Object{{Updates: 4}, {Updates: 3}, {Updates: 3}}, false, false},
		{"ktriage load names every writer", []sample.Object{{Updates: 4}, {Updates: 3}, {Updates: 3}}, true, true},
		{"one object gets them all", []sample.Object{{Updates: 10}}, false, true},
	} {
		r := &Resource{
			Name: "configmaps", Suspicion: Suspicion{Writes: true}, Before: Traffic{Updates: 2}, During: Traffic{Updates: 2},
			Changes: &sample.Changes{Seconds: 5, Events: 10, Managers: map[string]int{"": 10}, Objects: tt.objects},
		}
		v := investigation{Options: Options{Everything: tt.everything}, Survey: &Survey{Resources: []*Resource{r}}}
		if got := v.lacksUser(); got != tt.want {
			t.Errorf("%s: got %t, want %t", tt.name, got, tt.want)
		}
	}
}
