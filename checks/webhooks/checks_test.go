package webhooks

import (
	"os"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/checktest"
)

func TestCases(t *testing.T) {
	for _, c := range All {
		t.Run(string(c.ID), func(t *testing.T) { checktest.Run(t, ".", c) })
	}
}

func TestBypassingAWebhookIsADecision(t *testing.T) {
	for _, c := range All {
		for _, r := range c.Remedies {
			if r.Recipe == "webhook-open" && !r.Manual {
				t.Errorf("%s: not manual: %s", c.ID, r.Title)
			}
		}
	}
}

func TestOnlyAHangingWebhookGetsAShorterTimeout(t *testing.T) {
	text, err := os.ReadFile("testdata/webhook-fail-open/hanging.txtar")
	if err != nil {
		t.Fatal(err)
	}
	const count = `fail_open_count{name="guard.example.com",type="validating"} `
	for last, want := range map[string]string{"10": "from 10s to 1s", "4": ""} { // all 7 calls fail, or one
		f := checktest.Findings(t, strings.Replace(string(text), count+"10", count+last, 1), FailOpen)[0]
		got := ""
		for _, r := range f.Remedies {
			if _, change, ok := strings.Cut(r.Title, "lower its timeout "); ok {
				got = change
			}
		}
		if !f.Status.Bad() || got != want {
			t.Errorf("%s: got %q, want %q", f.Summary, got, want)
		}
	}
}
