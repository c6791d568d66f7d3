package redact

import (
	"strings"
	"testing"
)

func TestColoursDoNotHideAValueFromItsName(t *testing.T) {
	const line = "login failed \x1b[3mpassword\x1b[0m\x1b[2m=\x1b[0madmin"
	if got, want := Quote(line), "login failed password=redacted-password"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestADiffDoesNotHideAValueFromItsName(t *testing.T) {
	for _, lineBreak := range []string{"\n", `\n`} {
		diff := `+    "name": "DB_PASSWORD",` + lineBreak + `+    "value": "admin"`
		if got := Quote(diff); strings.Contains(got, "admin") {
			t.Errorf("got %s", got)
		}
	}
}
