package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestAMissingResolvConfIsReplacedOnlyByAWorkingOne(t *testing.T) {
	r := host.Resolver{Path: "/run/systemd/resolve/resolv.conf", Missing: true, Upstream: "/etc/resolv.conf", Configurable: true}
	if got := replaceResolvConf("a", r); len(got) != 1 || strings.Join(got[0].Action.Args(), " ") != "fix kubelet-config --set resolvConf=/etc/resolv.conf" {
		t.Errorf("got %+v", got)
	}
	r.Upstream = ""
	if got := replaceResolvConf("a", r); got != nil {
		t.Errorf("without another file, got %+v", got)
	}
}
