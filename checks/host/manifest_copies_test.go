package host

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestCopiesArePutBack(t *testing.T) {
	const dir = "/etc/kubernetes/manifests/"
	manifest := func(r host.Role, path, tag string, flags ...string) host.Manifest {
		return host.Manifest{Path: path, Role: r, Pod: string(r), Image: "r/" + string(r) + ":" + tag, Args: append([]string{string(r)}, flags...)}
	}
	scheduler := func(path, tag string, flags ...string) host.ManifestCopy {
		return host.ManifestCopy{Manifest: manifest(host.Scheduler, path, tag, flags...)}
	}
	etcd := func(newer string) host.ManifestCopy {
		data := &host.CopyData{WAL: "/var/lib/etcd/member/wal", Written: time.Unix(1, 0), Newer: newer}
		return host.ManifestCopy{Manifest: manifest(host.Etcd, "/root/etcd.yaml", "3.6.4"), Data: data}
	}
	present := []host.Manifest{manifest(host.APIServer, dir+"kube-apiserver.yaml", "v1.34.1", "--etcd-servers=https://127.0.0.1:2379")}
	emptied := append(slices.Clone(present), host.Manifest{Path: dir + "kube-scheduler.yaml", Role: host.Scheduler, Broken: "the file is empty"})
	moved, old := scheduler("/root/s.yaml", "v1.34.1"), scheduler("/tmp/old.yaml", "v1.33.0")
	for name, c := range map[string]struct {
		check     *checks.Check
		role      host.Role
		manifests []host.Manifest
		copies    []host.ManifestCopy
		want      []string // a part of each remedy
	}{
		"moved, beside an old backup": {ManifestMissing, host.Scheduler, present, []host.ManifestCopy{moved, old}, []string{"/root/s.yaml if  unless ."}},
		"two that differ": {
			ManifestMissing, host.Scheduler, present, []host.ManifestCopy{moved, scheduler("/tmp/s.yaml", "v1.34.1", "--v=4")},
			[]string{"/root/s.yaml if the newest", "/tmp/s.yaml if this older copy has the right settings (the copies differ in --v)"},
		},
		"only another version": {ManifestMissing, host.Scheduler, present, []host.ManifestCopy{old}, []string{"regenerate"}},
		"only kubeadm's backups": {
			ManifestMissing, host.Scheduler, nil, []host.ManifestCopy{scheduler("/etc/kubernetes/tmp/kubeadm-backup-manifests-1/s.yaml", "v1.33.0")}, []string{"regenerate"},
		},
		"none":          {ManifestMissing, host.Scheduler, present, nil, []string{"regenerate"}},
		"all are moved": {ManifestMissing, host.Etcd, nil, []host.ManifestCopy{etcd(""), moved}, []string{"/root/etcd.yaml if  unless a restore"}},
		"stale data":    {ManifestMissing, host.Etcd, present, []host.ManifestCopy{etcd("/var/lib/etcd2/member/wal")}, []string{"correct the copy"}},
		"emptied":       {ManifestBroken, host.Scheduler, emptied, []host.ManifestCopy{moved}, []string{"/root/s.yaml if  unless ."}},
	} {
		t.Run(name, func(t *testing.T) {
			node, _ := json.Marshal(host.Node{Name: "cp-1", Folder: dir, Manifests: c.manifests, Copies: c.copies, CopiesSearched: true})
			var got []string
			for _, f := range checktest.Findings(t, fmt.Sprintf("base: node\n-- get host:/node --\n%s\n", node), c.check) {
				for _, r := range f.Remedies {
					if file, ok := r.Action.(*edit.File); ok && r.Action.Args()[1] == "revert" {
						r.Title = file.Changes[0].Name
					}
					if f.Target.Name == string(c.role) {
						got = append(got, fmt.Sprintf("%s if %s unless %s.", r.Title, r.If, r.Unless))
					}
				}
			}
			if !slices.EqualFunc(got, c.want, strings.HasPrefix) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestALostManifestThatWasEditedHasNoCommandThatDropsTheEdit(t *testing.T) {
	edited := time.Unix(100, 0)
	server := host.Manifest{Role: host.APIServer, Args: []string{"kube-apiserver", "--etcd-servers=https://127.0.0.1:2379"}}
	etcd := func(saved time.Time) []host.ManifestCopy {
		m := host.Manifest{Path: "/root/etcd.yaml", Role: host.Etcd, Pod: "etcd"}
		return []host.ManifestCopy{{Manifest: m, Saved: saved, Data: &host.CopyData{WAL: "/var/lib/etcd/member/wal", Written: edited}}}
	}
	for name, tt := range map[string]struct {
		role   host.Role
		trace  host.TraceKind
		copies []host.ManifestCopy
		want   string // in the title or the command of the first remedy
	}{
		"an edit":                       {host.Scheduler, host.NewPodTrace, nil, "--config {kubeadm-file}"},
		"an unknown history":            {host.Scheduler, host.UnknownTrace, nil, "--config {kubeadm-file}"},
		"a copy and an unknown history": {host.Etcd, host.UnknownTrace, etcd(edited.Add(-time.Second)), "correct the copy"},
		"an upgrade":                    {host.Scheduler, host.UpgradeTrace, nil, "--config /dev/stdin"},
		"a copy from before the edit":   {host.Etcd, host.NewPodTrace, etcd(edited.Add(-time.Second)), "correct the copy"},
		"the file was moved":            {host.Etcd, host.NewPodTrace, etcd(edited.Add(time.Second)), "/root/etcd.yaml"},
	} {
		node, _ := json.Marshal(host.Node{
			Name: "cp-1", Manifests: []host.Manifest{server}, Copies: tt.copies, CopiesSearched: true,
			LostManifests: []host.LostManifest{{Role: tt.role, Traces: host.Traces{{Kind: tt.trace, At: edited}}}},
		})
		var got string
		for _, f := range checktest.Findings(t, fmt.Sprintf("base: node\n-- get host:/node --\n%s\n", node), ManifestMissing) {
			if f.Target.Name == string(tt.role) {
				got = f.Remedies[0].Title + f.Remedies[0].Command
			}
		}
		if !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
