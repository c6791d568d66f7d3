package apiserver

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

func TestRemediesFitTheFinding(t *testing.T) {
	for _, tc := range []struct {
		check        *checks.Check
		file, advice string
		want         bool
	}{
		{AuditErrors, "lost", "audit log", true},
		{AuditErrors, "lost", "webhook", false},
		{AuditErrors, "lost_by_webhook", "audit log", false},
		{AuditErrors, "lost_by_webhook", "webhook", true},
		{AuditErrors, "lost_by_buffer", "or restore the audit webhook", true},
	} {
		text, err := os.ReadFile(filepath.Join(checktest.Dir(".", tc.check), tc.file+".txtar"))
		if err != nil {
			t.Fatal(err)
		}
		findings := checktest.Findings(t, string(text), tc.check)
		i := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Status.Bad() })
		if i < 0 {
			t.Fatalf("%s/%s: got no problem", tc.check.ID, tc.file)
		}
		got := slices.ContainsFunc(tc.check.RemediesFor(findings[i]), func(r checks.Remedy) bool { return strings.Contains(r.Title, tc.advice) })
		if got != tc.want {
			t.Errorf("%s/%s: advises %q: got %t, want %t", tc.check.ID, tc.file, tc.advice, got, tc.want)
		}
	}
}
