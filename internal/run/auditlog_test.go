package run

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

// nodeWith is a node that has nothing but an audit log.
func nodeWith(s *audit.Summary) collectors.Source {
	return sourceFunc(func(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
		if r.URL != offline.NodeURL {
			return nil, collectors.Gapf(collectors.OutOfScope, "not staged")
		}
		b, err := json.Marshal(offline.Files{Audit: s})
		return &collectors.Reply{Body: io.NopCloser(bytes.NewReader(b))}, err
	})
}

func TestTheAuditLogNamesTheClientBehindLiveSymptoms(t *testing.T) {
	b, err := os.ReadFile("../parse/audit/testdata/clients.log.gz")
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	var tally audit.Tally
	if err := tally.Read(z); err != nil {
		t.Fatal(err)
	}
	s := newStage(t, "apiserver-rejects").spec()
	s.Companion = nodeWith(tally.Summary())
	// The inventory client is the busiest, but in another priority level.
	p := evaluateTwice(t, s).Diagnosis.Problems[0]
	got := fmt.Sprint(p.Root, p.Siblings, p.Symptoms)
	if !strings.Contains(got, "apf-requests-rejected") || !strings.Contains(got, "(dashboard)") ||
		strings.Contains(got, "(inventory)") {
		t.Errorf("got %s", got)
	}
}

func TestAnAuditLogAddsNoUnknown(t *testing.T) {
	for want, sum := range map[string]*audit.Summary{
		"/a.log: no permission": {File: "/a.log", Unread: "no permission"},
		"no LIST":               {Requests: 1},
	} {
		s := newStage(t, "fresh").spec()
		s.Companion = nodeWith(sum)
		found := Evaluate(t.Context(), s).Findings
		f := found[slices.IndexFunc(found, func(f checks.Finding) bool { return f.Check == "apiserver-client-lists" })]
		if f.Status != checks.OutOfScope || !strings.Contains(f.Summary, want) {
			t.Errorf("got %s %q, want out of scope and %q", f.Status, f.Summary, want)
		}
	}
}
