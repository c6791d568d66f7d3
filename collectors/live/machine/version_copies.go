package machine

import (
	"cmp"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// newestOf returns the newest copy of a file that is valid and differs from it, or nil. Names such as config.yaml are common,
// so a copy from outside the file's directory counts only for a faulty file, and only if its content is of the same kind.
func (s backupSearch) newestOf(n host.Node, v host.Version) *host.VersionBackup {
	dir := path.Dir(v.Path)
	var copies []host.VersionBackup
	beside := s.copies(v.Path, cmp.Or(v.Modified, time.Now()))
	slices.SortStableFunc(beside, func(a, b foundCopy) int { return b.Saved.Compare(a.Saved) })
	for _, c := range first(beside, maxCopiesRead) {
		if !c.isMarked || !strings.HasPrefix(c.Path, dir+"/") {
			continue
		}
		text, _, err := trusted.Read(s.at(c.Path), s.at(dir), maxCopySize)
		if err == nil && len(text) > 0 && content.IsValid(v.Type, text) {
			copies = append(copies, host.VersionBackup{Path: c.Path, Digest: host.TextDigest(text), Saved: c.Saved, Modified: c.Modified})
		}
	}
	if v.IsFaulty() || v.IsLost() {
		copies = append(copies, s.copiesOfKind(v, func(name string) bool {
			isCopy, _ := isCopyName(name, v.Path)
			return isCopy
		})...)
	}
	sortNewestFirst(copies)
	for _, c := range copies {
		isOfOtherVersion := v.Role == host.Kubelet && s.precedesUpgrade(n, host.Backup{Path: c.Path, Saved: c.Saved})
		if c.Digest != v.Digest && !isOfOtherVersion {
			return &c
		}
	}
	return nil
}

func sortNewestFirst(copies []host.VersionBackup) {
	slices.SortStableFunc(copies, func(a, b host.VersionBackup) int { return b.Saved.Compare(a.Saved) })
}

// copiesOfKind searches the usual places, and the directory of a file, for files that have a name and that file's kind of content.
func (s backupSearch) copiesOfKind(v host.Version, hasName func(name string) bool) (copies []host.VersionBackup) {
	places := append(lostFilePlaces(mayHoldCopies), copyPlace{path.Dir(v.Path), 0, mayHoldCopies})
	for _, file := range s.find(places, func(dir, name string) bool { return hasName(name) && path.Join(dir, name) != v.Path }) {
		text, modified, err := trusted.Read(s.at(file), s.at(unfinished.ConfigDir), maxCopySize)
		if err == nil && hasKindOf(v, text) && content.IsValid(v.Type, text) {
			copies = append(copies, host.VersionBackup{Path: file, Digest: host.TextDigest(text), Saved: s.savedBefore(file, v.Path), Modified: modified.UTC()})
		}
	}
	sortNewestFirst(copies)
	return first(copies, maxCopiesRead)
}

// mayHoldCopies leaves out kubeadm's backups, which are from before an upgrade.
func mayHoldCopies(dir string) bool { return mayHoldManifests(dir) && !isKubeadmBackup(dir) }

// kindsByFlag has the kind of the document that a component's flag names.
var kindsByFlag = map[string]string{
	"admission-control-config-file": "AdmissionConfiguration",
	"audit-policy-file":             "Policy",
	"authentication-config":         "AuthenticationConfiguration",
	"authorization-config":          "AuthorizationConfiguration",
	"config":                        "KubeSchedulerConfiguration",
	"egress-selector-config-file":   "EgressSelectorConfiguration",
	"tracing-config-file":           "TracingConfiguration",
}

var (
	runtimeTable   = lazyregexp.New(`(?m)^\s*\[(plugins\.["']io\.containerd\.|crio[.\]])`)
	serviceSetting = lazyregexp.New(`(?m)^(\[Service\]|KUBELET_\w+=)`)
)

// hasKindOf reports whether a text is recognisably of the same kind as a file.
func hasKindOf(v host.Version, text []byte) bool {
	switch v.Type {
	case host.KubeletFile:
		return host.KubeletSettings(text) != nil
	case host.RuntimeFile:
		return runtimeTable().Match(text)
	case host.NetworkFile:
		return host.Setting(text, "cniVersion") != ""
	case host.UnitFile:
		return serviceSetting().Match(text)
	}
	kind, isKnown := kindsByFlag[v.Flag]
	return isKnown && host.Setting(text, "kind") == kind
}

// savedAt returns when a file was copied or moved to its place.
func (s *Source) savedAt(file string) time.Time {
	info, err := os.Lstat(s.at(file))
	if err != nil {
		return time.Time{}
	}
	return changeTime(info).UTC()
}

// savedBefore returns the latest time at which a copy can have had the content of a lost or damaged file. A copy that was
// moved, or got another mode, after the loss is only as new as its content.
func (s *Source) savedBefore(copied, lost string) time.Time {
	if saved := s.savedAt(copied); saved.Sub(s.lastWrite(lost)) < writeTime {
		return saved
	}
	return s.lastWrite(copied)
}

// kubeletEnvironments are the directories of the environment files that kubeadm's drop-in names.
var kubeletEnvironments = []string{"/var/lib/kubelet", "/etc/default", "/etc/sysconfig"}

// configDirectories describes the directories from which a file of the kubelet or the runtime may have been deleted.
func (s backupSearch) configDirectories(files host.Files, traces traceSearch) (all []host.ConfigDirectory) {
	add := func(r host.Role, t host.FileType, dir string) {
		deleted := host.Version{Role: r, Type: t, Path: path.Join(dir, "*"), Missing: true}
		d := host.ConfigDirectory{Role: r, Path: dir, Traces: traces.of(deleted, files.Versions)}
		if time.Since(s.lastWrite(dir)) < recentlyModified {
			d.Copies = s.copiesOfKind(deleted, deletedFileName().MatchString)
			d.Copies = slices.DeleteFunc(d.Copies, func(c host.VersionBackup) bool {
				return slices.ContainsFunc(files.Versions, func(v host.Version) bool { return v.Path == c.Path })
			})
		}
		if len(d.Traces)+len(d.Copies) > 0 {
			all = append(all, d)
		}
	}
	for _, x := range files.Setups {
		if x.Role != host.Kubelet && x.Role != host.Runtime {
			continue
		}
		dirs := []string{path.Join("/etc/systemd/system", x.Unit+".d")}
		if packaged := x.Fragment + ".d"; packaged != dirs[0] {
			dirs = append(dirs, packaged)
		}
		if x.Role == host.Kubelet {
			dirs = append(dirs, kubeletEnvironments...)
		} else {
			add(x.Role, host.NetworkFile, cniDirectory(x.Config))
		}
		for _, dir := range dirs {
			add(x.Role, host.UnitFile, dir)
		}
	}
	return all
}

// deletedFileName matches the name of a drop-in, an environment file or a CNI configuration, or of a copy of one.
var deletedFileName = lazyregexp.New(`^(\d+-.*\.(conf|conflist|json)|.*\.conflist|override\.conf|kubeadm-flags\.env|kubelet)([.~-].*)?$`)
