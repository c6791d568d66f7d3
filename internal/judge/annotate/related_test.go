package annotate

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	setupchecks "github.com/ktriage/ktriage/checks/setup"
	"github.com/ktriage/ktriage/checks/topology"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// resultWith returns a result that has one problem, and some changes beside it.
func resultWith(now time.Time, root checks.Finding, changes ...checks.Finding) result {
	return result{Result: judge.Result{
		Snapshot:  &collectors.Snapshot{At: now},
		Diagnosis: diagnose.Diagnosis{Problems: []diagnose.Problem{{Root: root}}, Rest: changes},
		Drifts:    judge.DriftsIn(changes),
	}}
}

func TestASpecificErrorNamesTheRecentChangesOfItsInstance(t *testing.T) {
	now := time.Now()
	change := func(p c.Program, name string, edit setup.Edit, ago time.Duration, nodes ...string) checks.Finding {
		f, _ := topology.OfChange(drift.Drift{
			Address: drift.Address{Programs: []c.Program{p}, Nodes: nodes, Setting: name},
			Present: drift.ValueOf("1"), Good: drift.ValueOf(""), Changed: true, Edit: edit, At: now.Add(-ago),
		}, now)
		f.Revise().WithDescription(checks.Description{Cause: name, Change: f.Change})
		return f
	}
	kubelet := func(name string, ago time.Duration) checks.Finding {
		return change(c.Kubelet, name, setup.Altered, ago, "cp-1")
	}
	assumed := kubelet("assumed", time.Second)
	(*checks.Verdict)(&assumed).Flag(c.Inferred)
	for name, tt := range map[string]struct {
		changes []checks.Finding
		want    []string
	}{
		"the latest edit": {
			[]checks.Finding{kubelet("earlier", 3*time.Minute), kubelet("a", time.Minute), change(c.Kubelet, "b", setup.Added, time.Minute, "cp-1", "cp-2")},
			[]string{"a", "b"},
		},
		"none of others, and none that may be old": {[]checks.Finding{
			change(c.Kubelet, "a", setup.Altered, time.Second, "cp-2"), change(c.Etcd, "b", setup.Altered, time.Second, "cp-1"),
			change(c.Kubelet, "c", setup.Custom, time.Second, "cp-1"), kubelet("d", time.Hour), assumed,
		}, nil},
		"none of many": {[]checks.Finding{kubelet("a", time.Minute), kubelet("b", time.Minute), kubelet("c", time.Minute)}, nil},
		"only the one that the error names": {
			[]checks.Finding{kubelet("a", time.Second), change(c.Kubelet, "--named", setup.Custom, time.Minute, "cp-1")}, []string{"--named"},
		},
	} {
		exits := checks.Finding(*(&checks.Verdict{Check: "exits"}).Quoting("cannot use --named").On(c.Kubelet, "cp-1"))
		r := nameRelatedChanges(resultWith(now, exits, tt.changes...))
		var got []string
		for _, o := range r.Origins[diagnose.Hop{Check: exits.Check, Target: exits.Target}] {
			got = append(got, o.Summary)
		}
		if !cmp.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestAFailingAddOnNamesTheRecentEditsOfItsObjects(t *testing.T) {
	now := time.Now()
	edit := func(object string, serves c.Kind, ago time.Duration) checks.Finding {
		check := setupchecks.AddonDefaults.ID
		s := setup.Suspect{Object: object, Setting: object, Serves: []c.Kind{serves}, At: now.Add(-ago), Edit: setup.Touched}
		return checks.Finding(*s.Mark(&checks.Verdict{Check: check, Status: checks.Info}).WithCause("%s %s", check, object))
	}
	crash := checks.Finding{Check: "crash", Target: collectors.Target{Component: collectors.Controllers, Name: "kube-system/kube-proxy"}}
	r := nameRelatedChanges(resultWith(now, crash,
		edit("own", c.ServicesFail, time.Minute), edit("old", c.ServicesFail, time.Hour), edit("other", c.ClusterDNSFails, time.Minute)))
	if got := r.Origins[diagnose.Hop{Check: crash.Check, Target: crash.Target}]; len(got) != 1 || got[0].Summary != "setup-addon-defaults own" {
		t.Errorf("got %v, want only the add-on's own recent edit", got)
	}
}

func TestAProblemNamesTheNewDaemonSetOfItsClient(t *testing.T) {
	storm := diagnose.Problem{Root: checks.Finding{Status: checks.Warning, Marks: []string{setup.RefersTo.Mark("system:serviceaccount:monitoring:agent")}}}
	for name, want := range map[string]bool{"monitoring/agent": true, "monitoring/age": false, "other/agent": false} {
		if got := names(storm, origin.OfChange(healthy.Change{Action: healthy.Created, Kind: "DaemonSet", Name: name})); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}
