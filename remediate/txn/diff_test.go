package txn

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/redact"
)

func TestDiffIsSafeToPrint(t *testing.T) {
	const before = "env:\n- name: DB_PASSWORD\n  value: s3cret\nclient-key-data: s3cret\nkeyData: s3cret\nv: 1\ntoken: s3cret\nargs: [--password=s3cret99]\nclient-key: /pki/a.key\n"
	after := strings.NewReplacer("v: 1", "\tv: \x1b[2J", "token: s3cret", "token: s3cret2").Replace(before)
	got := Diff("a", []byte(before), "a", []byte(after))
	for _, want := range []string{"-v: 1\n", `+\tv: \u001b[2J` + "\n", "-token: [redacted]\n", "+token: [redacted]\n", " client-key: /pki/a.key\n"} {
		if !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
			t.Fatalf("want %q and no secret in\n%s", want, got)
		}
	}
	if got := Diff("a", []byte(before), "a", []byte(before)); got != "" {
		t.Errorf("got %q for equal contents", got)
	}
}

func TestDiffMasksTheUsersPatterns(t *testing.T) {
	pattern, err := redact.CompilePattern(`acme-\d+`)
	if err != nil {
		t.Fatal(err)
	}
	defer redact.Register([]redact.Pattern{pattern})()
	if got := Diff("a", []byte("licence: acme-1\n"), "a", []byte("licence: acme-2\n")); strings.Contains(got, "acme") || !strings.Contains(got, "+licence: ") {
		t.Errorf("want a changed line without its value, got\n%s", got)
	}
}
