//go:build kubeadm

package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestFaults is the long form: every fault, each on a new cluster.
func TestFaults(t *testing.T) {
	long(t)
	for _, f := range kubeadm.Faults() {
		t.Run(f.Name, func(t *testing.T) {
			testFault(t, up(t, kubeadm.Options{Nodes: 1, NoCNI: f.NoCNI}), f, node, workstation)
		})
	}
}

// testFault wants the cause first wherever it can be seen, nothing false anywhere, and commands that work.
func testFault(t *testing.T, lab *kubeadm.Lab, f kubeadm.Fault, views ...view) {
	must(t, lab.Inject(t.Context(), f))
	if f.Pending != nil {
		testPending(t, lab, f)
		return
	}
	eachView(t, views, func(t *testing.T, v view) {
		if isVisible := f.KnownMiss == "" && (v.onNode || !f.NodeOnly); isVisible && !testing.Short() {
			testDefaultReport(t, lab, v, f.Cause)
		}
		report := doctor(t, lab, v)
		score := f.Score(report)
		t.Logf("%s on the %s: %s, %d extra problems", f.Name, v.name, score.Grade, len(score.Extra))

		truths := append([]faults.Problem{f.Cause}, f.Symptoms...)
		want := matrix.Expectation{Doc: f.Doc, First: truths[:1], KnownMiss: f.KnownMiss}
		if f.NodeOnly && !v.onNode {
			want.KnownMiss = "the cause shows only on the node"
		}
		if want.KnownMiss != "" {
			want.First = truths
		} else if score.Grade != matrix.Exact {
			t.Errorf("the first problem is not %s:\n%s", f.Cause, report)
		}
		for _, p := range report.Problems {
			t.Logf("%s of %s: %s", p.Check, p.Target, p.Summary)
			is := func(truth faults.Problem) bool { return truth.Matches(p.Check, p.Target, p.Summary) }
			switch {
			case slices.ContainsFunc(want.First, is):
			case slices.ContainsFunc(truths, is), aboutLoad(p):
				want.Also = append(want.Also, p.Check)
			default:
				t.Errorf("%s of %s is neither the cause nor one of its symptoms", p.Check, p.Target)
			}
		}
		save(t, lab, v, f.Name, want)
		runCommands(t, lab, v, report)
	})
}

// checkInText finds the check of the first problem in the report's last line.
var checkInText = regexp.MustCompile(`(?m)^More: add --full, or run ktriage\s+explain\s+([\w-]+)`)

// testDefaultReport wants the cause's check first in the text report which, unlike JSON, may end before the window.
func testDefaultReport(t *testing.T, lab *kubeadm.Lab, v view, cause faults.Problem) {
	out, err := v.machine(lab).Ktriage(t.Context(), append([]string{"doctor"}, v.flags...)...)
	must(t, err)
	t.Logf("the default report:\n%s%s", out.Stdout, out.Stderr)
	want := faults.Problem{Check: cause.Check}
	if first := checkInText.FindStringSubmatch(out.Stdout); first == nil || !want.Matches(first[1], "", "") {
		t.Errorf("the default report does not start with %s", want)
	}
}

func testPending(t *testing.T, lab *kubeadm.Lab, f kubeadm.Fault) {
	for _, m := range []kubeadm.Machine{lab.Nodes[0], lab.Workstation} {
		out, err := m.Ktriage(t.Context(), "pending")
		must(t, err)
		for _, name := range f.Pending {
			if !strings.Contains(out.Stdout, name) {
				t.Errorf("on %s, ktriage pending does not name %s:\n%s%s", m.Name, name, out.Stdout, out.Stderr)
			}
		}
	}
}
