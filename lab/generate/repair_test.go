package generate

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/lab/trial"
)

const validFault = `title: A title
procedure: A procedure.
source: https://example.org/page
nodes: 1
repairable: false
run: [{node: cp-1, script: date}]
undo: [{node: all, script: undo}]
`

func faultDir(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestReadFaults(t *testing.T) {
	if examples, err := ReadFaults("testdata/faults"); err != nil || len(examples) != 3 {
		t.Errorf("the examples are %v, %v", examples, err)
	}
	faults, err := ReadFaults(faultDir(t, map[string]string{"one.yaml": validFault, "notes.md": "no fault"}))
	if err != nil || len(faults) != 1 {
		t.Fatalf("got %v, %v", faults, err)
	}
	if f := faults[0]; f.ID != "one" || *f.Repairable || f.Run[0] != (FaultScript{"cp-1", "date"}) || f.Undo[0] != (FaultScript{"all", "undo"}) {
		t.Errorf("got %+v", f)
	}
	for _, c := range []struct{ old, new, want string }{
		{"title: A title\n", "", "title is missing"},
		{"procedure:", "procedur:", `unknown field "procedur"`},
		{"https://example.org/page", "the manual", "source must be a URL"},
		{"nodes: 1", "nodes: 2", "nodes must be 1 or 3"},
		{"repairable: false\n", "", "repairable must be"},
		{"cp-1", "cp-2", "item 1 of run: node must be one of cp-1, all, apps, app-1, workstation"},
		{"script: undo", "script: if true", "syntax error"},
		{"[{node: all, script: undo}]", "[]", "undo has no script"},
	} {
		_, err := ReadFaults(faultDir(t, map[string]string{"bad.yaml": strings.Replace(validFault, c.old, c.new, 1), "good.yaml": validFault}))
		if err == nil || !strings.Contains(err.Error(), "bad.yaml: ") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("with %q for %q: got %v, want %s", c.new, c.old, err, c.want)
		}
	}
	for want, files := range map[string]map[string]string{"no .yaml file": nil, "same name": {"a.yaml": validFault, "a.yml": validFault}} {
		if _, err := ReadFaults(faultDir(t, files)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestScriptedRunContinues(t *testing.T) {
	files := map[string]string{"a.yaml": validFault, "b.yaml": validFault, "c.yaml": strings.Replace(validFault, "nodes: 1", "nodes: 3", 1)}
	r := &Plan{Series: Series{Nodes: 1, Repairs: true, Scripted: "faults"}, Dir: t.TempDir(), Builds: []trial.Build{{ID: "b"}}}
	expect := func(want ...string) {
		t.Helper()
		var err error
		if r.Faults, err = ReadFaults(faultDir(t, files)); err != nil {
			t.Fatal(err)
		}
		cluster := &fakeCluster{plan: r}
		if _, err := r.Run(t.Context(), io.Discard, cluster); err != nil || !slices.Equal(cluster.tried, want) {
			t.Errorf("it tries %q, %v; want %q", cluster.tried, err, want)
		}
	}
	expect("a", "b")
	expect()
	files["b.yaml"] += "# edited\n"
	expect("b")
	r.Again = true
	expect("a", "b")
}

var (
	stepPassed  = finding{passed: true}
	stepFailed  = finding{err: errors.New("refused")}
	stepSkipped = finding{}
)

func TestJudge(t *testing.T) {
	measured := func(a, b finding, lost ...string) measurement { return measurement{findings{"a": a, "b": b}, lost} }
	for _, c := range []struct {
		name          string
		before, after measurement
		want          Effect
	}{
		{"all pass", measured(stepFailed, stepSkipped), measured(stepPassed, stepPassed), Healed},
		{"the same fails", measured(stepFailed, stepPassed), measured(stepFailed, stepPassed), Unchanged},
		{"only a part is repaired", measured(stepFailed, stepFailed), measured(stepPassed, stepFailed), Unchanged},
		{"a probe that could not run fails", measured(stepFailed, stepSkipped), measured(stepPassed, stepFailed), Unchanged},
		{"a probe that passed fails", measured(stepFailed, stepPassed), measured(stepPassed, stepFailed), Worse},
		{"all pass, and something is lost", measured(stepFailed, stepPassed), measured(stepPassed, stepPassed, "pod"), Worse},
		{"the fault spreads without a repair too", measured(stepFailed, stepPassed).worstWith(measured(stepFailed, stepFailed, "pod")), measured(stepFailed, stepFailed, "pod"), Unchanged},
		{"the fault does not spread by itself", measured(stepFailed, stepPassed).worstWith(measured(stepFailed, stepPassed)), measured(stepFailed, stepFailed), Worse},
		{"the fault had lost it", measured(stepFailed, stepPassed, "pod"), measured(stepPassed, stepPassed, "pod"), Healed},
	} {
		if got, detail := judge(c.before, c.after); got != c.want || (detail == "") != (got == Healed) {
			t.Errorf("%s: got %s (%s), want %s", c.name, got, detail, c.want)
		}
	}
}

func TestClusterWide(t *testing.T) {
	fails := func(f Function) finding { return finding{tests: []Function{f}, err: stepFailed.err} }
	for _, c := range []struct {
		name  string
		nodes int
		found findings
		want  []Function
	}{
		{"the only node", 1, findings{stepNodes: fails(StartPods), "DNS from cp-1": fails(DNS)}, []Function{DNS, StartPods}},
		{"a pod, and no function", 1, findings{stepAddOns: stepFailed}, nil},
		{"one of three nodes", 3, findings{
			stepNodes: fails(StartPods), stepUnready: fails(StartPods), stepEveryInstance: fails(Redundancy),
			"new pod on cp-1": fails(StartPods), "new pod on cp-2": stepPassed,
		}, nil},
		{"every node that could be probed", 3, findings{"DNS from cp-1": fails(DNS), "DNS from cp-2": fails(DNS), "DNS from cp-3": stepSkipped}, []Function{DNS}},
		{"a step of the whole cluster", 3, findings{"binding": fails(Schedule), stepWrite: stepPassed}, []Function{Schedule}},
	} {
		if got := c.found.clusterWide(c.nodes); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestCountsFor(t *testing.T) {
	with := func(build int, machine, command string) *attempt {
		return &attempt{build: build, lines: []trial.Line{{Machine: machine, Command: command}}}
	}
	const scale, edit, revert = "kubectl scale", "ktriage fix flag", "ktriage fix revert 1a2b3c"
	for _, c := range []struct {
		a, b *attempt
		want bool
	}{
		{with(0, "", scale), with(1, "", scale), true},
		{with(0, "", edit), with(0, "", edit), true},
		{with(0, "", edit), with(1, "", edit), false},
		{with(0, "", revert), with(0, "", revert), false},
		{with(0, "cp-1", scale), with(0, "cp-2", scale), false},
		{with(0, "", scale), &attempt{}, false},
	} {
		if got := c.a.countsFor(c.b); got != c.want {
			t.Errorf("%v and %v: got %t", c.a, c.b, got)
		}
	}
}

func TestDrift(t *testing.T) {
	file, touched := NodeFile{Content: "a"}, NodeFile{Content: "a", ModTime: time.Unix(1, 0)}
	got := fileDrift("cp-1", map[string]NodeFile{"same": file, "removed": file, "touched": file}, map[string]NodeFile{"same": file, "added": file, "touched": touched})
	want := []FileEdit{{Node: "cp-1", Path: "added"}, {Node: "cp-1", Path: "removed", Before: &file}, {Node: "cp-1", Path: "touched", Before: &file}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	configMap := func(name, value string) corev1.ConfigMap {
		return corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string]string{"key": value}}
	}
	was := Inventory{ConfigMaps: []corev1.ConfigMap{configMap("same", "a"), configMap("changed", "a"), configMap("removed", "a")}}
	now := Inventory{ConfigMaps: []corev1.ConfigMap{configMap("same", "a"), configMap("changed", "b"), configMap("added", "a")}}
	if got, want := objectDrift(was, now), []string{"configmap/added", "configmap/changed", "configmap/removed"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRepairTable(t *testing.T) {
	trial := func(id string, external bool, with, without Repair) Trial {
		return Trial{
			Label: Label{ID: id, External: external}, Verdict: Verdict{Failures: map[string]string{stepRead: "refused"}},
			Repairs: map[Mode]Repair{WithRecord: with, WithoutRecord: without},
		}
	}
	healed := Repair{Effect: Healed, Status: "critical", ClusterWide: []Function{DNS}}
	missed := Repair{Effect: Unchanged, Status: "warning", ClusterWide: []Function{DNS}}
	worse := Repair{Effect: Worse, Status: "warning"}
	one := &Results{Series: Series{Nodes: 1, Scripted: "x"}, Build: "b", Trials: []Trial{trial("a", false, healed, missed), {Label: Label{ID: "harmless"}}}}
	three := &Results{Series: Series{Nodes: 3, Scripted: "x"}, Build: "b", Trials: []Trial{trial("b", false, healed, worse), trial("c", true, worse, missed)}}
	page := RepairTable([]*Results{one, three}, []Fault{{ID: "a"}, {ID: "harmless"}, {ID: "later"}})
	for _, want := range []string{
		"Of 4 faults, 3 broke the cluster, 2 of them on three nodes.",
		"| with | 2 of 2 (34–100%) | 0 | 0 | 1 | 0 of 2 |",
		"| without | 0 of 2 (0–66%) | 1 | 1 | 0 | 2 of 2 |",
		"| without | dns | warning |",
		"| harmless | no probe failed |",
		"| later | not tried",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	if one.CheckRepairs() != nil || three.CheckRepairs() == nil {
		t.Errorf("got %v and %v, want only the second to fail", one.CheckRepairs(), three.CheckRepairs())
	}
}
