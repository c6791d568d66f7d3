package sibling

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

func TestChangesSinceTheLastHealthyRun(t *testing.T) {
	set := func(pairs ...string) flagEdit {
		return func(flags map[string]string) {
			for i := 0; i < len(pairs); i += 2 {
				flags[pairs[i]] = pairs[i+1]
			}
		}
	}
	long := strings.Repeat("Plugin,", 40)
	for _, tt := range []struct {
		name        string
		then, since flagEdit
		image       string
		want        string
	}{
		{"a flag that kubeadm does not set was removed", set("audit-log-path", "/a"), set(), "", "removed --audit-log-path, was /a in [the last healthy run]"},
		{"the value that worked here comes before kubeadm's", set("authorization-mode", "Node,RBAC,Webhook"), set("authorization-mode", "Node"), "", " --authorization-mode, was Node,RBAC,Webhook in [the last healthy run]"},
		{"an addition that was there is custom", set("profiling", "false"), set("profiling", "false", "v", "9"), "", "custom --profiling, was  in [kubeadm]; added --v, was  in [kubeadm]"},
		{"a digest is no value to restore", set("disable-admission-plugins", long), set(), "", "removed --disable-admission-plugins, was is set in [the last healthy run]"},
		{"the flags of another version are not restored", set("cloud-provider", "external"), set(), "kube-apiserver:v1.34.2", " image, was kube-apiserver:v1.34.1 in [the last healthy run]"},
		{"nor is the node's former address", set("advertise-address", "10.9.9.9"), set(), "", "touched " + manifestPath + ", was  in []"},
		{"nor is what a recovery changes", set("force-new-cluster", "true"), set(), "", "touched " + manifestPath + ", was  in []"},
	} {
		var then, f Fleet
		addAPIServer(&then, 1, tt.then)
		addAPIServer(&f, 1, tt.since)
		if tt.image != "" {
			f[0].settings[drift.Container][healthy.Image] = setting{tt.image, manifestPath}
		}
		var got []string
		for _, x := range f.Changes(Stored{Healthy: &healthy.Record{At: now.Add(-time.Hour), Setup: healthy.Setup{Parts: then.Parts()}}}) {
			got = append(got, fmt.Sprintf("%s %s, was %s in %v", x.Edit, x.Setting, x.Good.Text, x.GoodFrom))
		}
		if got := strings.Join(got, "; "); got != tt.want {
			t.Errorf("%s:\n got %s\nwant %s", tt.name, got, tt.want)
		}
	}
}

func TestAMountThatAFlagUsesIsNoChangeOfItsOwn(t *testing.T) {
	for flag, want := range map[string]string{
		"encryption-provider-config=/srv/new/enc.yaml": "--encryption-provider-config",
		"audit-log-path=/srv/new/audit.log":            "--audit-log-path",
		"audit-log-path=/srv/newer/audit.log":          "--audit-log-path /srv/new",
	} {
		for _, source := range []string{drift.LastHealthy, "a sibling"} {
			var then, f Fleet
			name, value, _ := strings.Cut(flag, "=")
			addAPIServer(&then, 1, nil)
			addAPIServer(&f, 1, func(flags map[string]string) { flags[name] = value })
			f[0].settings[drift.MountPaths]["/srv/new"] = setting{"mounted", manifestPath}
			s := Stored{Healthy: &healthy.Record{At: now.Add(-time.Hour), Setup: healthy.Setup{Parts: then.Parts()}}}
			if source != drift.LastHealthy {
				s = Stored{}
				addAPIServer(&f, 2, nil)
			}
			var got []string
			for _, x := range f.Changes(s) {
				got = append(got, x.Setting)
			}
			if got := strings.Join(got, " "); got != want {
				t.Errorf("%s, compared with %s: got %q, want %q", flag, source, got, want)
			}
		}
	}
}

func TestASettingThatTheRecordHasIsAsOldAsTheRecordSays(t *testing.T) {
	var then, f Fleet
	addAPIServer(&then, 1, func(flags map[string]string) { flags["profiling"] = "false" })
	addAPIServer(&f, 1, func(flags map[string]string) { flags["profiling"], flags["v"] = "false", "9" })
	earlier := now.Add(-8 * time.Minute)
	parts := then.Parts()
	for n := range parts {
		parts[n].Changed = earlier
	}
	old := map[string]bool{}
	for _, x := range f.Changes(Stored{Healthy: &healthy.Record{At: earlier.Add(time.Minute), Setup: healthy.Setup{Parts: parts}}}) {
		old[x.Setting] = x.At.Equal(earlier)
	}
	if want := map[string]bool{"--profiling": true, "--v": false}; !maps.Equal(old, want) {
		t.Errorf("got %v, want %v", old, want)
	}
}
