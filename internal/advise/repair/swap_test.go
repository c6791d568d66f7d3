package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestSwapGetsRepairsThatSurviveAReboot(t *testing.T) {
	var f checks.Finding
	f.Quotes = []checks.Quote{{Text: "failed to run Kubelet: running with swap on is not supported, please disable swap"}}
	got := SwapOn(f, "w-1")
	if len(got) != 2 || got[0].On != "w-1" || !strings.Contains(got[1].Command, "mask swap.target") {
		t.Fatalf("got %+v", got)
	}
	if args := strings.Join(got[0].Action.Args(), " "); args != "fix kubelet-config --set failSwapOn=false" {
		t.Errorf("got %q", args)
	}
	if SwapOn(f, "") != nil || SwapOn(checks.Finding{}, "w-1") != nil {
		t.Error("a finding without the node or the error has a repair")
	}
}
