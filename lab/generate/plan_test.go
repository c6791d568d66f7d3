package generate

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/trial"
)

func ids(changes []Change) (out []string) {
	for _, c := range changes {
		out = append(out, c.ID)
	}
	return out
}

func TestOrder(t *testing.T) {
	changes := Derive(inventory(t, "cp-1"), 1)
	kinds, err := SelectKinds("", false)
	if err != nil {
		t.Fatal(err)
	}
	order := Seed(1).Order(changes, kinds)
	slices.Reverse(changes)
	if again := Seed(1).Order(changes, kinds); !slices.Equal(ids(order), ids(again)) {
		t.Errorf("the order depends on that of the input:\n%q\n%q", ids(order), ids(again))
	}
	if slices.Equal(ids(order), ids(Seed(2).Order(changes, kinds))) {
		t.Error("two seeds give the same order")
	}
	// The first round has two rules, and the inventory's only policy.
	for _, k := range kinds {
		if !slices.ContainsFunc(order[:len(kinds)+1], func(c Change) bool { return c.Kind == k }) {
			t.Errorf("the first round lacks %s: %q", k, ids(order[:len(kinds)+1]))
		}
	}
	if slices.ContainsFunc(order, func(c Change) bool { return c.Kind == PodField || c.Kind == Network }) {
		t.Errorf("a held-back kind is used: %q", ids(order))
	}
}

func TestSelectKinds(t *testing.T) {
	for list, want := range map[string]string{"flag,network": "needs -held-back", "flags": `no kind "flags"`} {
		if _, err := SelectKinds(list, false); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", list, err, want)
		}
	}
	if got, err := SelectKinds("network", true); err != nil || !slices.Equal(got, []Kind{Network}) {
		t.Errorf("got %v, %v", got, err)
	}
}

// fakeCluster is broken by every flag, and by nothing else.
type fakeCluster struct {
	plan    *Plan
	changes []Change
	// refuses is the ID of a change that cannot be made.
	refuses string
	tried   []string
}

func (f *fakeCluster) Faults(context.Context) ([]Label, error) { return f.plan.order(f.changes), nil }
func (f *fakeCluster) Close(context.Context) error             { return nil }

func (f *fakeCluster) Try(_ context.Context, j job) error {
	f.tried = append(f.tried, j.Fault.ID)
	if j.Fault.ID == f.refuses {
		return errors.New("refused")
	}
	result := Trial{Label: j.Fault}
	if j.Fault.Kind == Flag {
		result.Failures = map[string]string{stepRead: "connection refused"}
	}
	var errs []error
	for _, build := range f.plan.Builds {
		errs = append(errs, j.Save(build, result))
	}
	return errors.Join(errs...)
}

func TestResume(t *testing.T) {
	changes := Derive(inventory(t, "cp-1"), 1)
	r := &Plan{Series: Series{Seed: 1, Nodes: 1}, Dir: t.TempDir(), Builds: []trial.Build{{ID: "old"}}, Kinds: []Kind{Flag, File}}
	order := ids(r.Seed.Order(changes, r.Kinds))
	try := func(breaking int, refuses string) []string {
		t.Helper()
		f := &fakeCluster{plan: r, changes: changes, refuses: refuses}
		r.Breaking = breaking
		if _, err := r.Run(t.Context(), io.Discard, f); (err != nil) != (refuses != "") {
			t.Fatalf("got the error %v", err)
		}
		return f.tried
	}
	first := try(2, "")
	if got := try(2, ""); got != nil {
		t.Errorf("a finished run tries %q", got)
	}
	both := append(first, try(4, "")...)
	if len(first) < 3 || len(both) < 7 || !slices.Equal(both, order[:len(both)]) {
		t.Errorf("two runs try %q, want the start of %q", both, order)
	}

	r.Builds, r.SkipHarmless = append(r.Builds, trial.Build{ID: "new"}), true
	flags := slices.DeleteFunc(slices.Clone(both), func(id string) bool { return !strings.HasPrefix(id, "flag/") })
	if got := try(4, ""); !slices.Equal(got, flags) {
		t.Errorf("with a new build it tries %q, want %q", got, flags)
	}
	if saved, err := r.Run(t.Context(), io.Discard); err != nil || len(saved[0].Trials) != len(both) {
		t.Errorf("the builds have %+v, %v; want each of %d changes once for the old one", saved, err, len(both))
	}

	last := order[len(order)-1]
	try(0, last)
	if got := try(0, ""); !slices.Equal(got, []string{last}) {
		t.Errorf("after an error it tries %q, want %s", got, last)
	}
}

func TestClustersShareTheChanges(t *testing.T) {
	changes := Derive(inventory(t, "cp-1"), 1)
	r := &Plan{Dir: t.TempDir(), Builds: []trial.Build{{ID: "b"}}, Kinds: []Kind{Port}}
	a, b := &fakeCluster{plan: r, changes: changes}, &fakeCluster{plan: r, changes: changes}
	if _, err := r.Run(t.Context(), io.Discard, a, b); err != nil {
		t.Fatal(err)
	}
	want := []string{"port/kube-scheduler/10259/block", "port/kube-scheduler/10259/take", "port/kubelet/10250/block", "port/kubelet/10250/take"}
	if got := slices.Sorted(slices.Values(append(a.tried, b.tried...))); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	files, _ := filepath.Glob(filepath.Join(r.Dir, "generated/*/b/*.json"))
	if len(files) != len(want) {
		t.Fatalf("got the files %q, want one for each change", files)
	}
	file := files[0]
	if err := os.WriteFile(file, []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Run(t.Context(), io.Discard, a); err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("damaged results give %v", err)
	}
}
