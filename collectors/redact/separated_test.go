package redact

import "testing"

func TestColoursDoNotHideAValueFromItsName(t *testing.T) {
	const line = "login failed \x1b[3mpassword\x1b[0m\x1b[2m=\x1b[0madmin"
	if got, want := Quote(line), "login failed password=redacted-password"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
