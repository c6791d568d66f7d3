package generate

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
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
	run     *Run
	changes []Change
	// refuses is the ID of a change that cannot be made.
	refuses string
	tried   []string
}

func (f *fakeCluster) Ready(context.Context) ([]Change, error) { return f.changes, nil }

func (f *fakeCluster) Try(_ context.Context, c Change) ([]Trial, error) {
	if f.tried = append(f.tried, c.ID); c.ID == f.refuses {
		return nil, errors.New("refused")
	}
	trial := Trial{Label: c.Label}
	if c.Kind == Flag {
		trial.Failures = map[string]string{stepRead: "connection refused"}
	}
	return slices.Repeat([]Trial{trial}, len(f.run.Builds)), nil
}

func TestResume(t *testing.T) {
	changes := Derive(inventory(t, "cp-1"), 1)
	r := &Run{Series: Series{Seed: 1, Nodes: 1}, Dir: t.TempDir(), Builds: []Build{{ID: "old"}}, Kinds: []Kind{Flag, File}}
	order := ids(r.Seed.Order(changes, r.Kinds))
	try := func(breaking int, refuses string) []string {
		t.Helper()
		f := &fakeCluster{run: r, changes: changes, refuses: refuses}
		r.Breaking = breaking
		if _, err := r.All(t.Context(), []Cluster{f}); (err != nil) != (refuses != "") {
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

	r.Builds, r.SkipHarmless = append(r.Builds, Build{ID: "new"}), true
	flags := slices.DeleteFunc(slices.Clone(both), func(id string) bool { return !strings.HasPrefix(id, "flag/") })
	if got := try(4, ""); !slices.Equal(got, flags) {
		t.Errorf("with a new build it tries %q, want %q", got, flags)
	}
	if old, err := Load(r.Dir, r.Series, r.Builds[0]); err != nil || len(old.Trials) != len(both) {
		t.Errorf("the old build has %+v, %v; want each of %d changes once", old, err, len(both))
	}

	last := order[len(order)-1]
	try(0, last)
	if got := try(0, ""); !slices.Equal(got, []string{last}) {
		t.Errorf("after an error it tries %q, want %s", got, last)
	}
}

func TestClustersShareTheChanges(t *testing.T) {
	changes := Derive(inventory(t, "cp-1"), 1)
	r := &Run{Dir: t.TempDir(), Builds: []Build{{ID: "b"}}, Kinds: []Kind{Port}}
	a, b := &fakeCluster{run: r, changes: changes}, &fakeCluster{run: r, changes: changes}
	if _, err := r.All(t.Context(), []Cluster{a, b}); err != nil {
		t.Fatal(err)
	}
	want := []string{"port/kube-scheduler/10259/block", "port/kube-scheduler/10259/take", "port/kubelet/10250/block", "port/kubelet/10250/take"}
	if got := slices.Sorted(slices.Values(append(a.tried, b.tried...))); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	file := r.results[0].file(r.Dir)
	if err := os.WriteFile(file, []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := r.All(t.Context(), []Cluster{a}); err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("damaged results give %v", err)
	}
}
