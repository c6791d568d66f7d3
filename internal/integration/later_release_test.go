package integration

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// A rewrite replaces a pattern in every reply of a capture.
type rewrite struct{ pattern, replacement string }

// TestALaterReleaseRaisesNoAlarm gives healthy captures a version beyond the tables, and names that ktriage does not know.
func TestALaterReleaseRaisesNoAlarm(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	later := fmt.Sprint(lifecycle.Newest + 1)
	version := []rewrite{{`v1\.3\d\.\d+`, "v1." + later + ".0"}, {`(minor"?[:=] ?")3\d"`, "${1}" + later + `"`}}
	for name, change := range map[string]rewrite{
		"flags and feature gates": {`"--(leader-elect|allow-privileged)=true"`, `$0,"--new-mode=fast","--feature-gates=NewGate=true"`},
		"operations":              {`([{,]operation=")(\w+)`, "${1}new$2"},
		"results and decisions":   {`([{,](?:result|decision|fallback|type)=")(\w+)`, "${1}new$2"},
		"queues and priorities":   {`([{,](?:queue|name|priority_level|extension_point)=")(\w+)`, "${1}new$2"},
		"counters":                {`(?m)^((?:# TYPE )?(?:apiserver|etcd|scheduler|workqueue|rest)_\w+)_total\b`, "${1}_new_total"},
		"histograms":              {`(?m)^((?:# TYPE )?(?:apiserver|etcd|scheduler|workqueue|rest)_\w+)_duration_seconds`, "${1}_new_seconds"},
	} {
		for _, recording := range []string{"kubeadm/healthy-ha", "busy"} {
			t.Run(name+" in "+recording, func(t *testing.T) {
				t.Parallel()
				file := recordingsDir + recording + ".tar.gz"
				in := incident{name: recording, captures: []string{file}, rewritten: membersOf(file)}
				for _, r := range append([]rewrite{change}, version...) {
					if !r.apply(in.rewritten) {
						t.Fatalf("the capture has no %s", r.pattern)
					}
				}
				got := in.diagnose(t)
				if !slices.Contains(got.Findings, checkResult{Check: "apiserver-version-eol", Status: "info"}) {
					t.Error("the report does not say that the release is newer than the tables")
				}
				for _, p := range got.Problems {
					if p.Status != "unknown" {
						t.Errorf("%s: %s", p.Status, p)
					}
				}
			})
		}
	}
}

func (r rewrite) apply(members []inputFile) (hasMatched bool) {
	pattern := regexp.MustCompile(r.pattern)
	for i, m := range members {
		members[i].text = pattern.ReplaceAllString(m.text, r.replacement)
		hasMatched = hasMatched || members[i].text != m.text
	}
	return hasMatched
}
