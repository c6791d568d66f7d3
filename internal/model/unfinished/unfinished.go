// Package unfinished recognises an etcd recovery that was begun on a kubeadm node and
// not completed. The node's files are the only state, so it survives a lost journal.
package unfinished

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Paths on the node. The kubelet reads every file in ManifestDir, whatever its
// extension, so a manifest that must not run is kept elsewhere.
const (
	ConfigDir       = "/etc/kubernetes"
	ManifestDir     = ConfigDir + "/manifests"
	EtcdManifest    = "etcd.yaml"
	StoppedManifest = ConfigDir + "/ktriage-stopped-etcd.yaml"
	// HoldingDir has the manifests during a restore. Runbooks that were printed by
	// earlier releases appended "-" and their time to it.
	HoldingDir = ConfigDir + "/ktriage-restore"
	RecordFile = HoldingDir + "/runbook"
	// SeparatedFile is left on a member that was stopped because it ran a cluster of its own. It has the
	// members of the cluster that it left, as --initial-cluster: the member's own files name none.
	SeparatedFile = ConfigDir + "/ktriage-separated-from"
)

// StampAnnotation marks an etcd manifest that a replacement wrote.
const StampAnnotation = "ktriage/replaced-at"

// A Kind is a recovery that is unfinished.
type Kind string

// The kinds.
const (
	None        Kind = ""
	Replacement Kind = "replacement"
	Restore     Kind = "restore"
)

// State is what a node's files show of a recovery.
type State struct {
	Kind Kind `json:"kind,omitempty"`
	// Held has the paths of the manifests that a recovery took out of ManifestDir.
	Held   []string `json:"held,omitempty"`
	Record Record   `json:"record,omitzero"` // of the unfinished restore, or of the last one
	// SeparatedFrom is the content of SeparatedFile, while etcd is stopped.
	SeparatedFrom string `json:"separatedFrom,omitempty"`

	// Rejoined says that a replacement wrote the etcd manifest. It is finished if the member votes.
	Rejoined bool `json:"rejoined,omitempty"`
	// DefaultData says that kubeadm's default data directory holds a member.
	DefaultData bool `json:"defaultData,omitempty"`
}

// Read examines the file system of a node.
func Read(root fs.FS) State {
	exists := func(file string) bool {
		_, err := fs.Stat(root, file[1:])
		return err == nil
	}
	manifest := readSmall(root, path.Join(ManifestDir, EtcdManifest))
	s := State{Rejoined: strings.Contains(manifest, StampAnnotation), DefaultData: exists("/var/lib/etcd/member/wal")}
	if !exists(path.Join(ManifestDir, EtcdManifest)) && exists(StoppedManifest) {
		s.Kind, s.Held = Replacement, []string{StoppedManifest}
	}
	earlier, _ := fs.Glob(root, HoldingDir[1:]+"-*/*.yaml")
	slices.Reverse(earlier)
	current, _ := fs.Glob(root, HoldingDir[1:]+"/*.yaml")
	for _, file := range slices.Concat(current, earlier) {
		if name := path.Base(file); !exists(path.Join(ManifestDir, name)) && s.Holds(name) == "" {
			s.Kind, s.Held = Restore, append(s.Held, "/"+file)
		}
	}
	if s.Holds(EtcdManifest) != "" {
		s.SeparatedFrom = strings.TrimSpace(readSmall(root, SeparatedFile))
	}
	// A record alone does not count once the manifests are back: the operator has finished or abandoned it by hand.
	switch record := parseRecord(readSmall(root, RecordFile)); {
	case record.Done == Started && s.Kind != Restore:
		s.Record = record // other nodes may not be that far
	case record.Done == Prepared && s.Kind == None, record.Done != NotBegun && record.Done != Started && s.Kind == Restore:
		s.Kind, s.Record = Restore, record
	case s.Kind == Restore && s.Holds(EtcdManifest) != "":
		s.Record.Done = Stopped
	case s.Kind == Restore:
		s.Record.Done = Switched
	}
	return s
}

// Holds returns where the manifest with a file name is held, or "".
func (s State) Holds(name string) string {
	for _, file := range s.Held {
		if path.Base(file) == name || file == StoppedManifest && name == EtcdManifest {
			return file
		}
	}
	return ""
}

// maxFile is the kubelet's limit for a manifest.
const maxFile = 10 << 20

func readSmall(root fs.FS, file string) string {
	if info, err := fs.Stat(root, file[1:]); err != nil || !info.Mode().IsRegular() || info.Size() > maxFile {
		return ""
	}
	b, _ := fs.ReadFile(root, file[1:])
	return string(b)
}
