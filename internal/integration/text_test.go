package integration

import (
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/quotation"
	"github.com/ktriage/ktriage/internal/report"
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

// TestTextIsWhole compares the default report of every capture with its JSON.
func TestTextIsWhole(t *testing.T) {
	t.Parallel()
	for _, name := range namesBelow(t, recordingsDir, ".tar.gz") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			judgeRecording(t, recordingsDir+name+".tar.gz", &r)
			text, verbose := asText(t, &r, render.Options{}), unwrapped(asText(t, &r, render.Options{Verbose: true}))
			full := unwrapped(asText(t, &r, render.Options{Full: true}))
			want := func(what, s string) {
				t.Helper()
				if !strings.Contains(unwrapped(text), unwrapped(term.Clean(s))) {
					t.Errorf("the %s %q is not whole:\n%s", what, s, text)
				}
			}
			for _, p := range r.Problems {
				want("headline", strings.ToUpper(p.Status.String())+" "+p.Headline())
				want("cause", p.Cause)
			}
			for _, c := range r.Components {
				if c.Status != checks.OK && c.Status != checks.OutOfScope && r.Responding(c) != "" {
					want("status", string(c.Component)+" "+strings.ToUpper(c.Status.String()))
				}
			}
			for _, lack := range r.Lacks() {
				if lack.Reason != collectors.NotAsked { // of which only the first few are listed
					want("reason for an unknown", lack.Detail)
					want("hint", lack.Remedy)
				}
			}
			for _, p := range append(r.Problems, r.Ended...) {
				fields := []string{p.Cause, p.Effect}
				for _, q := range p.Quotes {
					fields = append(fields, q.Text)
				}
				for _, n := range p.Notes {
					fields = append(fields, n.Text)
				}
				for _, field := range fields {
					if s := unwrapped(term.Clean(field)); !strings.Contains(verbose, s) || !strings.Contains(full, s) {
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
			for _, s := range r.Problems[0].Steps() {
				if s.Caution() != "" {
					s.Title += " (" + s.Caution() + ")"
				}
				if want("step", s.Title); !strings.Contains(text, s.Command+"\n") {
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

var danglingVerb = regexp.MustCompile(`(^[a-z]+ +|: )(is|was|has|are) `)

// TestTextIsWellFormed reads the default report of every capture with a problem, and logs how many fit one screen.
func TestTextIsWellFormed(t *testing.T) {
	t.Parallel()
	const columns, screenRows = 80, 24
	var total, fitting atomic.Int32
	t.Cleanup(func() {
		t.Logf("%d of %d reports with a problem fit %dx%d", fitting.Load(), total.Load(), columns, screenRows)
	})
	for _, name := range namesBelow(t, recordingsDir, ".tar.gz") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			if judgeRecording(t, recordingsDir+name+".tar.gz", &r); len(r.Problems) == 0 {
				return
			}
			height := 0
			for line := range strings.Lines(asText(t, &r, render.Options{})) {
				height += 1 + max(0, term.Columns(strings.TrimSuffix(line, "\n"))-1)/columns
			}
			if total.Add(1); height <= screenRows {
				fitting.Add(1)
			}
			for _, row := range r.BriefRows(r.Problems[0]) {
				for _, s := range r.Problems[0].Symptoms {
					if row.Label == "symptom" && s.Restates && row.Text == s.Headline() {
						t.Errorf("the symptom %q restates the cause", row.Text)
					}
				}
				if !row.Quoted && emptyField.MatchString(row.Text) {
					t.Errorf("a field is empty in the %s row %q", row.Label, row.Text)
				}
			}
			var quotes []checks.Quote
			for _, p := range r.Problems {
				if p.Cause == "" || emptyField.MatchString(p.Headline()) {
					t.Errorf("a field is empty in the headline %q", p.Headline())
				}
				quotes = append(quotes, p.Quotes...)
				for _, s := range p.Symptoms {
					quotes = append(quotes, s.Quotes...)
				}
			}
			seen := map[string]bool{}
			for line := range strings.Lines(asText(t, &r, render.Options{Width: 1 << 20, Height: 1 << 20})) { // every field, unwrapped
				if m := unfilledValue.FindString(line); m != "" {
					t.Errorf("the row %q has the placeholder %s", line, m)
				}
				if line = strings.TrimSpace(line); line == "" || strings.Contains(line, "$ ") {
					continue
				}
				if seen[line] {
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
					if text := term.Clean(q.Text); strings.HasPrefix(line, "quote") && strings.HasSuffix(line, " "+text) && quotation.Mark(text) != text {
						t.Errorf("the row %q does not mark its quotation", line)
					}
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
		{"kubeadm/kubelet-stopped", "kubelet.service was stopped", "not ruled out"},
		{"kubeadm/no-cni", "workloads blocked cluster-wide", "degraded"},
		{"postmortems/pm1-workers-disk-pressure", "not ruled out: a full disk", "memory pressure"},
		{"chronic/policy-denies-all-leases", "about when the symptoms began", "after the first"},
		{"chronic/policy-denies-pods", "confirmed cause", "WARNING ValidatingAdmissionPolicy"},
		{"scheduler-frozen", "not ruled out: a hung process", "a stopped kubelet"},
		{"scheduler-down", "CrashLoopBackOff", "a stopped container runtime"},
		{"scheduler-cert-expired", "401 Unauthorized", "RBAC"},
		{"kcm-wrong-port", "a wrong server address", "an expired certificate"},
		{"chronic/kubelet-client-key-swapped", "is not the key of", "SIGKILL"},
		{"chronic/policy-denies-pod-status", "IMPAIRED admit", "authenticate, admit"},
		{"kubeadm/lease-orphaned", "has not renewed it for 1m 47s", "1m 37s"},
		{"etcd-member-down", "one more failure stops all writes", "a hung process"},
		{"chronic/policy-denies-configmaps", "WARNING ValidatingAdmissionPolicy guardrail-968b denies every CREATE", "change the object"},
		{"etcd-leader-down", "etcd on cp-3 is down", "symptom etcd: 2 of 3 voters answer"},
		{"scheduler-wrong-lock", "WARNING no scheduling attempt for 2 pods", "pods/batch-scheduler"},
		{"slow-fsync-follower-liveness", "14 metrics are missing", "does not serve"},
		{"kubeadm/kubeconfig-path", "symptom kube-controller-manager: its only instance is not healthy", "is missing"},
		{"kinds/aks-node-one-silent", "no kubelet heartbeat for 55s", "has not renewed its lease"},
		{"kubeadm/lease-orphaned", "no replica can lead", "blocks other candidates"},
		{"pending-storage-class", `PersistentVolumeClaims."`, "not found"},
		{"slow/leader-defragments", "/etc/kubernetes/pki/apiserver.crt on cp-3: cannot tell whether kube-apiserver has loaded", "SANs"},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+tc.capture+".tar.gz", &r)
		if got := unwrapped(asText(t, &r, render.Options{})); !strings.Contains(got, tc.want) || strings.Contains(got, tc.forbid) {
			t.Errorf("%s: want %q and no %q in:\n%s", tc.capture, tc.want, tc.forbid, got)
		}
	}
}
