package integration

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/view/planview"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// TestViewsAgree holds every capture to the section "One assessment" of package report's comment.
func TestViewsAgree(t *testing.T) {
	t.Parallel()
	for _, name := range recordings(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r report.Report
			capture := recordingsDir + name + ".tar.gz"
			judgeRecording(t, capture, &r)
			run, err := replayed(capture)
			if err != nil {
				t.Fatal(err)
			}
			checkExitCode(t, &r, run.exit)
			checkFunctionsHaveProblems(t, &r)
			checkIDsAreUnique(t, &r)
			checkImpacts(t, &r)
			checkComponentStatuses(t, &r)
			checkStatusLines(t, &r)
			checkBadges(t, &r)
			checkFixList(t, &r)
			checkBudgets(t, &r)
			checkDownMembers(t, &r)
		})
	}
}

func worstProblem(all []report.Problem) checks.Status {
	worst := checks.OK
	for _, p := range all {
		if p.Status.Severity() > worst.Severity() {
			worst = p.Status
		}
	}
	return worst
}

// problemsBehind returns the problems that include a sign of a function's trouble.
func problemsBehind(r *report.Report, f function.Status) []report.Problem {
	return slices.DeleteFunc(slices.Clone(r.Problems), func(p report.Problem) bool { return !p.Impairs(f) })
}

func checkExitCode(t *testing.T, r *report.Report, exit int) {
	want := worstProblem(r.Problems)
	if want != checks.Critical && r.Status == checks.Unknown && r.Totals.Unknown > 0 {
		want = checks.Unknown
	}
	if code := slices.Index([]checks.Status{checks.OK, checks.Warning, checks.Critical, checks.Unknown}, want); r.Status != want || exit != code {
		t.Errorf("got status %s and exit code %d, want %s and %d", r.Status, exit, want, code)
	}
}

func checkFunctionsHaveProblems(t *testing.T, r *report.Report) {
	for _, f := range r.Functions {
		behind := problemsBehind(r, f)
		if worst := worstProblem(behind); f.State.Bad() != worst.Bad() || (f.State == function.Fails && worst != checks.Critical) {
			t.Errorf("%s is %q, but the worst problem behind it is %s", f.Name, f.State, worst)
		}
		for _, p := range behind {
			if p.Confidence == diagnose.Risk || p.Impact == impact.Risk || p.Impact == impact.Imminent {
				t.Errorf("%s is %q, but %s is said to have no effect", f.Name, f.State, p.Check)
			}
		}
	}
}

func checkImpacts(t *testing.T, r *report.Report) {
	failing, impaired := len(report.FunctionsIn(r.Functions, function.Fails)), len(report.FunctionsIn(r.Functions, function.Impaired))
	for _, p := range r.Problems {
		severe := slices.Contains([]impact.Level{impact.Unavailable, impact.Blocking, impact.Imminent}, p.Impact)
		if (severe && p.Status != checks.Critical) || (p.Impact.Minor() && p.Status != checks.Warning) {
			t.Errorf("%s is %s with the impact %s", p.Check, p.Status, p.Impact)
		}
		if (p.Impact == impact.Unavailable && failing == 0) || (p.Impact == impact.Blocking && failing+impaired == 0) {
			t.Errorf("%s has the impact %s, while %d functions fail and %d are impaired", p.Check, p.Impact, failing, impaired)
		}
		if said := p.Suffering(); p.Confidence == diagnose.Risk && !regexp.MustCompile(`^(none yet|failure imminent|extent unknown)`).MatchString(said) {
			t.Errorf("%s has no effect, and the impact %q", p.Check, said)
		}
	}
}

func checkComponentStatuses(t *testing.T, r *report.Report) {
	for _, c := range r.Components {
		if worst := worstProblem(r.Problems); c.Status.Bad() && c.Status.Severity() > worst.Severity() {
			t.Errorf("%s is %s, but the worst problem is %s", c.Component, c.Status, worst)
		}
		if c.Status == checks.OK && slices.ContainsFunc(c.Instances, func(i report.Instance) bool { return i.State == report.Down }) {
			t.Errorf("%s is ok with an instance down", c.Component)
		}
		for _, p := range r.Problems {
			if p.Target.Component == c.Component && c.Status != checks.Critical && c.Status != p.Status {
				t.Errorf("%s is %s, but causes the %s problem %s", c.Component, c.Status, p.Status, p.Check)
			}
		}
	}
}

// tallScreen has room for the table of components.
var tallScreen = render.Options{Height: 1000}

func checkStatusLines(t *testing.T, r *report.Report) {
	table := functionsTable.FindString(asText(t, r, render.Options{Full: true, Width: 1 << 20}))
	for _, f := range r.KnownFunctions() {
		line := regexp.MustCompile(`(?m)^  ` + f.Name.Noun() + ` +` + string(f.State) + `.*`).FindString(table)
		if line == "" {
			t.Errorf("%s is not listed as %s:\n%s", f.Name, f.State, table)
		}
		if f.State == function.Fails && (strings.Contains(line, "impaired") || strings.Contains(line, "works")) {
			t.Errorf("the line %q contradicts itself", line)
		}
	}
	text, short := unwrapped(asText(t, r, tallScreen)), unwrapped(asText(t, r, render.Options{}))
	for i, row := range answer.Of(r, answer.Brief).Components {
		if !containsFold(short, row.Name) || !strings.Contains(short, unwrapped(row.State)) {
			t.Errorf("a screen of 24 rows lacks that %s is %q:\n%s", row.Name, row.State, short)
		}
		if i >= len(r.Components) { // a row for a part outside the control plane, which appears only if that has a problem
			if !row.Status.Bad() || row.State == "ok" || !strings.Contains(text, unwrapped(row.Name+" "+row.State)) {
				t.Errorf("the row %q is %s, and says %q in:\n%s", row.Name, row.Status, row.State, text)
			}
			continue
		}
		c, count := r.Components[i], row.Instances
		isUnreached := slices.ContainsFunc(c.Instances, func(i report.Instance) bool { return i.State == report.Unreached })
		if n, counted := r.ReachedOf(c.Component); counted && !isUnreached {
			count = fmt.Sprintf("%d/%d up", n.Answered, n.Known)
		}
		if want := unwrapped(row.Name + " " + count + " " + row.State); !strings.Contains(text, want) {
			t.Errorf("want %s in:\n%s", want, text)
		}
		isOK, isShownOK := c.Status == checks.OK && !isUnreached, row.State == "ok"
		switch {
		case row.State == "no fault found, but API requests wait for etcd":
			if !isOK || c.Component != collectors.Etcd || !slices.ContainsFunc(r.Problems, waitsForStorage) {
				t.Errorf("%s is %s, and shown as %q", c.Component, c.Status, row.State)
			}
		case isShownOK == isOK:
		case isOK && hasTroubledFunction(r, c.Component):
		case isShownOK && !isUnreached && c.Status.Bad() && onlyItsObjectsHaveProblems(r, c.Component):
		default:
			t.Errorf("%s is %s, and shown as %q", c.Component, c.Status, row.State)
		}
	}
}

// waitsForStorage reports whether a problem's requests spend most of their time in etcd.
func waitsForStorage(p report.Problem) bool {
	return p.Budget != nil && p.Budget.Find(budget.Storage).Seconds > p.Budget.Seconds/2
}

// hasTroubledFunction reports whether a function that the component provides fails or is impaired, whatever the cause.
func hasTroubledFunction(r *report.Report, component collectors.Component) bool {
	provided := map[collectors.Component][]function.Function{
		collectors.APIServer:   {function.Read, function.Write, function.Authenticate, function.Admit},
		collectors.Scheduler:   {function.Schedule},
		collectors.Controllers: {function.Reconcile},
	}[component]
	return slices.ContainsFunc(r.Functions, func(f function.Status) bool {
		return slices.Contains(provided, f.Name) && (f.State == function.Fails || f.State == function.Impaired)
	})
}

// onlyItsObjectsHaveProblems reports whether the component is the scheduler or the controller manager,
// and no bad finding is about a part of it.
func onlyItsObjectsHaveProblems(r *report.Report, component collectors.Component) bool {
	parts := []condition.RefKind{
		condition.RefProcess, condition.RefLease, condition.RefCertificate, condition.RefFile,
		condition.RefUnit, condition.RefHost, condition.RefDevice, condition.RefAddress,
	}
	// These findings have the controller manager as their subject, although it only reports what is wrong with an object.
	ofObjects := []checks.ID{"deployment-not-progressing", "kcm-quota", "kcm-node"}
	return (component == collectors.Scheduler || component == collectors.Controllers) && !slices.ContainsFunc(r.Findings, func(f report.Finding) bool {
		return f.Status.Bad() && slices.Contains(f.CountsFor(), component) && slices.Contains(parts, f.Subject.Kind) && !slices.Contains(ofObjects, f.Check)
	})
}

// checkBadges compares the badges of each problem's heading and of the root of its tree with its status.
func checkBadges(t *testing.T, r *report.Report) {
	var page strings.Builder
	if err := render.Render(&page, "html", r, render.Options{}); err != nil {
		t.Fatal(err)
	}
	sections := strings.Split(page.String(), ` id="problem-`)[1:]
	if len(sections) < len(r.Problems) {
		t.Fatalf("the page has %d of %d problems", len(sections), len(r.Problems))
	}
	for i, p := range r.Problems {
		section, _, _ := strings.Cut(sections[i], "</section>")
		badges := regexp.MustCompile(`(?:<h2>|class="tree"><li>)<b class="badge (\w+)`).FindAllStringSubmatch(section, -1)
		if len(badges) == 0 || slices.ContainsFunc(badges, func(m []string) bool { return m[1] != p.Status.String() }) {
			t.Errorf("%s is %s, and has the badges %q", p.Check, p.Status, badges)
		}
	}
}

func checkFixList(t *testing.T, r *report.Report) {
	var list strings.Builder
	planview.WriteRecipes(&list, r)
	steps, _, _ := strings.Cut(list.String(), "All recipes")
	var got, want []string
	for _, m := range regexp.MustCompile(`(?m)^(?: {12}| {15}|Verify {6})(\S.*)`).FindAllStringSubmatch(steps, -1) {
		got = append(got, m[1])
	}
	for _, p := range r.Problems {
		for _, s := range p.Steps() {
			want = append(want, s.Command, s.UndoCommand)
		}
	}
	want = slices.DeleteFunc(want, func(command string) bool { return command == "" })
	// A run over SSH is listed last if it is only an option.
	isOverSSH := func(command string) bool { return strings.HasPrefix(command, "ktriage doctor --ssh") }
	if len(got) != len(want) || !slices.Equal(slices.DeleteFunc(slices.Clone(got), isOverSSH), slices.DeleteFunc(slices.Clone(want), isOverSSH)) {
		t.Errorf("ktriage fix lists %q, want %q", got, want)
	}
}

// checkBudgets compares the stages of a problem's time row with the vitals.
func checkBudgets(t *testing.T, r *report.Report) {
	for _, p := range r.Problems {
		if p.Budget == nil {
			continue
		}
		for _, v := range r.Vitals {
			isStage := v.Target.Is(p.Budget.Target) && v.Name == string(p.Budget.Work)+vitals.BudgetSuffix && v.Of != ""
			if want := p.Budget.Find(budget.Stage(v.Of)).Seconds; isStage && v.Value != want {
				t.Errorf("%s takes %gs in the vitals, and %gs in %s", v.Of, v.Value, want, p.Check)
			}
		}
	}
}

func checkDownMembers(t *testing.T, r *report.Report) {
	for _, c := range r.Components {
		for _, i := range c.Instances {
			saysDown := func(f report.Finding) bool { return f.Target.Is(i.Target) && strings.HasPrefix(f.Cause, "is down") }
			if i.State == report.Responding && slices.ContainsFunc(r.Findings, saysDown) {
				t.Errorf("%s is counted as up, and said to be down", i.Target)
			}
		}
	}
}

func TestStepsNameKnownNodesAndFiles(t *testing.T) {
	t.Parallel()
	for capture, want := range map[string]string{
		"etcd-compaction-off":                           `etcd-compaction-interval --ssh=cp-1\s`,
		"node/node-certs-expired":                       `as root on cp-1: ktriage doctor --wait`,
		"etcd-quorum-lost":                              `as root on cp-2 and cp-3\): crictl`,
		"postmortems/pm1-kcm-stale-ca":                  `Replace the certificate authority in \S+/controller-manager.conf[^(]*\((as root )?on cp-1\)`,
		"postmortems/pm2-scheduler-cannot-list-storage": `ktriage fix rbac-defaults --cluster-id=`,
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+capture+".tar.gz", &r)
		if got := unwrapped(asText(t, &r, render.Options{Verbose: true})); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: want %s in %+v", capture, want, r.Problems[0].Steps())
		}
	}
}

func TestASettingCountsForItsComponentOnceItIsACause(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, recordingsDir+"kubeadm/kubelet-client-key.tar.gz", &r)
	if text := asText(t, &r, tallScreen); !strings.Contains(unwrapped(text), "API server 1/1 up has a changed setting") {
		t.Errorf("want a critical API server:\n%s", text)
	}
}
