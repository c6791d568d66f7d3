package integration

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/quotation"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/ui/term"
)

func asText(t *testing.T, r *report.Report, o render.Options) string {
	t.Helper()
	var b strings.Builder
	if err := render.Render(&b, "text", r, o); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func unwrapped(s string) string { return strings.Join(strings.Fields(s), " ") }

// containsFold ignores case, since a clause gets a capital where it starts a sentence.
func containsFold(text, part string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(part))
}

var functionsTable = regexp.MustCompile(`(?m)^What works\n(  .*\n)+`)

// functionsAndText returns the table of functions that --full has, and then the default report, all on one line.
func functionsAndText(t *testing.T, r *report.Report) string {
	t.Helper()
	return unwrapped(functionsTable.FindString(asText(t, r, render.Options{Full: true})) + asText(t, r, render.Options{}))
}

// rewordedOpenings are the first words of a cause that a headline changes to take in the subject, with what then follows the subject.
var rewordedOpenings = map[string]string{
	"quorum lost": " has lost quorum", "data loss": " has lost data",
	"forbidden: RBAC permission missing for ": " lacks an RBAC permission as ",
	"health check ": " at ",
	"the member ":   " ", "the server ": " ", "the node ": " ",
	"its client certificate ": " ", "its only instance ": " ", "neither of the 2 instances ": " ",
}

// programNames gives each component one name, so that two texts can be compared.
var programNames = strings.NewReplacer(
	"the API server", "kube-apiserver", "the controller manager", "kube-controller-manager", "the kubelet", "kubelet", ".service", "",
)

// causeOf returns a problem's cause as the text has it, which names a serving certificate by its node.
func causeOf(p report.Problem) string {
	if validity, ok := strings.CutPrefix(p.Cause, "serving certificate "); ok && p.Subject.Node != "" && p.Subject.Kind == condition.RefCertificate {
		return "certificate on " + p.Subject.Node + " " + validity
	}
	for opening, reworded := range rewordedOpenings {
		if rest, ok := strings.CutPrefix(p.Cause, opening); ok && !strings.Contains(p.Root().Headline(), p.Cause) {
			return reworded + rest
		}
	}
	return p.Cause
}

// wantCausesAndSteps requires a line under Also for each further problem, with its whole cause and the way to its steps.
func wantCausesAndSteps(t *testing.T, text string, others []report.Problem) {
	t.Helper()
	_, rest, _ := strings.Cut(text, "\nAlso ")
	lines := severity.Split(rest, -1)[1:]
	for i, p := range others {
		if i >= len(lines) || !containsFold(unwrapped(lines[i]), unwrapped(term.Clean(p.Root().Headline()))) {
			t.Errorf("the further problem %s lacks its cause:\n%s", p.Check, text)
		} else if !strings.Contains(unwrapped(lines[i]), "Add --full for its steps.") {
			t.Errorf("the further problem %s lacks the way to its steps:\n%s", p.Check, text)
		}
	}
}

var severity = regexp.MustCompile(`(?m)^ +(CRITICAL|WARNING)  `)

// TestTextIsWhole compares the default report of every capture with its JSON.
func TestTextIsWhole(t *testing.T) {
	t.Parallel()
	for _, name := range recordings(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			judgeRecording(t, recordingsDir+name+".tar.gz", &r)
			text, verbose := asText(t, &r, render.Options{}), unwrapped(asText(t, &r, render.Options{Verbose: true}))
			full := unwrapped(asText(t, &r, render.Options{Full: true}))
			want := func(what, s string) {
				t.Helper()
				if !containsFold(unwrapped(text), unwrapped(term.Clean(s))) {
					t.Errorf("the %s %q is not whole:\n%s", what, s, text)
				}
			}
			for i, p := range r.Problems {
				if i == 0 {
					want("headline", p.Root().Headline())
					want("cause", causeOf(p))
				} else if !containsFold(full, unwrapped(term.Clean(p.Root().Headline()))) {
					t.Errorf("--full lacks the headline %q", p.Root().Headline())
				}
			}
			wantCausesAndSteps(t, text, r.Problems[min(1, len(r.Problems)):])
			for _, lack := range r.Lacks() {
				if !containsFold(full, unwrapped(term.Clean(lack.Detail))) {
					t.Errorf("--full lacks the reason for an unknown, %q", lack.Detail)
				}
				want("hint", lack.Remedy)
			}
			for _, p := range append(r.Problems, r.Ended...) {
				fields := []string{causeOf(p), p.Effect}
				for _, q := range p.Quotes {
					fields = append(fields, q.Text)
				}
				for _, n := range p.Notes {
					fields = append(fields, n.Text)
				}
				for _, field := range fields {
					if s := unwrapped(term.Clean(field)); !containsFold(verbose, s) || !containsFold(full, s) {
						t.Errorf("-v or --full lacks %q", field)
					}
				}
			}
			if len(r.Problems) == 0 {
				return
			}
			for _, q := range r.Problems[0].Quotes {
				if !q.Paraphrased {
					want("quotation", q.Text)
				}
			}
			for _, n := range r.Problems[0].Notes {
				if n.Role == checks.NoteReason || n.Role == checks.NoteCaveat {
					want("note", n.Text)
				}
			}
			if _, withheld, ok := strings.Cut(r.Problems[0].Because, "; not suggested: "); ok {
				want("withheld step", strings.Split(withheld, ";")[0])
			}
			for _, s := range r.Problems[0].Steps() {
				if s.Risk == checks.Dangerous {
					want("warning", "can lose data or cause an outage. "+s.Command)
				}
				if !s.IsUsualVerification() {
					for _, clause := range strings.Split(strings.TrimPrefix(s.Parts.Action, "verify "), "; ") { // each is a sentence
						want("step", clause)
					}
				}
				if s.Parts.NamesRestart {
					if !strings.Contains(programNames.Replace(s.Parts.Action), "restart "+programNames.Replace(s.Restarts)) {
						t.Errorf("the step %q does not say that it restarts %s", s.Parts.Action, s.Restarts)
					}
					s.Restarts = ""
				}
				for _, clause := range append(s.Placeholders, s.Parts.Where, s.Parts.If, s.Parts.Unless, s.Parts.SideEffect, s.Parts.Source, s.Restarts, s.GivesUp) {
					want("part of a step", clause)
				}
				if !strings.Contains(text, s.Command+"\n") {
					t.Errorf("the command %q is not on one line:\n%s", s.Command, text)
				}
			}
		})
	}
}

// emptyField matches what is left where a value is missing from a sentence.
var emptyField = regexp.MustCompile(`^\s*$|^[:;,]|[:;,] *$|[:;,] [:;,] |\(\)|\S  +\S|%!`)

// privateNotation matches the URL schemes of requests, the labels of gaps that explain nothing, and the printed form of targets.
var privateNotation = regexp.MustCompile(`\b(kube:/|(etcd|tls|dns|apiserver|pod\+\w+)://)|: (absent|no path|canceled): |` +
	` ((etcd|apiserver|scheduler|controllers)/cp-\d|certificates/etc)`)

var durationRange = regexp.MustCompile(` ([\d.]+m?s) to ([\d.]+m?s)\b`)

var unfilledValue = regexp.MustCompile(` \{[a-z-]+\}( |\n)`)

var danglingVerb = regexp.MustCompile(`^([A-Z][a-z]+  +)?(Is|Was|Has|Are) |: (is|was|has|are) `)

// TestTextIsWellFormed reads the default report of every capture with a problem.
func TestTextIsWellFormed(t *testing.T) {
	t.Parallel()
	for _, name := range recordings(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			if judgeRecording(t, recordingsDir+name+".tar.gz", &r); len(r.Problems) == 0 {
				return
			}
			for _, row := range r.BriefRows(r.Problems[0]) {
				for _, s := range r.Problems[0].Symptoms {
					if row.Label == "symptom" && s.Restates && row.Text == s.Headline() {
						t.Errorf("the symptom %q restates the cause", row.Text)
					}
				}
				for _, q := range r.Problems[0].Quotes {
					if row.Label == report.RowQuote && strings.HasSuffix(" "+row.Text, " "+q.Text) && quotation.Mark(q.Text) != q.Text {
						t.Errorf("the row %q does not mark its quotation", row.Text)
					}
				}
				if !row.Quoted && emptyField.MatchString(row.Text) {
					t.Errorf("a field is empty in the %s row %q", row.Label, row.Text)
				}
			}
			var quotes []checks.Quote
			ofStep := map[string]bool{} // two steps can have the same condition or side effect
			for _, p := range r.Problems {
				if p.Cause == "" || emptyField.MatchString(p.Headline()) {
					t.Errorf("a field is empty in the headline %q", p.Headline())
				}
				quotes = append(quotes, p.Quotes...)
				for _, s := range p.Symptoms {
					quotes = append(quotes, s.Quotes...)
				}
			}
			seen, a := map[string]bool{}, answer.Of(&r, answer.Brief)
			for _, step := range slices.Concat(a.Rows[answer.Fix], a.Rows[answer.Next]) {
				for _, detail := range step.Details {
					ofStep[detail] = true
				}
			}
			for line := range strings.Lines(asText(t, &r, render.Options{Width: 1 << 20, Height: 1 << 20})) { // every field, unwrapped
				if m := unfilledValue.FindString(line); m != "" {
					t.Errorf("the row %q has the placeholder %s", line, m)
				}
				if line = strings.TrimSpace(line); line == "" || isCommand(a, line) {
					continue
				}
				if seen[line] && !ofStep[line] {
					t.Errorf("the row %q is repeated", line)
				}
				seen[line] = true
				if m := privateNotation.FindString(line); m != "" {
					t.Errorf("the row %q has %q", line, m)
				}
				if m := durationRange.FindStringSubmatch(line); m != nil && m[1] == m[2] {
					t.Errorf("the row %q has a range of one value", line)
				}
				for _, q := range quotes {
					line = strings.Replace(line, term.Clean(q.Text), "", 1)
				}
				if danglingVerb.MatchString(line) {
					t.Errorf("the row %q separates a verb from its subject", line)
				}
				if !balanced(line) {
					t.Errorf("the row %q is unbalanced outside its quotations", line)
				}
			}
		})
	}
}

// balanced reports whether every bracket and quotation mark has a partner.
func balanced(s string) bool {
	for _, pair := range []string{"()", "[]", "{}"} {
		if strings.Count(s, pair[:1]) != strings.Count(s, pair[1:]) {
			return false
		}
	}
	return strings.Count(s, `"`)%2 == 0
}

func TestTheFirstProblemDoesNotContradictItself(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ capture, want, forbid string }{
		{"kubeadm/kubelet-stopped", "kubelet.service was stopped", "Also check for"},
		{"kubeadm/no-cni", "CRITICAL New pods do not start", "some new pods"},
		{"postmortems/pm1-workers-disk-pressure", "Also check for a full disk", "memory pressure"},
		{"chronic/policy-denies-all-leases", "about when the symptoms began", "after the first"},
		{"chronic/policy-denies-pods", "Confidence: confirmed", "WARNING ValidatingAdmissionPolicy"},
		{"scheduler-frozen", "Also check for a hung process", "a stopped kubelet"},
		{"scheduler-down", "CrashLoopBackOff", "a stopped container runtime"},
		{"scheduler-cert-expired", "401 Unauthorized", "RBAC"},
		{"kcm-wrong-port", "a wrong server address", "an expired certificate"},
		{"chronic/kubelet-client-key-swapped", "is not the key of", "SIGKILL"},
		{"chronic/policy-denies-pod-status", "admission impaired", "admission works"},
		{"kubeadm/lease-orphaned", "has not renewed it for 1m 47s", "1m 37s"},
		{"etcd-member-down", "one more failure stops all writes", "a hung process"},
		{"chronic/policy-denies-configmaps", "WARNING Some changes are delayed or rejected at admission Cause ValidatingAdmissionPolicy guardrail-968b denies every CREATE", "change the object"},
		{"etcd-leader-down", "etcd on cp-3 is down", "etcd: 2 of 3 voters answer"},
		{"scheduler-wrong-lock", "WARNING Some pods are scheduled late or not at all Symptom 2 pods, such as shop/batch-scheduler-86c95bd5f8-vfmz2, have had no scheduling attempt", "pods/batch-scheduler"},
		{"slow-fsync-follower-liveness", "14 metrics are missing", "does not serve"},
		{"kubeadm/kubeconfig-path", "the only instance of kube-controller-manager is not healthy", "is missing"},
		{"kinds/aks-node-one-silent", "the kubelet has sent no heartbeat for 55s", "has not renewed its lease"},
		{"kubeadm/lease-orphaned", "no replica can lead", "blocks other candidates"},
		{"slow/leader-defragments", "/etc/kubernetes/pki/apiserver.crt on cp-3 could not run because the data is not available. ktriage cannot tell whether kube-apiserver has loaded", "SANs"},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+tc.capture+".tar.gz", &r)
		if got := functionsAndText(t, &r); !containsFold(got, tc.want) || containsFold(got, tc.forbid) {
			t.Errorf("%s: want %q and no %q in:\n%s", tc.capture, tc.want, tc.forbid, got)
		}
	}
}

func TestTheSchedulersQuotationEndsWithItsReason(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, recordingsDir+"pending-storage-class.tar.gz", &r)
	if got := unwrapped(asText(t, &r, render.Options{Height: 50})); !strings.Contains(got, `PersistentVolumeClaims."`) || strings.Contains(got, "not found") {
		t.Errorf("got:\n%s", got)
	}
}
