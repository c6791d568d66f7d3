package setup

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/function"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

func TestAnEditDoesNotRedateWhatTheHealthyRunHad(t *testing.T) {
	text, err := os.ReadFile("testdata/setup-addon-defaults/healthy.txtar")
	if err != nil {
		t.Fatal(err)
	}
	suspect := func(script, plugin string) model.Suspect {
		for _, f := range checktest.Findings(t, script, AddonDefaults) {
			if s, _ := model.SuspectOf(f); s.Setting == "ConfigMap kube-system/coredns "+plugin {
				return s
			}
		}
		t.Fatalf("no difference in %s", plugin)
		return model.Suspect{}
	}
	hardened := strings.Replace(string(text), "/etc/resolv.conf", "tls://10.0.0.53", 1)
	forward, then := suspect(hardened, "forward"), checktest.Now.Add(-time.Hour)
	hardened += "-- get config:/last-healthy --\n" + asJSON(healthy.Record{
		Version: healthy.Version, At: then, Worked: map[function.Function]time.Time{function.DNS: then},
		Setup: healthy.Setup{Kinds: []string{"ConfigMap"}, Parts: []healthy.Part{{
			Kind: "ConfigMap", Name: "kube-system/coredns", Changed: then.Add(-time.Hour), Customized: map[string]string{forward.Setting: forward.Content},
		}}},
	})
	for _, tt := range []struct {
		from, to, plugin string
		old              bool
	}{
		{`loop\n`, `loop\n    erratic\n`, "forward", true},
		{`loop\n`, `loop\n    erratic\n`, "erratic", false},
		{"10.0.0.53", "10.0.0.54", "forward", false},
		{"max_concurrent 1000", "max_concurrent 1", "forward", false},
	} {
		if s := suspect(strings.Replace(hardened, tt.from, tt.to, 1), tt.plugin); (s.Edit == model.Custom) != tt.old || s.At.Before(then) != tt.old {
			t.Errorf("%+v: got %+v", tt, s)
		}
	}
}
