// Package restore checks an etcd snapshot against a kubeadm cluster and writes the
// runbook that restores it. It runs nothing.
package restore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Options are the operator's choices.
type Options struct {
	Members      []string // NAME or NAME=PEER_URL; every voting member if empty
	SkipIdentity bool
}

// Evidence is what was observed on the node.
type Evidence struct {
	recovery.Survey // made for the snapshot

	Path     string // of the snapshot, on the node
	SHA256   string // of the whole file
	Snapshot etcdfile.Identified

	Runtime      Runtime
	ClusterCA    []byte // the node's pki/ca.crt
	HasAPIServer bool   // false on a dedicated etcd node
}

// A Runbook is a verified snapshot and the way to restore it.
type Runbook struct {
	Evidence
	Identity    string // what shows that the snapshot is this cluster's
	Members     []staticetcd.Peer
	MembersFrom string
	LeftOut     []staticetcd.Peer // every other member that a source names
	Stamp       string            // makes the cluster token, and names the backups
	Bump        int64
	Continues   bool // it is the runbook of the node's unfinished restore
	Warnings    []string
}

const (
	// revisionsPerSecond turns the time into a revision. No Kubernetes cluster sustains as many writes.
	revisionsPerSecond = 10_000
	// revisionMargin covers writes that no surviving member has seen: a week at 1,650 a second.
	revisionMargin = 1_000_000_000
)

// bump returns what raises the snapshot's revision above any that a client may hold. An earlier restore may have
// left no trace on this node or in the snapshot, so the new revision follows from the time, unless the clock is behind.
func (e Evidence) bump() int64 {
	highest := max(e.Snapshot.Revision, e.Files.Store.Revision, e.Node.Unfinished.Record.Bump)
	for _, v := range e.Views {
		highest = max(highest, v.Revision)
	}
	revision := e.At.Unix() * revisionsPerSecond
	if revision <= max(highest, revisionMargin) {
		revision = highest + revisionMargin
	}
	return revision - e.Snapshot.Revision
}

// New verifies the snapshot and plans its restore.
func New(e Evidence, o Options) (*Runbook, error) {
	if err := e.CheckFile(); err != nil {
		return nil, err
	}
	r := &Runbook{Evidence: e, Stamp: e.At.UTC().Format(staticetcd.StampLayout), Bump: e.bump()}
	var err error
	if r.Identity, err = e.identity(); err != nil && !o.SkipIdentity {
		return nil, usererr.Hint(err, "if you are certain that it is the right snapshot, add --skip-identity-check")
	} else if err != nil {
		r.Identity = "NOT VERIFIED: " + err.Error()
	}
	if err := r.chooseMembers(o.Members); err != nil {
		return nil, err
	}
	record := e.earlierRestore()
	if _, err := time.Parse(staticetcd.StampLayout, record.Stamp); err == nil && record.Bump > 0 &&
		record.SHA256 == e.SHA256 && record.Members == staticetcd.InitialCluster(r.Members) {
		r.Continues, r.Stamp, r.Bump = true, record.Stamp, record.Bump
	}
	if v := e.CheckRestore(); v != nil && !r.Continues {
		return nil, usererr.Hint(v, recovery.Hint(v.Options...))
	}
	r.addWarnings()
	return r, nil
}

// earlierRestore returns the record that a new printout continues. One that is complete on this node
// counts while the cluster works, for the sake of the other nodes.
func (e Evidence) earlierRestore() unfinished.Record {
	if record := e.Node.Unfinished.Record; record.Done != unfinished.Started || len(e.Working()) > 0 {
		return record
	}
	return unfinished.Record{}
}

// CheckFile makes the checks that need only the snapshot and the node's manifest.
func (e Evidence) CheckFile() error {
	switch {
	case !command.Printable(e.Path):
		return fmt.Errorf("the path %q has control characters: rename the file", e.Path)
	case e.Snapshot.Damage != "":
		return usererr.Hint(fmt.Errorf("%s is not an intact etcd snapshot: %s", e.Path, e.Snapshot.Damage),
			"unpack it if it is compressed; otherwise use another, or save one from a running member: ktriage fix etcd-snapshot")
	case e.Snapshot.Keys == 0:
		return fmt.Errorf("%s holds no keys", e.Path)
	case strings.HasPrefix(e.Path, e.Node.DataDir+"/member/"):
		return fmt.Errorf("%s is in the directory that the restore replaces: copy it elsewhere first", e.Path)
	}
	return nil
}

func (r *Runbook) warn(format string, a ...any) {
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, a...))
}

func (r *Runbook) addWarnings() {
	done := r.earlierRestore().Done
	switched := r.Continues && (done == unfinished.Switched || done == unfinished.Started)
	switch {
	case r.Continues && done == unfinished.Started:
		r.warn("This restore is complete on this node, and its steps change nothing here. "+
			"To restore the same snapshot once more, run `rm %s` on every node and print the runbook again.", unfinished.RecordFile)
	case !r.Continues && r.Node.Unfinished.Kind == unfinished.Restore:
		r.warn("Another restore is unfinished on this node. This runbook replaces it: start at step 1 on every node.")
	}
	if working := r.Working(); !switched && len(working) > 0 && (!working[0].Alone() || len(r.Members) == 1) &&
		slices.Contains([]recovery.Relation{recovery.Holds, recovery.Unproven}, recovery.Compare(working[0], r.Snapshot)) {
		r.warn("etcd HAS QUORUM, so a restore is needed only to roll data back. " +
			"For a single dead member, run `ktriage fix etcd-member-replace` on its node.")
	}
	if !switched && done != unfinished.LeftOut {
		r.warnOfLosses()
	}
	for _, m := range r.LeftOut {
		r.warn("Member %q (%s) is not restored. If its node exists, steps 2 and 7 stop and rejoin it. If it is only switched off, "+
			"run its block of step 2 before it reaches the network again, or it may form a second cluster with the old data.",
			m.Label(), m.URLs[0])
	}
	if !r.HasAPIServer {
		r.warn("This etcd has nodes of its own, and ktriage cannot see its API servers. Steps 2 and 5 have a block for every " +
			"control-plane node whose --etcd-servers leads to these members. Stop an API server by hand if it is not a static pod.")
	}
	if !r.Snapshot.Checksum {
		r.warn("The file is a copied database: it has no checksum, and lacks writes that were only in the WAL.")
	}
	for _, alarm := range r.Snapshot.Alarms {
		r.warn("The snapshot holds the alarm %s, which step 4 disarms.", alarm)
		if alarm.Type == etcdfile.Corrupt {
			r.warn("Make sure that the snapshot was not saved from the corrupt member.")
		}
	}
	if n := r.Snapshot.Undecodable; n > 0 {
		r.warn("%s cannot be decoded: `ktriage doctor --from %s` lists them.", checks.Count(int(n), "object"), command.Quote(r.Path))
	}
	if r.Snapshot.Encrypted > 0 {
		r.warn("The snapshot has objects that are encrypted at rest. The API servers need the encryption keys that were in use when it was saved.")
	}
	for _, obstacle := range r.Node.Obstacles {
		r.warn("%s has another fault, and fixing it may make the restore unnecessary: %s.", r.Node.Name, obstacle)
	}
}

// warnOfLosses announces the nodes on which step 1 is already known to stop.
func (r *Runbook) warnOfLosses() {
	if r.Files.Unread != "" {
		r.warn("This node's database could not be compared with the snapshot: %s. Steps 1 and 2 compare it.", r.Files.Unread)
	}
	for _, m := range slices.Concat(r.Members, r.LeftOut) {
		switch bound := r.BoundFor(m, r.Snapshot, true); {
		case bound.Loss == "":
		case bound.CannotCopy && !bound.Separate:
			r.warn("%s. The steps stop on %s until you accept the loss.", bound.Loss, m.Label())
		case bound.Separate:
			r.warn("%s. The steps stop on %s if it has newer writes, until you accept their loss.", bound.Loss, m.Label())
		default:
			keep := r.RestoreFrom(m)
			r.warn("%s. The steps stop on %s until you accept the loss. To keep its data, run there: `%s && %s`.",
				bound.Loss, m.Label(), keep[0].Line, keep[1].Line+r.membersFlag())
		}
	}
}
