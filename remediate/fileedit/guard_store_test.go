package fileedit

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/frametest"
)

func TestAWitnessIsFoundInACompressedValue(t *testing.T) {
	value := frametest.Compressed(strings.Repeat("uid: web-uid ", 50))
	if strings.Contains(value, "web-uid") {
		t.Fatal("the value is not compressed")
	}
	for name, tt := range map[string]struct {
		value, contains string
		want            bool
	}{
		"another UID":          {value, "other-uid", false},
		"a damaged frame":      {value[:len(value)-1], "web-uid", false},
		"its UID":              {value, "web-uid", true},
		"the stored value":     {value, value, true},
		"an unknown algorithm": {frametest.Frame(2, "x"), "web-uid", true},
		"an encrypted value":   {"k8s:enc:aescbc:v1:key1:x", "web-uid", true},
	} {
		if got := (witness{contains: []byte(tt.contains)}).mayBeIn([]byte(tt.value)); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}
