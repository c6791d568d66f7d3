package dialogue

import (
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
)

func TestAnEditThatWillBeRevertedIsNotFixed(t *testing.T) {
	for _, tc := range []struct {
		reverts  string
		want     proof.Verdict
		headline string
	}{
		{"Flux reverts this edit within 10m", proof.Improved, "The problem is gone for now, but Flux reverts this edit within 10m"},
		{"", proof.Fixed, "FIXED"},
	} {
		repair := step("object a/1 --delete")
		repair.Reverts, repair.Parts = tc.reverts, &advice.Parts{Action: "delete it", Source: "make the change in path ./prod"}
		c := newCluster(t, fault{id: "aa", steps: []report.Remedy{repair}, cure: "object a/1 --delete"})
		s := c.session(t, false)
		s.expect(tc.want, false, "Plan", "path ./prod", tc.headline, "Source", "Make the change in path ./prod.")(s.Problem(t.Context(), c.planID()))

		c = newCluster(t, fault{id: "aa", steps: []report.Remedy{repair}, cure: "object a/1 --delete"})
		s = c.session(t, true, "y")
		s.expect(tc.want, false, tc.headline)(s.Guide(t.Context()))
	}
}
