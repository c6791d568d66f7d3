package webhooks

import (
	"os"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

func TestCases(t *testing.T) {
	for _, c := range All {
		t.Run(string(c.ID), func(t *testing.T) { checktest.Run(t, ".", c) })
	}
}

func TestRepairComesBeforeBypassAndDeletion(t *testing.T) {
	const (
		object    = "fix object validatingwebhookconfiguration/guard "
		bypass    = object + "--set webhooks[name=guard.example.com].failurePolicy=Ignore"
		deletion  = object + "--delete"
		setBundle = "fix ca-bundle guard -n shop"
		managed   = "cert-manager.io/inject-ca-from: policy/serving, meta.helm.sh/release-name: guard"
	)
	for _, c := range []struct {
		check             *checks.Check
		file, annotations string
		want              []string
	}{
		{ServingCert, "expired", "", []string{setBundle + " --renew", bypass, deletion}},
		{ServingCert, "expired", managed, []string{"renew cert-manager Certificate policy/serving", bypass, deletion}},
		{ServingCert, "other_name", "", []string{"renew the serving certificate", bypass, deletion}},
		{ServingCert, "other_ca", "", []string{setBundle, bypass, deletion}},
		{ServingCert, "other_ca", managed, []string{setBundle, bypass, deletion}},
		{ServingCert, "other_ca_open", "", []string{setBundle, deletion}},
		{CABundleBad, "wrong", "", []string{setBundle, bypass, deletion}},
		{CABundleBad, "expired", "", []string{setBundle + " --renew", bypass, deletion}},
		{CABundleBad, "soon", "", []string{"issue a certificate"}},
	} {
		text, err := os.ReadFile("testdata/" + string(c.check.ID) + "/" + c.file + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		input := strings.Replace(string(text), "{name: guard}", "{name: guard, annotations: {"+c.annotations+"}}", 1)
		got := checktest.Findings(t, input, c.check)[0].Remedies
		if len(got) != len(c.want) {
			t.Errorf("%s/%s: got %+v", c.check.ID, c.file, got)
			continue
		}
		for i, r := range got {
			args := commandOf(r)
			if o, ok := r.Action.(*edit.Object); ok && (o.Owner.Tool == ownership.Helm) != (c.annotations != "") {
				t.Errorf("%s/%s: the owner is %+v", c.check.ID, c.file, o.Owner)
			}
			isWanted := args == c.want[i] || strings.HasPrefix(r.Title, c.want[i])
			if !isWanted || r.Cost.NeedsDecision() == (args == setBundle) {
				t.Errorf("%s/%s: step %d is %q (%s), want %q", c.check.ID, c.file, i+1, r.Title, args, c.want[i])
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
			if _, change, ok := strings.Cut(r.Title, "lower the webhook's timeout "); ok {
				got = change
			}
		}
		if !f.Status.Bad() || got != want {
			t.Errorf("%s: got %q, want %q", f.Summary, got, want)
		}
		if want != "" && f.Remedies[0].Action == nil {
			t.Errorf("the first step is %q, want the shorter timeout", f.Remedies[0].Title)
		}
	}
}
