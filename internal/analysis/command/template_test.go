package command

import (
	"reflect"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestTextOfARuleBecomesTheStepThatItPrints(t *testing.T) {
	at := Place{
		Kind:        cluster.Identity{Distribution: cluster.Kubeadm},
		Target:      collectors.Target{Name: "shop/web", Node: "cp-1"},
		EtcdReached: true,
	}
	for text, want := range map[string]string{
		"{ktriage fix etcd-nospace}":                              "ktriage fix etcd-nospace",
		"{replace-member} --members {node}":                       "ktriage fix etcd-member-replace --members cp-1",
		"ktriage fix restart kubelet --ssh={node}":                "ktriage fix restart kubelet --ssh=cp-1",
		"ktriage fix object deployment/{obj} -n {ns} --set a.b=0": "ktriage fix object deployment/web -n shop --set a.b=0",
	} {
		action := ActionOf(text)
		if action == nil {
			t.Fatalf("%s was not decoded", text)
		}
		before := action.Args()
		line, _ := at.Call(action)
		if line.Text != want || len(line.Fixes) != 1 || line.Fixes[0].Args().String() != want {
			t.Errorf("%s: got %q with %+v", text, line.Text, line.Fixes)
		}
		if !slices.Equal(action.Args(), before) {
			t.Errorf("%s: the template has become %q", text, action.Args())
		}
	}
}

func TestOtherTextStaysText(t *testing.T) {
	for _, text := range []string{
		"", "{logs etcd}", "ktriage etcd top", "{replace-member} --dry-run", "ktriage fix undo --list",
		"{ktriage fix etcd-compact} && {ktriage fix etcd-defrag}", "ktriage fix etcd-snapshot --file '{etc a.db}'",
	} {
		if action := ActionOf(text); action != nil {
			t.Errorf("%q became %q", text, action.Args())
		}
	}
}

func TestATemplateThatDoesMoreThanItsActionIsNoStep(t *testing.T) {
	at := Place{Target: collectors.Target{Node: "cp-1"}, EtcdReached: true}
	for want, template := range map[string]*Template{
		"ktriage fix etcd-defrag --dry-run": Recipe(edit.Defragment).DryRun(),
		"ktriage fix etcd-defrag && sync":   {Action: edit.NewRecipe(edit.Defragment), Then: "sync"},
		"ktriage fix revert":                {Action: new(edit.TakeBack)},
	} {
		if line, _ := at.Call(template); line.Text != want || line.Fixes != nil {
			t.Errorf("got %q with %+v, want %q", line.Text, line.Fixes, want)
		}
	}
}

func TestATemplateIsWithheld(t *testing.T) {
	snapshot := RecipeWith(edit.SaveSnapshot, edit.RecipeOptions{Members: []string{"{name}"}})
	for _, name := range []string{"", "--yes", "a\nb"} {
		if line, ok := (Place{Target: collectors.Target{Name: name}}).Call(snapshot); ok {
			t.Errorf("member %q: got %q", name, line.Text)
		}
	}
	if line, ok := (Place{Kind: cluster.Identity{Distribution: cluster.K3s}, EtcdReached: true}).Call(ReplaceMember()); ok {
		t.Errorf("k3s: got %q", line.Text)
	}
}

func TestAStepHasTheFlagsThatThePlaceAdds(t *testing.T) {
	at := Place{EtcdReached: true, Flags: func(Call) []string {
		return []string{"--allow-single-member", "--allow-down", "--etcd-via", "exec"}
	}}
	want := edit.NewRecipe(edit.Defragment)
	want.Options.AllowSmall = true
	want.Options.AllowDown = true
	line, _ := at.Call(Recipe(edit.Defragment))
	if !reflect.DeepEqual(line.Fixes, []Fix{{Action: want, Route: Route{Exec: true}}}) {
		t.Errorf("got %+v", line.Fixes)
	}
}
