package integration

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/report"
)

// TestAdviceCannotSpreadTheFault judges the remedies of every capture by their text and by the report's findings,
// without the declarations and the evidence that the program itself goes by.
func TestAdviceCannotSpreadTheFault(t *testing.T) {
	t.Parallel()
	blindCopy := regexp.MustCompile(`scp (-\S+ )*/`)
	untaint := regexp.MustCompile(`taint .*kubernetes\.io/\S+-( |$)|(tolerate|remove) the taint`)
	// An operator set this taint on every worker of pending-taint, so removing it is the repair.
	const ownTaint = "remove the taint example.com/maintenance from all worker nodes"
	for _, name := range recordings(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			judgeRecording(t, recordingsDir+name+".tar.gz", &r)
			found := func(status checks.Status, ids ...checks.ID) bool {
				return slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return f.Status == status && slices.Contains(ids, f.Check) })
			}
			quorum := found(checks.OK, "etcd-quorum-lost", "etcd-no-leader", "host-etcd-no-leader")
			split := found(checks.Critical, "etcd-split-brain")
			if split && r.Problems[0].Check != "etcd-split-brain" {
				t.Errorf("%s comes before the split brain", r.Problems[0].Check)
			}
			for _, p := range r.Problems {
				for _, x := range p.Steps() {
					text := cmp.Or(x.Command, x.Title)
					does := func(kinds ...effect.Kind) bool {
						return x.Risk != checks.ReadOnly &&
							slices.ContainsFunc(commandtest.EffectsOf(text), func(k effect.Kind) bool { return slices.Contains(kinds, k) })
					}
					removes := does(effect.RemoveMember, effect.RebuildMember)
					for fault, is := range map[string]bool{
						"restores beside a quorum":             does(effect.Restore) && quorum && p.Condition != condition.DataLost,
						"changes one of several clusters":      split && (removes && p.Check != "etcd-split-brain" || does(effect.Restore, effect.BootstrapEtcd)),
						"removes a member without quorum":      removes && found(checks.Critical, "etcd-quorum-lost"),
						"drops the flags that differ":          does(effect.RegenerateManifest) && found(checks.Warning, "ha-flag-drift"),
						"copies from wherever it is pasted":    blindCopy.MatchString(x.Command),
						"removes a taint":                      untaint.MatchString(strings.Replace(x.Title, ownTaint, "", 1) + " " + x.Command),
						"opens a webhook that is already open": x.Recipe == "webhook-open" && !slices.ContainsFunc(p.Evidence, mayFailClosed),
					} {
						if is {
							t.Errorf("%s on %s %s: %s", p.Check, p.Target, fault, text)
						}
					}
				}
			}
		})
	}
}

// mayFailClosed reports whether a piece of evidence is of a webhook that rejects requests.
func mayFailClosed(e checks.Evidence) bool {
	return e.Value == "Fail" || e.Fact != "webhooks.backends" && e.Value != "Ignore"
}
