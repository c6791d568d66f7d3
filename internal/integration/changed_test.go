package integration

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/report"
)

// The captures are of one kubeadm node, before and after its API server lost --kubelet-client-certificate.
const (
	beforeChange = "testdata/changed/healthy.tar.gz"
	afterChange  = "testdata/changed/no-kubelet-certificate.tar.gz"
)

func TestChangesSinceAHealthyRun(t *testing.T) {
	t.Parallel()
	hasFlag := func(changes []healthy.Change) bool {
		return slices.ContainsFunc(changes, func(c healthy.Change) bool {
			return c.Setting == "--kubelet-client-certificate" && c.Old == "/etc/kubernetes/pki/apiserver-kubelet-client.crt" && c.New == "" && !c.At.IsZero()
		})
	}
	doctor := func(args ...string) *report.Report {
		_, out, errs := invoke(append([]string{"doctor", "-o", "json"}, args...)...)
		r, err := report.Read(strings.NewReader(out))
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, errs)
		}
		return r
	}
	embedded := filepath.Join(t.TempDir(), "embedded.tar.gz")
	given := doctor("--from", afterChange, "--baseline", beforeChange, "--record", embedded)
	for name, r := range map[string]*report.Report{
		"--baseline": given, "its capture": doctor("--from", embedded), "two captures": doctor("--from", beforeChange, "--from", afterChange),
	} {
		if r.LastHealthy == nil || !hasFlag(r.LastHealthy.Changes) || !slices.Equal(r.LastHealthy.Changes, given.LastHealthy.Changes) {
			t.Errorf("%s: got %+v, want the changes of --baseline, with the flag", name, r.LastHealthy)
		}
	}
	for name, args := range map[string][]string{
		"switched off":                   {"--from", embedded, "--last-healthy=false"},
		"a baseline that is not healthy": {"--from", beforeChange, "--baseline", afterChange},
		"another cluster's baseline":     {"--from", "demo", "--baseline", beforeChange},
	} {
		if r := doctor(args...); r.LastHealthy != nil {
			t.Errorf("%s: got %v", name, r.LastHealthy)
		}
	}
	var changes report.Changes
	if _, out, errs := invoke("diff", beforeChange, afterChange, "-o", "json"); json.Unmarshal([]byte(out), &changes) != nil || !hasFlag(changes.Settings) {
		t.Errorf("diff lacks the flag:\n%s%s", out, errs)
	}
}
