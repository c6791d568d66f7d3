package unfinished

import (
	"strconv"
	"strings"
)

// A Step is the last step of the restore runbook that was completed on a node.
type Step string

// The steps that leave a mark, as the runbook's scripts write them.
const (
	NotBegun Step = ""
	Prepared Step = "1"
	Stopped  Step = "2"
	Switched Step = "3"
	Started  Step = "5"
	LeftOut  Step = "L" // the node is stopped, and is to rejoin the restored cluster
	Paused   Step = "A" // the node has no member, and its API server is stopped
)

// A Record identifies the restore that a node takes part in. Every node must use the
// same one: it decides the cluster ID and the revision.
type Record struct {
	Done     Step   `json:"done,omitempty"`
	Stamp    string `json:"stamp,omitempty"`
	Snapshot string `json:"snapshot,omitempty"` // its path
	SHA256   string `json:"sha256,omitempty"`
	Members  string `json:"members,omitempty"` // as --initial-cluster
	Bump     int64  `json:"bump,omitempty"`
}

// Lines returns the content of RecordFile.
func (r Record) Lines() []string {
	return []string{
		"stamp=" + r.Stamp, "snapshot=" + r.Snapshot, "sha256=" + r.SHA256, "members=" + r.Members,
		"bump=" + strconv.FormatInt(r.Bump, 10), "step=" + string(r.Done),
	}
}

func parseRecord(text string) Record {
	v := map[string]string{}
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		v[key] = value
	}
	bump, _ := strconv.ParseInt(v["bump"], 10, 64)
	switch done := Step(v["step"]); done {
	case Prepared, Stopped, Switched, Started, LeftOut, Paused:
		return Record{Done: done, Stamp: v["stamp"], Snapshot: v["snapshot"], SHA256: v["sha256"], Members: v["members"], Bump: bump}
	}
	return Record{}
}

// Describe says in one line where the recovery stands.
func (s State) Describe() string {
	progress, next := s.Progress()
	if next == "" {
		return progress
	}
	return progress + "; " + next
}

// Progress returns the parts of [State.Describe]: how far the recovery is, and what is left of a restore.
func (s State) Progress() (progress, next string) {
	if s.Kind == Replacement {
		return "an etcd member replacement is unfinished: etcd is stopped, and its manifest is in " + StoppedManifest, ""
	}
	step := map[Step]struct{ done, next string }{
		Prepared: {"step 1 of the runbook is done on this node", "continue with step 2"},
		Stopped:  {"the control plane is stopped on this node", "continue with step 3 of the runbook"},
		Switched: {"etcd has the restored data, but the API server is not started", "continue with step 4 of the runbook"},
		LeftOut:  {"this node was left out and is stopped", "it has yet to rejoin the restored cluster"},
		Paused:   {"this node's API server is stopped", "continue with the runbook on the etcd nodes, and with its step 5 here"},
	}[s.Record.Done]
	return "an etcd restore is unfinished: " + step.done, step.next
}
