package ownerchain

import (
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func TestAnEditBecomesYAMLOnlyIfAMergeDoesTheSame(t *testing.T) {
	set := func(path, value string) edit.Change { return edit.Change{Op: edit.Set, Name: path, Value: value} }
	for want, changes := range map[string][]edit.Change{
		"spec:\n  containers:\n  - name: web\n    cpu: 250m\n    image: \"1.10\"\n  replicas: 2": {
			set("spec.containers[name=web].cpu", "250m"), set("spec.containers[name=web].image", `"1.10"`), set("spec.replicas", "2"),
		},
		"tolerations:\n# add this to the existing items\n- key: gpu": {{Op: edit.Append, Name: "tolerations", Value: "{key: gpu}"}},
	} {
		if got := (Chain{Links: []Link{{}}}).YAML(&edit.Object{Changes: changes}); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
	for _, change := range []edit.Change{
		set("spec.containers[0].image", "a"), set("spec.selector", "{a: b}"), set("spec.args", "[a]"), set("spec.paused", "null"),
		{Op: edit.Remove, Name: "spec.paused"}, {Op: edit.Delete},
	} {
		if got := (Chain{Links: []Link{{}}}).YAML(&edit.Object{Changes: []edit.Change{set("spec.replicas", "2"), change}}); got != "" {
			t.Errorf("%+v: got\n%s", change, got)
		}
	}
}
