package advice

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestACoveredObjectKeepsTheCommandsThatCompleteItsRepair(t *testing.T) {
	repairOf := func(name string) []Step {
		object := &edit.Object{Resource: "configmap", Namespace: "shop", Name: name, Changes: []edit.Change{{Op: edit.Set, Name: "data.mode", Value: "a"}}}
		return []Step{
			build(t, workstation, checks.Remedy{Title: "correct " + name, Action: object, Risk: checks.Disruptive}),
			build(t, workstation, checks.Remedy{Title: "reload " + name, Command: "reload " + name, Risk: checks.Disruptive, Then: true}),
			build(t, workstation, checks.Remedy{Title: "notify", Command: "notify", Risk: checks.Disruptive, Then: true}),
			build(t, workstation, checks.Remedy{Title: "give up " + name, Command: "stop " + name, Risk: checks.Disruptive}),
		}
	}
	var got []string
	for _, s := range Flatten(Cover(workstation, Group(repairOf("cart")), Group(repairOf("web")))) {
		got = append(got, s.What)
	}
	want := []string{"correct cart", "correct web", "reload cart", "notify", "reload web", "give up cart"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("steps (-want +got):\n%s", diff)
	}
}
