package advice

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestShellCommandsBecomeEdits(t *testing.T) {
	const restart, reload = "ktriage fix restart ", "systemctl daemon-reload && systemctl restart {unit}"
	unit := func(name string) func(*command.Place) {
		return func(at *command.Place) { at.Known = map[string]string{"unit": name} }
	}
	for name, tt := range map[string]struct {
		template   string
		then       bool
		equivalent checks.Action
		change     func(*command.Place)
		want       string // empty if the shell command stays
	}{
		"a renewal":    {template: "{renew-certs}", want: "ktriage fix credentials --renew --ssh=cp-2"},
		"a static pod": {template: "{restart kube-scheduler}", want: restart + "kube-scheduler --ssh=cp-2"},
		"on the node": {
			template: "{start-kubelet}", change: func(at *command.Place) { at.Away = false }, want: restart + "kubelet",
		},
		"the runtime":        {template: "systemctl start {unit}", change: unit("crio.service"), want: restart + "crio --ssh=cp-2"},
		"after a correction": {template: reload, then: true, change: unit("containerd"), want: restart + "containerd --ssh=cp-2"},
		"with a correction":  {template: reload, change: unit("containerd")},
		"another service":    {template: "systemctl start {unit}", change: unit("etcd.service")},
		"two commands":       {template: "{restart kube-controller-manager} && {restart kube-apiserver}"},
		"a small etcd":       {template: "{restart etcd}"},
		"an unknown node":    {template: "{renew-certs}", change: func(at *command.Place) { at.Target.Node = "" }},
		"its own equivalent": {
			template: "systemctl stop {unit}", change: unit("backup.service"), want: "ktriage fix unit backup.service --stop --ssh=cp-2",
			equivalent: &edit.File{Kind: edit.Unit, Name: "backup.service", Changes: []edit.Change{{Op: edit.Stop}}},
		},
		"no equivalent":      {template: "systemctl stop {unit}", change: unit("postgresql.service")},
		"an assumed kubeadm": {template: "{renew-certs}", change: func(at *command.Place) { at.Kind.Assumed = true }},
		"another distro":     {template: "{renew-certs}", change: func(at *command.Place) { at.Kind.Distribution = "k3s" }},
		"a component's unit": {
			template: "{restart kube-scheduler}",
			change:   func(at *command.Place) { at.Units = map[string]string{"kube-scheduler": "scheduler"} },
		},
	} {
		t.Run(name, func(t *testing.T) {
			at := workstation
			at.Kind.Distribution = cluster.Kubeadm
			if tt.change != nil {
				tt.change(&at)
			}
			r := checks.Remedy{Title: "restart it", Command: tt.template, Equivalent: tt.equivalent, Then: tt.then, Risk: checks.Disruptive, Where: effect.Node}
			shell := build(t, at, r)
			want := tt.want
			if want == "" {
				want = shell.Line.Text
			}
			got := shell.Guarded(at, r)
			if got.Line.Text != want || got.Line.Effect != shell.Line.Effect || got.Action != nil {
				t.Errorf("got %+v, want the command %q with the effect %q and no action", got, want, shell.Line.Effect)
			}
		})
	}
}

func TestOnlyAGuardedStopChecksItsOwnCondition(t *testing.T) {
	r := checks.Remedy{
		Title: "stop it", Command: "systemctl stop backup.service", Risk: checks.Disruptive, On: "cp-1", When: effect.StoppableJob,
		Equivalent: &edit.File{Kind: edit.Unit, Name: "backup.service", Changes: []edit.Change{{Op: edit.Stop}}},
	}
	for distribution, wantsCondition := range map[cluster.Distribution]bool{cluster.Kubeadm: false, "k3s": true} {
		at := command.Place{Kind: cluster.Identity{Distribution: distribution}}
		step, _ := Build(at, r)
		step = step.Guarded(at, r)
		if step.Conditional() != wantsCondition || (step.Equivalent == nil) != wantsCondition {
			t.Errorf("%s: got %q with the command %q", distribution, step.Title(), step.Line.Text)
		}
	}
}

func TestOnlyAnActionWithAGuardAnswersACondition(t *testing.T) {
	for name, tt := range map[string]struct {
		step     Step
		when     effect.When
		isAsking bool
	}{
		"an edit of the quota":        {Step{Action: &edit.File{Kind: edit.Manifest, Name: "etcd"}}, effect.RoomForQuota, false},
		"a quota that is set by hand": {Step{}, effect.RoomForQuota, true},
		"the recipe":                  {Step{Recipe: edit.Defragment}, effect.Fragmented, false},
		"a plain defragmentation":     {Step{}, effect.Fragmented, true},
		"an edit without that guard":  {Step{Action: &edit.File{Kind: edit.Manifest, Name: "etcd"}}, effect.DiskSound, true},
	} {
		tt.step.Needs = []Precondition{{Clause: tt.when.Clause(), When: tt.when}}
		if got := tt.step.Guarded(command.Place{}, checks.Remedy{}).Needs; (len(got) > 0) != tt.isAsking {
			t.Errorf("%s: got the conditions %v", name, got)
		}
	}
}
