package sibling

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

// with sets flags, given as NAME=VALUE.
func with(flags ...string) flagEdit {
	return func(all map[string]string) {
		for _, flag := range flags {
			name, value, _ := strings.Cut(flag, "=")
			all[name] = value
		}
	}
}

func describeAll(changes drift.List) string {
	var out []string
	for _, x := range changes {
		if x.Aspect != drift.Files {
			out = append(out, strings.TrimSpace(fmt.Sprintf("%s %s=%s in %s, together: %t", x.Edit, x.Setting, x.Good.Text, x.GoodFrom[0], x.ChangedTogether)))
		}
	}
	slices.Sort(out)
	return strings.Join(out, "; ")
}

func TestChangesSinceABackup(t *testing.T) {
	const noModes = "authorization-mode=Node"
	for _, tt := range []struct {
		name       string
		live       flagEdit
		backups    []flagEdit // the newest first
		ofJournal  bool
		hasReplica bool
		record     flagEdit
		recordAge  time.Duration
		want       string
	}{
		{
			name: "a flag that kubeadm does not set was removed", live: with(), backups: []flagEdit{with("audit-log-path=/a")},
			want: "removed --audit-log-path=/a in the backup 0, together: true",
		},
		{
			name: "the newest backup comes before kubeadm", live: with(noModes), backups: []flagEdit{with("authorization-mode=Node,RBAC,Webhook"), with()},
			want: "--authorization-mode=Node,RBAC,Webhook in the backup 0, together: true",
		},
		{
			name: "a setting that it has too is older", live: with("profiling=false", "v=9"), backups: []flagEdit{with("profiling=false")},
			want: "added --v= in the backup 0, together: true; custom --profiling= in kubeadm, together: false",
		},
		{
			name: "unless it came in the same sitting", live: with("profiling=false", "v=9"), backups: []flagEdit{with("profiling=false"), with()},
			want: "added --profiling= in kubeadm, together: false; added --v= in the backup 0, together: true",
		},
		{
			name: "replicas come first", live: with(noModes), backups: []flagEdit{with("authorization-mode=RBAC")}, hasReplica: true,
			want: "--authorization-mode=Node,RBAC in cp-2, together: false",
		},
		{
			name: "it confirms the replicas", live: with(noModes), backups: []flagEdit{with()}, hasReplica: true,
			want: "--authorization-mode=Node,RBAC in cp-2, together: true",
		},
		{name: "the edit made it like the replicas", live: with(), backups: []flagEdit{with("v=9")}, hasReplica: true},
		{
			name: "a newer record comes first", live: with(noModes), backups: []flagEdit{with("authorization-mode=RBAC", "v=9")},
			record: with("authorization-mode=Node,Webhook"), recordAge: time.Minute,
			want: "--authorization-mode=Node,Webhook in the last healthy run, together: true",
		},
		{
			name: "an older record does not", live: with(noModes), backups: []flagEdit{with("authorization-mode=Node,RBAC,Webhook", "v=9")},
			record: with(), recordAge: time.Hour,
			want: "--authorization-mode=Node,RBAC,Webhook in the backup 0, together: true",
		},
		{
			name: "a backup from a failed attempt removes no recorded flag", live: with("audit-log-path=/typo"), backups: []flagEdit{with()},
			record: with("audit-log-path=/a"), recordAge: time.Hour,
			want: "--audit-log-path=/a in the last healthy run, together: true",
		},
		{
			name: "a newer backup has the lost half of a pair", live: with("oidc-issuer-url=https://a"),
			backups: []flagEdit{with("oidc-issuer-url=https://a", "oidc-client-id=k8s")}, record: with(), recordAge: time.Hour,
			want: "added --oidc-issuer-url= in kubeadm, together: true; removed --oidc-client-id=k8s in the backup 0, together: true",
		},
		{
			name: "except beside a journal entry", live: with(noModes), backups: []flagEdit{with("authorization-mode=RBAC")}, ofJournal: true,
			record: with("authorization-mode=Node,Webhook"), recordAge: time.Hour,
			want: "--authorization-mode=Node,Webhook in the last healthy run, together: true",
		},
		{
			name: "a redacted value is none to restore", live: with(), backups: []flagEdit{with("x-token=redacted-token")},
			want: "removed --x-token=is set in the backup 0, together: true",
		},
		{name: "nor is the node's former address", live: with(), backups: []flagEdit{with("advertise-address=10.9.9.9")}},
		{
			name: "an edit of ktriage", live: with("v=9"), backups: []flagEdit{with()}, ofJournal: true,
			want: "added --v= in the backup of ktriage's edit abc123, together: true",
		},
		{name: "one that restored kubeadm's value", live: with(), backups: []flagEdit{with(noModes)}, ofJournal: true},
		{
			name: "one that restored a backup's value", live: with("v=2"), backups: []flagEdit{with("v=9"), with("v=2")}, ofJournal: true,
			want: "custom --v= in kubeadm, together: false",
		},
	} {
		var f Fleet
		addAPIServer(&f, 1, tt.live)
		f[0].modified[manifestPath] = f[0].changes[manifestPath]
		for n, edit := range tt.backups {
			var then Fleet
			addAPIServer(&then, 1, edit)
			at := now.Add(-time.Duration(n+2) * time.Minute)
			f[0].backups = append(f[0].backups, backup{host.Backup{Of: manifestPath, Path: fmt.Sprint(n), Modified: at, Saved: at}, then[0].settings})
		}
		if tt.ofJournal {
			f[0].backups[0].Edit = "abc123"
		}
		if tt.hasReplica {
			addAPIServer(&f, 2, nil)
		}
		var s Stored
		if tt.record != nil {
			var then Fleet
			addAPIServer(&then, 1, tt.record)
			s.Healthy = &healthy.Record{At: now.Add(-tt.recordAge), Setup: healthy.Setup{Parts: then.Parts()}}
		}
		if got := describeAll(f.Changes(s)); got != tt.want {
			t.Errorf("%s:\n got %s\nwant %s", tt.name, got, tt.want)
		}
	}
}

func TestAKubeletSettingSinceABackup(t *testing.T) {
	const file = "/var/lib/kubelet/config.yaml"
	var f Fleet
	i := f.add(condition.Kubelet, "w-1")
	i.set(drift.KubeletConfig, file, "", map[string]string{"maxPods": "4", "syncFrequency": "0s"})
	i.modified[file] = now
	i.addBackups([]host.Backup{{Of: file, Path: file + "~", Settings: map[string]string{"maxPods": "200"}}})
	changes := f.Changes(Stored{})
	if got, want := describeAll(changes), "maxPods=200 in the backup "+file+"~, together: true"; got != want {
		t.Fatalf("got %q, want %q", got, want)
	}
	if x := changes[0]; x.Source != baseline.Backup || !x.Modified["w-1"].Equal(now) {
		t.Errorf("got %+v, want a backup as its source, and the file's mtime", x)
	}
}
