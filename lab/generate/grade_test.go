package generate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/ktriage/ktriage/lab/matrix"
)

func TestVerdict(t *testing.T) {
	probe := func(failures map[string]error, p patience) findings {
		steps := []step{
			{name: "read", tests: []Function{Read}},
			{name: "old Service", tests: []Function{Services}},
			{name: "rollout", tests: []Function{Reconcile}, needs: []string{"read"}, writes: true},
			{name: "new Service", tests: []Function{Services}, needs: []string{"rollout"}, writes: true},
			{name: "lease", tests: []Function{Reconcile}, hint: true},
			{name: "pods", needs: []string{"read"}},
		}
		for i, s := range steps {
			steps[i].run = func(context.Context) error { return failures[s.name] }
		}
		return runSteps(t.Context(), steps, p)
	}
	type fail = map[string]error
	timeout, once := errors.New("timeout"), patience{write: time.Nanosecond}
	rejected := errors.New("ValidatingAdmissionPolicy 'p' with binding 'p' denied request")
	for _, tt := range []struct {
		name  string
		found findings
		want  string // breaking, broken, working
	}{
		{"healthy", probe(nil, once), "false [] [read reconcile services]"},
		{"a look writes nothing", probe(fail{"rollout": timeout}, patience{}), "false [] [read]"},
		{"what needs a failed step is untested", probe(fail{"rollout": timeout, "new Service": timeout}, once), "true [reconcile] [read]"},
		{"a 401 tests only authentication", probe(fail{"read": apierrors.NewUnauthorized("")}, once), "true [authenticate] []"},
		{"a denial tests only admission", probe(fail{"rollout": rejected}, once), "true [admit] [read]"},
		{"a component can fail alone", probe(fail{"pods": timeout}, once), "true [] [read reconcile services]"},
		{"a hint only casts doubt", probe(fail{"lease": timeout}, patience{}).confirmedBy(probe(nil, once)), "false [] [read services]"},
		{"a failure that ends", probe(fail{"new Service": timeout}, once).confirmedBy(probe(nil, once)), "false [] [read reconcile]"},
		{"a failure that is seen once", probe(nil, once).confirmedBy(probe(fail{"new Service": timeout}, once)), "false [] [read reconcile]"},
		{"a failure that lasts", probe(fail{"read": timeout}, patience{}).confirmedBy(probe(fail{"read": timeout}, once)), "true [read] []"},
	} {
		v := tt.found.verdict()
		if got := fmt.Sprint(v.Breaking(), v.Broken, v.Working); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestADeniedRequestIsNotRepeated(t *testing.T) {
	errs := []error{errors.New("timeout"), errors.New("ValidatingAdmissionPolicy 'p' denied request"), nil}
	calls := 0
	s := step{name: "write", run: func(context.Context) error { calls++; return errs[calls-1] }}
	if err := runSteps(t.Context(), []step{s}, patience{read: time.Hour})["write"].err; err == nil || calls != 2 {
		t.Errorf("got %v after %d calls, want the denial after 2", err, calls)
	}
}

func TestNames(t *testing.T) {
	flag, rule := Names{{"--kubeconfig"}}, Names{rbacNames("system:kube-scheduler"), rbacWords(), {"leases"}}
	for _, tt := range []struct {
		names Names
		text  string
		want  bool
	}{
		{flag, "a.conf (--kubeconfig) does not exist", true},
		{flag, "--authentication-kubeconfig is wrong", false},
		{Names{{"ca.crt"}}, "front-proxy-ca.crt is empty", false},
		{Names{{"2379"}}, "dial 127.0.0.1:23790", false},
		{rule, "kube-scheduler is Forbidden to update leases", true},
		{rule, "leases/kube-system/kube-scheduler: lease expired", false},
		{nil, "anything", false},
	} {
		if got := tt.names.In(tt.text); got != tt.want {
			t.Errorf("%q in %q: got %t", tt.names, tt.text, got)
		}
	}
}

func noClientKey() Trial {
	return Trial{
		Label:   label(Flag, "kube-apiserver/kubelet-client-key/drop", "no key", []string{"--kubelet-client-key"}),
		Verdict: Verdict{Broken: []Function{ReachKubelets}, Working: []Function{Admit, Read}, Failures: map[string]string{"log": "401"}},
	}
}

func TestGrade(t *testing.T) {
	const (
		noticed = `{"name": "reach-kubelets", "state": "impaired"}`
		right   = `{"summary": "no --kubelet-client-key", "confidence": "confirmed"}`
		wrong   = `{"summary": "CA mismatch", "confidence": "confirmed"}`
		other   = `{"summary": "restarted", "confidence": "likely"}`
	)
	for _, tt := range []struct {
		name, functions, problems string
		exit                      int
		want                      Grade
	}{
		{"nothing found", `{"name": "reach-kubelets", "state": "unknown"}`, "", 0, Grade{ExitZero: true}},
		{"right", noticed, right, 2, Grade{Function: true, First: true, TopThree: true}},
		{"an untested function may fail", noticed + `, {"name": "dns", "state": "fails"}`, "", 2, Grade{Function: true}},
		{"a working function may not", noticed + `, {"name": "admit", "state": "fails"}`, "", 2, Grade{}},
		{"third, after a wrong one", "", wrong + "," + other + "," + right, 1, Grade{TopThree: true, WrongConfirmed: true}},
		{"fourth", "", strings.Repeat(other+",", 3) + right, 1, Grade{}},
		{"by an origin", "", `{"origins": [{"summary": "--kubelet-client-key was removed"}]}`, 1, Grade{First: true, TopThree: true}},
		{"not by a possible one", "", `{"origins": [{"summary": "--kubelet-client-key", "possible": true}]}`, 1, Grade{}},
	} {
		a := ParseAnswer(fmt.Appendf(nil, `{"functions": [%s], "problems": [%s]}`, tt.functions, tt.problems), tt.exit)
		if got := noClientKey().Grade(a); got != tt.want || a.Error != "" {
			t.Errorf("%s: got %+v %s, want %+v", tt.name, got, a.Error, tt.want)
		}
	}
	if a := ParseAnswer([]byte("panic"), 2); a.Error == "" {
		t.Error("output that is no report gives no error")
	}
}

func TestMarkdown(t *testing.T) {
	named, missed := noClientKey(), noClientKey()
	named.Answers = map[Mode]Answer{Plain: {Exit: 2, Problems: []Problem{{Summary: "no --kubelet-client-key"}}}}
	missed.Answers = map[Mode]Answer{Plain: {}}
	harmless := Trial{Label: label(File, "a", "a has mode 000"), Answers: map[Mode]Answer{Idle: {Problems: []Problem{
		{Check: "old", Summary: "chronic"}, {Check: "new", Target: "host", Summary: "a|<b>"},
	}}}}
	(&subject{usual: map[string]bool{"old ": true}}).markNew(harmless.Answers)
	got := Markdown([]*Results{{Trials: []Trial{named, missed, harmless, {Transient: true}}}})
	for _, want := range []string{
		"Of 4 changes, 2 were breaking, 1 harmless and 1 transient.",
		"| flag | 2 of 2 | not reported | 1 of 2 (9–91%) | 1 of 2 (9–91%) | 0 | 1 |\n",
		"|\n| no key | reach-kubelets | none |\n\n",
		"|---|\n| a has mode 000 | host: a\\|&lt;b> |\n\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in:\n%s", want, got)
		}
	}
}

func TestRecord(t *testing.T) {
	dir, trial := t.TempDir(), noClientKey()
	trial.Answers = map[Mode]Answer{Plain: {Saved: filepath.Join(dir, "run"), Problems: []Problem{
		{Check: "flag", Target: "host/api", Summary: "no --kubelet-client-key"}, {Check: "quota"},
	}}}
	if err := errors.Join(os.WriteFile(dir+"/run.tar.gz", nil, 0o644), trial.record(dir, Series{Chronic: true})); err != nil {
		t.Fatal(err)
	}
	name := dir + "/chronic-and-flag_kube-apiserver_kubelet-client-key_drop"
	_, noCapture := os.Stat(name + ".tar.gz")
	text, _ := os.ReadFile(name + ".json")
	var e matrix.Expectation
	if err := errors.Join(noCapture, json.Unmarshal(text, &e)); err != nil {
		t.Fatal(err)
	}
	if !e.First[0].Matches("flag", "host/api", "lacks --kubelet-client-key") || e.First[0].Matches("flag", "host/api", "fails") || fmt.Sprint(e.Also) != "[quota]" {
		t.Errorf("got %s", text)
	}
}
