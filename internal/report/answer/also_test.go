package answer

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/report"
)

func TestAShortLineSaysWhoseServiceIsMissing(t *testing.T) {
	var p report.Problem
	p.Condition = condition.WebhookBackendMissing
	p.Identity.Owner = condition.Ref{Kind: identity.KindService, Namespace: "shop", Name: "guard"}
	p.Cause = "Service shop/guard does not exist"
	p.Summary = p.Cause
	if got := shorter(p); !slices.Contains(got, "A webhook's Service shop/guard does not exist.") || slices.Contains(got, p.Cause+".") {
		t.Errorf("got %q", got)
	}
}

func TestAShortLineDoesNotEndBeforeItsVerb(t *testing.T) {
	for headline, want := range map[string][]string{
		"kube-apiserver on cp-1: 9 of 61 requests (15%) returned 5xx in 10s": nil,
		"kube-scheduler on cp-1 restarted twice (Error (exit code 2))":       {"kube-scheduler on cp-1 restarted twice"},
	} {
		if got := leadingClauses(headline); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", headline, got, want)
		}
	}
}
