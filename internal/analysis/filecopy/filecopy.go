// Package filecopy finds a good version of each configuration file on a node that was edited, damaged or deleted.
//
// It compares whole files by their digests, so it also covers what no table of settings describes, such as an audit policy or
// a file that cannot be parsed. A good version comes from the first of these sources that has one:
//
//  1. The file itself, if its syntax error can be corrected in only one way.
//  2. The last healthy run, unless the node has a newer copy, or the file has changed since on all nodes.
//  3. A backup beside the file that was made within a day before the edit.
//  4. The other nodes, if they all have the same content.
//  5. An older backup.
//
// Lost content is not restored from a copy that is older than a [host.Trace] of the file.
package filecopy

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

// A Change is a file that differs from a good version.
type Change struct {
	Node string
	Unit string // the systemd service that reads it, if any
	host.Version
	// IsPending says that its program has run since before the change, and so still works with the earlier content.
	IsPending bool
	Good      Copy
	// Error is the one with which its program has exited, if any.
	Error string
	// Outdated is set if lost content would come from a copy that may lack a later change. The file must then be written by hand.
	Outdated *host.Trace
	// NeedsDrain says that the repair is refused while a pod of the node has something to lose.
	NeedsDrain bool

	recorded string // the digest of the content that the last healthy run saw, if any
}

// String says what is wrong with the file.
func (x Change) String() string {
	state := "was modified"
	if x.Missing {
		state = "is missing"
	} else if x.Invalid {
		state = "cannot be parsed"
	}
	return x.Path + " on " + x.Node + " " + state
}

// Saved returns when the good version was copied or last seen to work. It is zero for a replica or a correction.
func (x Change) Saved() time.Time {
	if x.Good.Source == baseline.Backup && x.Backup != nil {
		return x.Backup.Saved
	}
	if x.Good.Healthy.IsZero() {
		return time.Time{}
	}
	return x.Good.Healthy.Add(readWithin)
}

// readWithin is how long after its start a run has read a node's files.
const readWithin = 2 * time.Second

// A Copy is a good version of a file.
type Copy struct {
	Source baseline.Source
	Digest string
	// Description is the path of a backup, or what a correction does.
	Description string
	Nodes       []string  // the replicas that have it
	Healthy     time.Time // when the last healthy run saw it

	written time.Time // on one of the replicas
}

// A Node is what a run saw of one node's files.
type Node struct {
	program.Facts
	at time.Time
}

// Nodes are those that a run saw from within.
type Nodes []Node

// Read returns the nodes of some viewpoints. Captures of earlier releases have no versions, and are left out.
func Read(views []*collectors.Snapshot) (all Nodes) {
	for _, view := range views {
		n := Node{program.Read(view), view.At}
		if len(n.Files.Versions) > 0 && !slices.ContainsFunc(all, func(x Node) bool { return x.Node.Name == n.Node.Name }) {
			all = append(all, n)
		}
	}
	slices.SortFunc(all, func(a, b Node) int { return strings.Compare(a.Node.Name, b.Node.Name) })
	return all
}

// Text returns the content that has a digest, if a node has sent it.
func (all Nodes) Text(digest string) (string, bool) {
	for _, n := range all {
		if text, ok := n.Files.Text(digest); ok {
			return text, true
		}
	}
	return "", false
}

// Parts returns the files that a healthy run proves to work, for its record.
func (all Nodes) Parts() (parts []healthy.Part) {
	for _, n := range all {
		for _, v := range n.Files.Versions {
			if _, hasText := n.Files.Text(v.Digest); hasText && !v.IsFaulty() && n.hasLoaded(v) {
				parts = append(parts, healthy.Part{
					Kind: string(v.Role), Name: n.Node.Name, Aspect: "the content of " + v.Path, Changed: v.Modified,
					File: healthy.File{Path: v.Path, Type: string(v.Type), Digest: v.Digest},
				})
			}
		}
	}
	return parts
}

// hasLoaded reports whether a running program works with the present content of its file.
func (n Node) hasLoaded(v host.Version) bool {
	p := n.Program(v.Role)
	return p.Runs() && (v.Type == host.NetworkFile || v.Modified.Sub(p.Processes[0].Started) <= graph.StartSlack)
}

// predates reports whether a program has run since before its file was changed. A deletion has no time, so a program that
// has run for a while counts. The kubelet reloads a manifest, and the runtime a CNI configuration.
func (n Node) predates(v host.Version) bool {
	p := n.Program(v.Role)
	if !p.Runs() || v.Type == host.ManifestFile || v.Type == host.NetworkFile {
		return false
	}
	if v.Missing {
		return n.at.Sub(p.Processes[0].Started) > time.Hour
	}
	return !n.hasLoaded(v)
}

// Changes lists the files that have a good version. record may be nil.
func (all Nodes) Changes(record *healthy.Record) (changes []Change) {
	for _, n := range all {
		for _, v := range slices.Concat(n.Files.Versions, n.deleted(record)) {
			if m, _ := n.Node.Manifest(v.Role); m.Path == v.Path && m.Broken != "" { // a truncated manifest can be valid YAML
				v.Invalid = true
			}
			if v.Type == host.ManifestFile {
				v.Traces = n.Node.ManifestTraces(v.Role)
			}
			good := all.goodVersion(n, v, record)
			if good.Source == baseline.None || good.Digest == v.Digest {
				continue
			}
			service, _ := n.Files.SetupOf(v.Role)
			x := Change{Node: n.Node.Name, Unit: service.Unit, Version: v, Good: good, IsPending: n.predates(v), Error: n.lastError(v.Role)}
			if p := recorded(record, n.Node.Name, v.Path); p != nil {
				x.recorded = p.File.Digest
			}
			changes = append(changes, x)
		}
	}
	return changes
}

// recent is how long ago a valid file may have been edited, and how long before an edit a backup is one of the same procedure.
const recent = 24 * time.Hour

func (all Nodes) goodVersion(n Node, v host.Version, record *healthy.Record) Copy {
	if v.Correction != nil {
		return Copy{Source: baseline.Correction, Digest: v.Correction.Digest, Description: v.Correction.Description}
	}
	if v.Role == host.Etcd && v.IsFaulty() { // another version may name an earlier data directory
		return Copy{}
	}
	if v.IsPackaged() && !v.Missing {
		return Copy{}
	}
	// A runtime works without a configuration, and removing the package's is a common step of an installation.
	isOptional := v.Missing && v.Type == host.RuntimeFile
	if p := recorded(record, n.Node.Name, v.Path); p != nil {
		// A healthy run records neither of these states, so the record goes on carrying the content from before.
		isOutdated := (isOptional || v.HasCredential) && record.SeenAt(p).Before(n.lastRecorded(record))
		if !isOutdated && !n.isSuperseded(v, p, record) {
			return all.recordedOrNewer(n, v, p, record)
		}
	}
	if isOptional && (v.Backup == nil || n.at.Sub(v.Backup.Saved) > recent) {
		return Copy{}
	}
	if !v.IsFaulty() && n.at.Sub(v.Modified) > recent {
		return Copy{}
	}
	if v.Backup != nil && v.Modified.Sub(v.Backup.Saved) < recent {
		return backupOf(v)
	}
	if shared := all.onReplicas(n, v); shared.Source != baseline.None {
		return shared
	}
	return backupOf(v)
}

func backupOf(v host.Version) Copy {
	if v.Backup == nil {
		return Copy{}
	}
	return Copy{Source: baseline.Backup, Digest: v.Backup.Digest, Description: v.Backup.Path}
}

// recordedOrNewer returns the content that a healthy run saw at some time, unless another source has what the file held later.
func (all Nodes) recordedOrNewer(n Node, v host.Version, p *healthy.Part, record *healthy.Record) Copy {
	seen := record.SeenAt(p)
	mayHaveChanged := v.Traces.Since(seen) != nil
	if b := v.Backup; b != nil && b.Saved.After(seen) {
		hasEarlierContent := !b.Modified.IsZero() && b.Modified.Before(p.Changed) // an old copy that was moved
		// The backup of a valid file may be from a failed attempt to repair it.
		hasLaterContent := b.Digest != p.File.Digest && (v.IsFaulty() || v.IsLost())
		followsChange := mayHaveChanged && v.Traces.Since(b.Saved) == nil
		if !hasEarlierContent && (hasLaterContent || followsChange) {
			return backupOf(v)
		}
	}
	// The operator has made the same change on the other nodes, on which it works. This node must have had no settings of its own.
	shared := all.onReplicas(n, v)
	hadOtherContent := func(replica string) bool {
		theirs := recorded(record, replica, v.Path)
		return theirs == nil || theirs.File.Digest != p.File.Digest
	}
	isNewer := shared.Digest != p.File.Digest && shared.written.After(seen)
	if mayHaveChanged && isNewer && !slices.ContainsFunc(shared.Nodes, hadOtherContent) {
		return shared
	}
	return Copy{Source: baseline.Record, Digest: p.File.Digest, Healthy: seen}
}

func recorded(record *healthy.Record, node, path string) *healthy.Part {
	if record == nil {
		return nil
	}
	i := slices.IndexFunc(record.Setup.Parts, func(p healthy.Part) bool { return p.Name == node && p.File.Path == path })
	if i < 0 {
		return nil
	}
	return &record.Setup.Parts[i]
}

// deleted returns the files that the node's last healthy run saw, and that the node no longer lists. It leaves out those that a
// flag names, because the node reports them as missing for as long as the flag is set.
func (n Node) deleted(record *healthy.Record) (versions []host.Version) {
	if record == nil {
		return nil
	}
	last := n.lastRecorded(record)
	for _, p := range n.recordedFiles(record) {
		v := host.Version{Role: host.Role(p.Kind), Type: host.FileType(p.File.Type), Path: p.File.Path, Missing: true}
		isListed := slices.ContainsFunc(n.Files.Versions, func(x host.Version) bool { return x.Path == v.Path })
		if !isListed && record.SeenAt(&p).Equal(last) && n.lacks(v) {
			versions = append(versions, n.withDirectory(v))
		}
	}
	// An environment file is listed only while a unit or drop-in names it, so it seems to disappear with them.
	deleted := slices.Clone(versions)
	return slices.DeleteFunc(versions, func(v host.Version) bool {
		mayHaveNamedIt := func(x host.Version) bool { return x.Role == v.Role && x.Type == host.UnitFile && !isEnvironmentFile(x) }
		return isEnvironmentFile(v) && slices.ContainsFunc(deleted, mayHaveNamedIt)
	})
}

// withDirectory adds the traces and the newest copy of a deleted file, which the node knows only for its directory.
func (n Node) withDirectory(v host.Version) host.Version {
	stem := strings.TrimSuffix(path.Base(v.Path), path.Ext(v.Path))
	for _, dir := range n.Files.Directories {
		if dir.Role != v.Role || dir.Path != path.Dir(v.Path) {
			continue
		}
		v.Traces = dir.Traces
		if i := slices.IndexFunc(dir.Copies, func(c host.VersionBackup) bool { return strings.HasPrefix(path.Base(c.Path), stem+".") }); i >= 0 {
			v.Backup = &dir.Copies[i]
		}
	}
	return v
}

func isEnvironmentFile(v host.Version) bool {
	isDropIn := strings.Contains(v.Path, "service.d/") && strings.HasSuffix(v.Path, ".conf")
	return v.Type == host.UnitFile && !isDropIn && !strings.HasSuffix(v.Path, ".service")
}

func (n Node) recordedFiles(record *healthy.Record) []healthy.Part {
	return slices.DeleteFunc(slices.Clone(record.Setup.Parts), func(p healthy.Part) bool { return p.Name != n.Node.Name || p.File.Path == "" })
}

// lastRecorded returns when a healthy run last saw the node's files.
func (n Node) lastRecorded(record *healthy.Record) (last time.Time) {
	for _, p := range n.recordedFiles(record) {
		if seen := record.SeenAt(&p); seen.After(last) {
			last = seen
		}
	}
	return last
}

// lacks reports whether a file that the node does not list would be listed if it existed.
func (n Node) lacks(v host.Version) bool {
	switch v.Type {
	case host.ManifestFile:
		return n.Node.CopiesSearched && n.Program(v.Role).Manifest.Path == "" && !n.Program(v.Role).HasOwnUnit()
	case host.UnitFile:
		_, isRead := n.Files.SetupOf(v.Role)
		return isRead && !slices.ContainsFunc(n.Files.Configs, func(c host.ServiceFile) bool { return c.Path == v.Path })
	case host.NetworkFile: // a file that sorts before it would hide it
		_, isRead := n.Files.SetupOf(v.Role)
		return isRead && !slices.ContainsFunc(n.Files.Versions, func(x host.Version) bool { return x.Type == v.Type })
	}
	return false
}

// onReplicas returns the content that the other nodes agree on. That two nodes have it shows that it names neither of them.
// One is enough for a component's file that is missing here, as after it was copied to only some nodes.
func (all Nodes) onReplicas(n Node, v host.Version) (shared Copy) {
	for _, other := range all {
		i := slices.IndexFunc(other.Files.Versions, func(x host.Version) bool { return x.Path == v.Path && x.Type == v.Type })
		if other.Node.Name == n.Node.Name || i < 0 || other.Files.Versions[i].Missing {
			continue
		}
		theirs := other.Files.Versions[i]
		isOlder := v.IsFaulty() || theirs.Modified.Before(v.Modified)
		if theirs.Invalid || theirs.HasCredential || !isOlder || !other.hasLoaded(theirs) || (shared.Digest != "" && theirs.Digest != shared.Digest) {
			return Copy{}
		}
		shared = Copy{Source: baseline.Replica, Digest: theirs.Digest, Nodes: append(shared.Nodes, other.Node.Name), written: theirs.Modified}
	}
	isNotCopied := v.Missing && v.Type == host.ComponentFile
	if v.Type == host.ManifestFile || (len(shared.Nodes) < 2 && !isNotCopied) {
		return Copy{}
	}
	return shared
}
