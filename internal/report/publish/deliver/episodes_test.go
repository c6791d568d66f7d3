package deliver

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	rt "github.com/ktriage/ktriage/internal/report/reporttest"
)

func ongoing(periods ...report.Period) report.Problem {
	p := rt.Stall(periods...)
	p.State, p.Dormant, p.Status = condition.PhaseOngoing, false, checks.Critical
	return p
}

func TestAnEpisodeIsNewsOnce(t *testing.T) {
	first, second, third, fourth := rt.Period("5m", "5m3s"), rt.Period("20m", "21m"), rt.Period("35m", "36m"), rt.Period("50m", "51m")
	blind := rt.RunAt("30m")
	blind.Findings = []report.Finding{}
	errors := rt.Stall(first)
	errors.Check, errors.Target = "apiserver-5xx", rt.Target("apiserver/cp-1")
	explains := rt.Stall(first)
	explains.Symptoms = []report.Symptom{{Check: errors.Check, Target: errors.Target, Status: checks.Info}}
	undated := rt.Stall(report.Period{})
	undated.Periods = nil
	for _, tc := range []struct {
		name string
		runs []*report.Report // after a healthy one at noon
		want []string         // the labels in each run's message, if it is sent
	}{
		{"listed for an hour, then a second one",
			[]*report.Report{rt.RunAt("15m", rt.Stall(first)), rt.RunAt("17m", rt.Stall(first)), rt.RunAt("30m", rt.Stall(first, second)), rt.RunAt("70m", rt.Stall(second)), rt.RunAt("2h")},
			[]string{"BEGAN AND ENDED", "", "BEGAN AND ENDED", "", ""}},
		{"the third makes a problem, and the fourth is news again",
			[]*report.Report{rt.RunAt("30m", rt.Stall(first, second)), rt.RunAt("45m", rt.Stall(first, second, third)), rt.RunAt("47m", rt.Stall(first, second, third)),
				rt.RunAt("55m", rt.Stall(first, second, third, fourth)), rt.RunAt("60m", rt.Stall(first, second, third, fourth)), rt.RunAt("85m", rt.Stall(third, fourth))},
			[]string{"BEGAN AND ENDED", "NEW", "", "AGAIN", "", "ENDED"}},
		{"a run in between saw nothing",
			[]*report.Report{rt.RunAt("15m", rt.Stall(first)), blind, rt.RunAt("45m", rt.Stall(first))},
			[]string{"BEGAN AND ENDED", "", ""}},
		{"a run in between missed the second",
			[]*report.Report{rt.RunAt("15m", rt.Stall(first)), rt.RunAt("30m", rt.Stall(first)), rt.RunAt("45m", rt.Stall(first, second))},
			[]string{"BEGAN AND ENDED", "", "BEGAN AND ENDED"}},
		{"dated by a log, and later only by counters",
			[]*report.Report{rt.RunAt("15m", rt.Stall(first)), rt.RunAt("30m", rt.Stall(rt.Sometime("10s", "15m10s")))},
			[]string{"BEGAN AND ENDED", ""}},
		{"counters grew in two adjacent intervals",
			[]*report.Report{rt.RunAt("15m", rt.Stall(rt.Sometime("10s", "15m"))), rt.RunAt("30m", rt.Stall(rt.Sometime("10s", "30m")))},
			[]string{"BEGAN AND ENDED", "BEGAN AND ENDED"}},
		{"its cause is found later",
			[]*report.Report{rt.RunAt("15m", errors), rt.RunAt("30m", explains)},
			[]string{"BEGAN AND ENDED", ""}},
		{"a run saw it happening",
			[]*report.Report{rt.RunAt("20m", ongoing(rt.Period("20m", "20m10s"))), rt.RunAt("30m", rt.Stall(second)), rt.RunAt("33m", rt.Stall(second)), rt.RunAt("45m", rt.Stall(second, third))},
			[]string{"NEW", "ENDED", "", "BEGAN AND ENDED"}},
		{"it goes on",
			[]*report.Report{rt.RunAt("15m", ongoing(rt.Period("5m", "15m10s"))), rt.RunAt("30m", ongoing(rt.Period("5m", "30m10s")))},
			[]string{"NEW", ""}},
		{"it has no date",
			[]*report.Report{rt.RunAt("15m", undated), rt.RunAt("30m", undated)},
			[]string{"BEGAN AND ENDED", ""}},
	} {
		before := rt.RunAt("0s")
		var got []string
		for _, r := range tc.runs {
			update := Track(r, before)
			p, labels := ForWebhook(r, before, update), ""
			if p.Changed() {
				labels = strings.Join(regexp.MustCompile(`(?m)^[A-Z]{3}[A-Z ]*[A-Z]|^NEW`).FindAllString(p.Text, -1), ", ")
			}
			got = append(got, labels)
			events := slices.DeleteFunc(Events(r, update, rt.Noon), func(e *corev1.Event) bool { return e.Reason != "ControlPlaneEpisode" })
			if episode := labels == "BEGAN AND ENDED" || labels == "AGAIN"; (len(events) == 1) != episode || len(p.Episodes) != len(events) {
				t.Errorf("%s: %q has %d episodes and %d Events", tc.name, labels, len(p.Episodes), len(events))
			}
			var stored bytes.Buffer
			err := render.JSON(&stored, r)
			if err == nil {
				before, err = report.Read(&stored)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestAReportWithoutAnnouncementsCountsAsSent(t *testing.T) {
	old := rt.Stall(rt.Period("5m", "6m"))
	old.Periods = nil
	if got := Track(rt.RunAt("30m", rt.Stall(rt.Period("5m", "6m"))), rt.RunAt("15m", old)).Episodes; len(got) > 0 {
		t.Errorf("got %v", got)
	}
}

func TestText(t *testing.T) {
	quota := report.Problem{Check: "etcd-db-quota-usage", Target: rt.Target("etcd/cp-1"), Status: checks.Warning, Summary: "database fills 90% of its quota", State: condition.PhaseOngoing, Condition: condition.DBNearQuota}
	fixed := quota
	fixed.Target = rt.Target("etcd/cp-3")
	recurring := rt.Stall(rt.Period("1m", "2m"), rt.Period("4m", "5m"), rt.Period("7m", "8m"))
	recurring.Condition, recurring.Leads = condition.WALFsyncSlow, []report.Lead{{Summary: "CronJob ops/backup ran at 3 of 3 episodes"}}
	rejected := rt.Stall(rt.Sometime("10s", "15m"))
	rejected.Check, rejected.Target, rejected.Description = "apf-requests-rejected", rt.Target("apiserver/cp-1"), checks.Description{Cause: "rejected 40 requests"}
	got := sent(rt.RunAt("15m", quota, recurring, rejected), rt.RunAt("0s", quota, fixed)).Text
	want := strings.ReplaceAll(`ktriage on "prod": 1 new problem, 1 episode between runs, 1 problem ended. Status now: warning.

NEW (warning): "etcd/cp-2: WAL fsync slow"
Failed check: "every etcd member has fast WAL fsync"
Next: "ktriage explain etcd-wal-fsync-slow"

BEGAN AND ENDED: "apiserver/cp-1: fails the check apf-requests-rejected"
Failed check: "API Priority and Fairness rejects no request"
When: between Jan 02 12:00:10 and 12:15:00 (UTC)
Next: "ktriage explain apf-requests-rejected"

ENDED (was warning): "etcd/cp-3: database near quota"

STILL OPEN (warning): "etcd/cp-1: database near quota"

Full report: run "ktriage doctor"`, `"`, "`")
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestClusterTextStaysInItsCodeSpan(t *testing.T) {
	const attack = "` <!channel> @all >@here <https://x.example|y> &lt; *b* [l](https://x.example)\n```"
	p := ongoing(rt.Period("0s", "10s"))
	p.Cause, p.Subject.Name, p.Target.Name, p.Leads = attack, attack, attack, []report.Lead{{Summary: attack}}
	p.Remedies = []report.Remedy{{Command: "kubectl get pod '" + attack + "'", Risk: checks.ReadOnly}}
	r := rt.RunAt("0s", slices.Repeat([]report.Problem{p}, 200)...)
	r.Cluster.Name = attack
	text := sent(r, nil).Text
	if len(text) > 4000 || !strings.Contains(text, " more in the report\n") {
		t.Errorf("%d bytes, ending in %q", len(text), text[len(text)-40:])
	}
	if active := regexp.MustCompile("[<>&@]|://|``|kubectl").FindString(text); active != "" {
		t.Errorf("it has %q:\n%s", active, text)
	}
	if outside := regexp.MustCompile("`[^`\n]+`").ReplaceAllString(text, ""); strings.ContainsAny(outside, "`*[") {
		t.Errorf("outside code spans:\n%s", outside)
	}
}

func TestAProblemWithAPlanLeadsToFix(t *testing.T) {
	p := report.Problem{Check: "c", ID: "1c0ffee5", FixCommand: "ktriage fix --problem 1c0ffee5 --ssh --context admin@prod --cluster-id=09b1bd"}
	const want = "`ktriage fix --problem 1c0ffee5 --ssh --context admin@prod --cluster-id=09b1bd` (shows the repair, and asks before it changes anything)"
	if got := nextCommand(p); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPendingPodsAreNamedWithTheirObstacle(t *testing.T) {
	const want = "workload dev/cart and workload dev/trainer: pods unschedulable because of insufficient resources"
	if got := sent(rt.RunAt("0s", pending("cart", "trainer")), nil).Problems[0].Headline; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPathsAndAddressesAreNoNames(t *testing.T) {
	for _, tc := range []struct {
		target  string
		subject condition.Ref
		want    string // the target, and where the headline places it
	}{
		{"controllers/shop/web", condition.Ref{Kind: "Deployment", Namespace: "shop", Name: "web"}, "controllers/shop/web, Deployment shop/web"},
		{"certificates/apiserver/cp-1", condition.Ref{Kind: condition.RefCertificate, Program: condition.APIServer, Node: "cp-1", Name: "apiserver"},
			"certificates/apiserver/cp-1, kube-apiserver certificate on cp-1"},
		{"certificates/srv/private/tls.crt", condition.Ref{Kind: condition.RefFile, Node: "cp-1", Name: "/srv/private/tls.crt"}, "certificates, file on cp-1"},
		{"certificates/srv/private/tls.crt", condition.Ref{}, "certificates, certificates"},
		{"etcd/private.example:2379", condition.Ref{Kind: condition.RefProcess, Program: condition.Etcd, Name: "private.example:2379"}, "etcd, etcd"},
		{"etcd/etcd-1", condition.Ref{Kind: condition.RefProcess, Program: condition.Etcd, Name: "etcd-1"}, "etcd/etcd-1, etcd/etcd-1"},
		{"topology/kube-apiserver/cp-1/mount-private", condition.Ref{}, "topology/kube-apiserver/cp-1, topology/kube-apiserver/cp-1"},
		{"pods/shop/what a log said", condition.Ref{Kind: condition.RefPod, Namespace: "shop", Name: "what a log said"}, "pods/shop, Pods in shop"},
	} {
		f := newFault(&report.Report{}, "c", rt.Target(tc.target), tc.subject, nil)
		if got := f.target.String() + ", " + f.where; got != tc.want {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}

// A run that can read no store has only its own findings to make a key of.
func TestTheKeyOfARunWithoutAPredecessor(t *testing.T) {
	key := func(at, id string) string {
		r := rt.RunAt(at, pending("trainer"))
		r.Cluster.ID = id
		u := Track(r, nil)
		return ForWebhook(r, nil, u).Key + Events(r, u, r.StartedAt)[0].Name
	}
	first := key("0s", "aaaaaa")
	if next, nextDay, other := key("15m", "aaaaaa"), key("24h", "aaaaaa"), key("0s", "bbbbbb"); next != first || nextDay == first || other == first {
		t.Errorf("got %s, then %s, a day later %s, and for another cluster %s", first, next, nextDay, other)
	}
}
