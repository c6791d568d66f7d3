package repair

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestServiceEdit(t *testing.T) {
	change := func(unit string, aspect drift.Aspect, name, value, good string) drift.List {
		program := map[string]condition.Program{"kubelet": condition.Kubelet, "containerd": condition.Runtime, "etcd": condition.Etcd}[unit]
		return drift.List{{
			Address: drift.Address{Programs: []condition.Program{program}, Nodes: []string{"cp-1"}, File: "/a", Setting: name},
			Present: drift.ValueOf(value), Good: drift.ValueOf(good), Changed: true, Source: baseline.UnitDefault,
			NodeSetting: drift.NodeSetting{Unit: unit + ".service", Aspect: aspect, GoodFrom: []string{drift.UnitFile}},
		}}
	}
	typo := change("containerd", drift.NetworkConfig, "plugins[0].type", "ptpp", "ptp")
	for name, c := range map[string]struct {
		changes drift.List
		want    string
	}{
		"a flag and a directive": {
			append(change("kubelet", drift.Flags, "--max-pods", "3", ""), change("kubelet", drift.UnitSettings, "LimitNOFILE", "9", "infinity")...),
			"kubelet [{remove-flag max-pods } {set-directive LimitNOFILE infinity}]",
		},
		"a variable":                    {change("kubelet", drift.UnitSettings, "https_proxy", "http://p", ""), "kubelet [{set-variable https_proxy }]"},
		"a key of the runtime":          {change("containerd", drift.RuntimeConfig, "a.b", "x", "y"), "containerd [{set-runtime-key a.b y}]"},
		"a mistyped plugin":             {typo, "containerd [{set-network-key plugins[0].type ptp}]"},
		"an inserted plugin":            {append(change("containerd", drift.NetworkConfig, "plugins[1].type", "ptp", ""), typo...), ""},
		"a proxy that had a password":   {change("containerd", drift.UnitSettings, "HTTP_PROXY", "", "http://p"), ""},
		"a value that was not kept":     {change("containerd", drift.RuntimeConfig, "a.b", "x", drift.IsSet), ""},
		"a value that needs quotes":     {change("kubelet", drift.Flags, "--node-labels", "", "a=b c"), ""},
		"a unit of the control plane":   {change("etcd", drift.UnitSettings, "Nice", "19", ""), ""},
		"a field of the kubelet's file": {change("kubelet", drift.KubeletConfig, "maxPods", "3", ""), ""},
	} {
		got := ""
		r := undoTogether(c.changes[0], c.changes, faultyPod{}.undoOne)
		if f, ok := r.Action.(*edit.File); ok && f.Kind == edit.Service {
			got = strings.TrimSpace(fmt.Sprintln(f.Name, f.Changes))
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnOverwrittenRuntimeConfigurationGetsItsLostSettingsBack(t *testing.T) {
	change := func(name, value, good string) drift.Drift {
		return drift.Drift{
			Address: drift.Address{Programs: []condition.Program{condition.Runtime}, Nodes: []string{"cp-1"}, File: "/a", Setting: name},
			Present: drift.ValueOf(value), Good: drift.ValueOf(good), Changed: true, Source: baseline.Replica,
			NodeSetting: drift.NodeSetting{Unit: "containerd.service", Aspect: drift.RuntimeConfig, GoodFrom: []string{"cp-2"}},
		}
	}
	all := drift.List{change("x.wrong", "1", "2"), change("x.own", "1", ""), change("x.a", "", "1"), change("x.b", "", "1"), change("x.c", "", "1"),
		change("x.snapshotter", "", "overlayfs")}
	for count, want := range map[int]string{4: "x.wrong", 5: "x.wrong x.a x.b x.c", 6: "x.wrong x.a x.b x.c"} {
		var names []string
		for _, c := range undoTogether(all[0], all[:count], faultyPod{}.undoOne).Action.(*edit.File).Changes {
			names = append(names, c.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("of %d differences: got %q, want %q", count, got, want)
		}
	}
	for name, alter := range map[string]func(*drift.Drift){
		"the file was edited before": func(x *drift.Drift) { x.FollowsOtherEdit = true },
		"most settings are kept": func(x *drift.Drift) {
			x.Beside = setup.Values{"x.wrong": "1", "x.own": "1", "x.d": "1", "x.e": "1", "x.f": "1", "x.g": "1", "x.h": "1"}
		},
	} {
		changes := slices.Clone(all)
		for i := range changes {
			alter(&changes[i])
		}
		if got := undoTogether(changes[0], changes, faultyPod{}.undoOne).Action.(*edit.File).Changes; len(got) != 1 {
			t.Errorf("%s: got %v, want only the blamed setting", name, got)
		}
	}
}
