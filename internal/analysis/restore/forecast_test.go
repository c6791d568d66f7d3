package restore

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestForecast(t *testing.T) {
	const (
		override = "    - --etcd-servers-overrides=/pods#http://a\n"
		kubelet  = "kind: KubeletConfiguration\n"
	)
	overridden := edited(recorded, "    image:", override+"    image:")
	manifest := func(present string) Request {
		return Request{Type: host.ManifestFile, Role: host.APIServer, Present: []byte(present)}
	}
	config := func(lines, exitError string) Request {
		return Request{Type: host.KubeletFile, Role: host.Kubelet, Present: []byte(kubelet + lines), Error: exitError}
	}
	for name, tt := range map[string]struct {
		Request
		next string
		want host.Forecast
	}{
		"a misindented override": {manifest(edited(overridden, override, override[1:])), overridden, host.Forecast{Unproven: "--etcd-servers-overrides"}},
		"a typo beside it":       {manifest(edited(overridden, "hostNetwork: true", "hostNetwork: [true")), overridden, host.Forecast{}},
		"an override is added":   {manifest(recorded), overridden, host.Forecast{IsRefused: true}},
		"a misindented limit":    {config(" podPidsLimit: 5\n", ""), kubelet + "podPidsLimit: 5\n", host.Forecast{NeedsDrain: true}},
		"a typo beside that":     {config(" healthzPort: 1\npodPidsLimit: 5\n", ""), kubelet + "healthzPort: 1\npodPidsLimit: 5\n", host.Forecast{}},
		"another cgroup root":    {config("cgroupRoot: /a\n", ""), kubelet, host.Forecast{NeedsDrain: true}},
		"the kubelet rejects it": {config("cgroupRoot: /a\n", `cgroup-root "/a" doesn't exist`), kubelet, host.Forecast{}},
	} {
		if diff := cmp.Diff(tt.want, tt.Forecast([]byte(tt.next))); diff != "" {
			t.Errorf("%s: -want +got:\n%s", name, diff)
		}
	}
}

func TestOnlyLostContentNeedsACurrentCopy(t *testing.T) {
	const copied = "version = 2\n[a]\nb = 1\n[c]\nd = 2\n"
	restart := &host.Trace{Kind: host.RestartTrace, At: ranAt}
	for present, want := range map[string]bool{"": true, upTo(copied, "b = "): true, edited(copied, "[a]", "[a"): false} {
		_, err := Plan(Request{Type: host.RuntimeFile, Present: []byte(present), Copy: []byte(copied), LaterChange: restart})
		if errors.As(err, new(OutdatedError)) != want || (err != nil) != want {
			t.Errorf("%q: got %v", present, err)
		}
	}
	lost := Request{Type: host.ManifestFile, Copy: []byte(recorded), LaterChange: restart}
	if _, err := Plan(lost); !errors.As(err, new(OutdatedError)) {
		t.Errorf("a manifest without a mirror pod: got %v", err)
	}
	lost.Mirror = mirrorOf(t, hardened)
	if _, err := Plan(lost); err != nil {
		t.Errorf("a manifest with a mirror pod: got %v", err)
	}
}
