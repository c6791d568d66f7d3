package machine

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/live/journal"
)

func TestCopyNames(t *testing.T) {
	for name, want := range map[string]bool{
		"etcd.yaml.bak": true, "etcd.yaml~": true, ".etcd.yaml.orig": true, "etcd.old": true, "etcd.bak2.yaml": true, "etcd.yaml.2026-01-31T10:00:00Z": true,
		"etcd-20260131.yaml": true, "etcd.yaml.4711.2026-01-31@10:00:00~": true, "etcd.yaml.before-tls": true, "etcd.yaml": true,
		"etcd.yaml.new": false, "etcd.yaml.broken": false, ".etcd.yaml.swp": false, "etcd-events.yaml": false, "etcd.yaml.bak\n": false, "old.yaml": false,
	} {
		if got, _ := isCopyName(name, "/etc/kubernetes/manifests/etcd.yaml"); got != want {
			t.Errorf("%q: got %t", name, got)
		}
	}
}

// A datedFile was written that long before the test.
type datedFile struct {
	path, text string
	age        time.Duration
}

func backupsIn(t *testing.T, files ...datedFile) (paths string, all []host.Backup) {
	t.Helper()
	root, now := t.TempDir(), time.Now()
	for _, f := range files {
		write(t, filepath.Join(root, f.path), []byte(f.text))
		for _, p := range []string{f.path, filepath.Dir(f.path)} {
			if err := os.Chtimes(filepath.Join(root, p), time.Time{}, now.Add(-f.age)); err != nil {
				t.Fatal(err)
			}
		}
	}
	all = newSource(Config{Root: root}, nil).files().Backups
	for _, b := range all {
		paths += " " + b.Path
	}
	return strings.TrimSpace(paths), all
}

func manifestText(name, tag, flag string) string {
	return "apiVersion: v1\nkind: Pod\nmetadata: {name: " + name + "}\nspec:\n  containers:\n  - {name: a, image: 'a:" + tag + "', command: [kube-apiserver, '" + flag + "']}\n"
}

func journalEntry(file, before, after string, stage journal.Stage, data string) datedFile {
	b, _ := json.Marshal(journal.Entry{
		Version: 1, ID: "abc123", Created: time.Now().Add(-time.Minute), Stage: stage, Data: json.RawMessage(data),
		Items: []journal.Item{{Name: file, Before: []byte(before), After: journal.Digest([]byte(after))}},
	})
	return datedFile{journal.NodeDir + "/abc123.json", string(b), 0}
}

func TestBackupsOfAManifest(t *testing.T) {
	const (
		file    = "/etc/kubernetes/manifests/kube-apiserver.yaml"
		bak     = "/root/kube-apiserver.yaml.bak"
		upgrade = "/etc/kubernetes/tmp/kubeadm-backup-manifests-2026-01-31-10-00-00/kube-apiserver.yaml"
		inDir   = "/root/backup/kube-apiserver.yaml"
		worked  = `{"pod": "kube-apiserver", "healthy": ["kube-apiserver"]}`
	)
	live, old := manifestText("kube-apiserver", "v2", "--v=9"), manifestText("kube-apiserver", "v2", "--v=2")
	for _, tt := range []struct {
		name  string
		files []datedFile
		want  string
	}{
		{"the newest comes first", []datedFile{{upgrade, old, 3 * time.Hour}, {bak, old, time.Hour}, {inDir, old, 2 * time.Hour}}, bak + " " + inDir + " " + upgrade},
		{"a copy made after the edit", []datedFile{{bak, old, 0}}, ""},
		{"a copy of the edited file with its mtime", []datedFile{{bak, live, time.Minute}}, ""},
		{"the draft that was copied into place", []datedFile{{"/root/kube-apiserver.yaml", live, time.Hour}}, ""},
		{"another image", []datedFile{{upgrade, manifestText("kube-apiserver", "v1", "--v=2"), time.Hour}}, ""},
		{"another pod", []datedFile{{bak, manifestText("second", "v2", "--v=2"), time.Hour}}, ""},
		{"a broken copy", []datedFile{{bak, old + "\t:", time.Hour}}, ""},
		{"a huge copy", []datedFile{{bak, old + strings.Repeat("\n", smallFile), time.Hour}}, ""},
		{"the journal", []datedFile{journalEntry(file, old, live, journal.Done, worked)}, journal.NodeDir + "/abc123.json"},
		{"an edit that was not the last", []datedFile{journalEntry(file, old, "other", journal.Done, worked)}, ""},
		{"an edit that was undone", []datedFile{journalEntry(file, old, live, journal.Undone, worked)}, ""},
		{"an edit that repaired the pod", []datedFile{journalEntry(file, old, live, journal.Done, `{"pod": "kube-apiserver", "healthy": ["etcd"]}`)}, ""},
	} {
		if got, _ := backupsIn(t, append(tt.files, datedFile{file, live, time.Minute})...); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
	_, all := backupsIn(t, datedFile{file, live, time.Minute}, datedFile{bak, manifestText("kube-apiserver", "v2", "--etcd-password=hunter2"), time.Hour})
	if captured, _ := json.Marshal(all); len(all) != 1 || strings.Contains(string(captured), "hunter2") {
		t.Errorf("want one backup without the password: %s", captured)
	}
}

func TestBackupsOfTheKubeletConfiguration(t *testing.T) {
	const (
		file      = "/var/lib/kubelet/config.yaml"
		byKubeadm = "/etc/kubernetes/tmp/kubeadm-kubelet-config123456/config.yaml"
		old       = "kind: KubeletConfiguration\nmaxPods: 110\n"
	)
	upgrade := datedFile{"/etc/kubernetes/tmp/kubeadm-backup-manifests-2026-01-31-10-00-00/kube-apiserver.yaml", manifestText("kube-apiserver", "v1", "--v=2"), 62 * time.Minute}
	for _, tt := range []struct {
		name  string
		files []datedFile
		want  string
	}{
		{"a copy beside it", []datedFile{{file + ".orig", old, time.Hour}}, file + ".orig"},
		{"another program's file", []datedFile{{"/root/config.yaml", "password: x\n", time.Hour}}, ""},
		{"kubeadm's copy", []datedFile{{byKubeadm, old, time.Hour}}, byKubeadm},
		{"kubeadm's copy of the version before", []datedFile{{byKubeadm, old, time.Hour}, upgrade}, ""},
		{"a copy since the upgrade", []datedFile{{file + ".orig", old, time.Hour}, upgrade}, file + ".orig"},
		{"a copy older than the kubelet binary", []datedFile{{file + ".orig", old, time.Hour}, {"/usr/bin/kubelet", "", 0}}, ""},
	} {
		got, _ := backupsIn(t, append(tt.files,
			datedFile{file, "kind: KubeletConfiguration\nmaxPods: 1\n", time.Minute},
			datedFile{"/etc/kubernetes/manifests/kube-apiserver.yaml", manifestText("kube-apiserver", "v2", "--v=2"), time.Hour},
		)...)
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
