package judge

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	setupchecks "github.com/ktriage/ktriage/checks/setup"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func suspected(check *checks.Check, s setup.Suspect) checks.Finding {
	s.Setting, s.Recalled = s.Object, check == setupchecks.Changed
	return checks.Finding(*s.Mark(&checks.Verdict{Check: check.ID, Status: checks.Info}).WithCause("%s %s", check.ID, s.Object))
}

func TestAnObjectIsReportedOnce(t *testing.T) {
	var got []string
	all := []checks.Finding{
		suspected(setupchecks.AddonDefaults, setup.Suspect{Object: "both know"}), suspected(setupchecks.Changed, setup.Suspect{Object: "both know"}),
		suspected(setupchecks.AddonDefaults, setup.Suspect{Object: "recorded", Edit: setup.Touched}), suspected(setupchecks.Changed, setup.Suspect{Object: "recorded"}),
		suspected(setupchecks.AddonDefaults, setup.Suspect{Object: "touched", Edit: setup.Touched}), suspected(setupchecks.Changed, setup.Suspect{Object: "touched", Edit: setup.Touched}),
		suspected(setupchecks.Changed, setup.Suspect{Object: "alone", Edit: setup.Touched}),
	}
	for _, f := range slices.DeleteFunc(all, repeatsObject(all)) {
		got = append(got, f.Summary)
	}
	if want := []string{"setup-addon-defaults both know", "setup-changed recorded", "setup-addon-defaults touched", "setup-changed alone"}; !cmp.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAMistypedPluginIsReportedAsItsSetting(t *testing.T) {
	const file = "/etc/cni/net.d/10-a.conflist"
	unusable := func(node string) *checks.Verdict {
		return setup.Suspect{Setting: file}.Mark(&checks.Verdict{}).On(c.Runtime, node)
	}
	for name, tt := range map[string]struct {
		setting string
		finding *checks.Verdict
		want    bool
	}{
		"the type":              {"plugins[0].type", unusable("cp-1"), true},
		"another setting":       {"plugins[0].mtu", unusable("cp-1"), false},
		"another node":          {"plugins[0].type", unusable("cp-2"), false},
		"a file that hides one": {"plugins[0].type", unusable("cp-1").Flag(setup.Shadows), false},
	} {
		x := drift.Drift{
			Address: drift.Address{Nodes: []string{"cp-1"}, File: file, Setting: tt.setting},
			Present: drift.ValueOf(""), Good: drift.ValueOf(""), Changed: true,
		}
		if got := repeatsPluginType(x)(checks.Finding(*tt.finding)); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
