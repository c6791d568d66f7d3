package machine

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/live/trusted"
)

// The bounds on the search for backups.
const (
	maxCopiesRead  = 16 // of a file
	maxBackupsKept = 4  // of a file
)

// backups finds earlier versions of the static pod manifests and of the kubelet's configuration. It skips what it cannot read.
func (s *Source) backups(n host.Node, configs []host.ServiceFile) (out []host.Backup) {
	search := backupSearch{copySearch: s.searchCopies()}
	search.journal, _ = journal.Dir(s.at(journal.NodeDir)).Entries() // edits reports an unreadable entry
	for _, role := range host.Components {
		live, ok := n.Manifest(role)
		if !ok || live.Broken != "" || live.Image == "" {
			continue
		}
		out = append(out, search.of(live.Path, live.Modified, func(b *host.Backup, content []byte) bool {
			m := parseManifest(b.Path, content)
			b.Manifest = &m
			return m.Broken == "" && m.Role == live.Role && m.Pod == live.Pod && m.Namespace == live.Namespace && m.Image == live.Image
		})...)
	}
	for _, live := range configs {
		if live.Settings == nil {
			continue
		}
		out = append(out, search.of(live.Path, live.Modified, func(b *host.Backup, content []byte) bool {
			b.Settings = host.KubeletSettings(content)
			return b.Settings != nil && !search.precedesUpgrade(n, *b)
		})...)
	}
	return out
}

// A backupSearch also looks in the journal of ktriage fix.
type backupSearch struct {
	copySearch
	journal []*journal.Entry
}

// A foundCopy is a file that may be a backup.
type foundCopy struct {
	host.Backup
	content  []byte // nil until it is read
	isMarked bool   // its name or place says that it is an earlier version
}

// of returns the backups of a file, the newest first. parse fills in one, and reports whether it is for the same pod and version.
func (s backupSearch) of(file string, edited time.Time, parse func(*host.Backup, []byte) bool) (out []host.Backup) {
	live, err := readSome(s.at(file), smallFile)
	if err != nil {
		return nil
	}
	copies := append(s.inJournal(file, live), s.copies(file, edited)...)
	slices.SortStableFunc(copies, func(a, b foundCopy) int { return cmp.Or(b.Modified.Compare(a.Modified), cmp.Compare(a.Path, b.Path)) })
	for _, c := range copies[:min(len(copies), maxCopiesRead)] {
		if c.content == nil {
			if c.content, _, err = trusted.Read(s.at(c.Path), s.at(file), maxCopySize); err != nil {
				continue
			}
		}
		// An identical copy may be the draft that was moved into place, or may have been made with cp -p after the edit.
		isPresentVersion := bytes.Equal(c.content, live) && (!c.isMarked || !c.Modified.Before(edited))
		if !isPresentVersion && len(out) < maxBackupsKept && parse(&c.Backup, c.content) {
			out = append(out, c.Backup)
		}
	}
	return out
}

// inJournal returns what a file held before the edit of ktriage fix that gave it its present content. If the program did not
// work before, that edit was a repair, and the earlier content is the fault.
func (s backupSearch) inJournal(file string, live []byte) []foundCopy {
	for _, e := range slices.Backward(s.journal) {
		i := slices.IndexFunc(e.Items, func(it journal.Item) bool { return s.onNode(it.Name) == file && it.After == journal.Digest(live) })
		if i < 0 || !e.Stage.InEffect() {
			continue
		}
		var before struct {
			Pod     string   `json:"pod"`
			Healthy []string `json:"healthy"`
		}
		if json.Unmarshal(e.Data, &before) != nil || !slices.Contains(before.Healthy, cmp.Or(before.Pod, "the kubelet")) || len(e.Items[i].Before) == 0 {
			return nil
		}
		b := host.Backup{Of: file, Path: journal.Dir(journal.NodeDir).File(e.ID), Edit: e.ID, Modified: e.Created.UTC(), Saved: e.Created.UTC()}
		return []foundCopy{{b, e.Items[i].Before, true}}
	}
	return nil
}

// copies lists the files that are named like copies of a file, and are not newer than its last edit.
func (s backupSearch) copies(file string, edited time.Time) (out []foundCopy) {
	plain := []string{path.Dir(file), "/etc/kubernetes", "/root"}
	places := []copyPlace{{kubeadmTemp, 1, isKubeadmBackup}}
	for _, dir := range plain {
		places = append(places, copyPlace{dir, 1, isBackupDir})
	}
	for _, found := range s.find(places, func(dir, name string) bool {
		isCopy, _ := isCopyName(name, file)
		return isCopy && dir != kubeadmTemp && path.Join(dir, name) != file
	}) {
		info, err := os.Lstat(s.at(found))
		if err != nil || info.ModTime().After(edited) {
			continue
		}
		b := host.Backup{Of: file, Path: found, Modified: info.ModTime().UTC(), Saved: info.ModTime().UTC()}
		if made := changeTime(info); made.After(b.Saved) && made.Sub(edited) < writeTime && made.Sub(s.lastWrite(file)) < writeTime { // sed -i.bak renames after it writes
			b.Saved = made.UTC()
		}
		_, hasSuffix := isCopyName(path.Base(found), file)
		out = append(out, foundCopy{Backup: b, isMarked: hasSuffix || !slices.Contains(plain, path.Dir(found))})
	}
	return out
}

// precedesUpgrade reports whether a copy of the kubelet's configuration may be another version's. The file does not name one.
func (s backupSearch) precedesUpgrade(n host.Node, b host.Backup) bool {
	binaries := []string{"/usr/bin/kubelet", "/usr/local/bin/kubelet"}
	if args := n.Args(host.Kubelet); len(args) > 0 && path.IsAbs(args[0]) {
		binaries = args[:1]
	}
	for _, binary := range binaries {
		if info, err := os.Stat(s.at(binary)); err == nil && changeTime(info).After(b.Saved) {
			return true
		}
	}
	written := b.Saved
	if strings.HasPrefix(b.Path, path.Join(kubeadmTemp, kubeadmKubeletConfig)) {
		written = written.Add(-time.Hour) // kubeadm saves the old configuration after it has upgraded the manifests
	}
	live, _ := n.Manifest(host.APIServer)
	servers := s.find([]copyPlace{{kubeadmTemp, 1, isKubeadmBackup}}, func(dir, name string) bool {
		return dir != kubeadmTemp && name == "kube-apiserver.yaml"
	})
	return slices.ContainsFunc(servers, func(file string) bool {
		info, err := os.Stat(s.at(path.Dir(file)))
		if err != nil || info.ModTime().Before(written) {
			return false
		}
		content, err := readSome(s.at(file), smallFile)
		return err == nil && host.ParseManifest(file, content).Image != live.Image
	})
}
