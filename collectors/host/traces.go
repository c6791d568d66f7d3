package host

import (
	"slices"
	"time"
)

// A TraceKind is a kind of evidence that a file was changed.
type TraceKind string

// The kinds of trace.
const (
	RestartTrace TraceKind = "restart" // the file's reader was started, which is how an edit takes effect
	RewriteTrace TraceKind = "rewrite" // the file was created anew, as editors and sed -i do
	NewPodTrace  TraceKind = "new-pod" // a static pod got another UID, which is a hash of its manifest
	UpgradeTrace TraceKind = "upgrade" // kubeadm upgrade wrote the file
	// UnknownTrace stands for the edits of a manifest until its loss, on a runtime whose log does not show them.
	UnknownTrace TraceKind = "unknown"
)

// A Trace suggests that a file was changed before it was damaged or deleted. A copy from before the trace may lack that change.
type Trace struct {
	Kind TraceKind `json:"kind"`
	At   time.Time `json:"at"`
	// OtherCause is the time of a boot, or of the edit of another file, that accounts for a restart.
	OtherCause time.Time `json:"otherCause,omitzero"`
}

// String describes the trace as a clause about its file.
func (t Trace) String() string {
	event := "it was rewritten"
	switch t.Kind {
	case RestartTrace:
		event = "its program was restarted"
	case NewPodTrace:
		event = "its pod was started with another manifest"
	case UpgradeTrace:
		event = "kubeadm upgrade replaced it"
	case UnknownTrace:
		event = "this container runtime's log does not show whether it was edited before its loss"
	}
	return event + " at " + t.At.UTC().Format(time.DateTime) + " UTC"
}

// Traces are those of one file, the oldest first.
type Traces []Trace

// Since returns the latest trace of a change that a copy from some time lacks. It returns nil if there is none, or if that time is zero.
func (all Traces) Since(saved time.Time) *Trace {
	if saved.IsZero() {
		return nil
	}
	for _, t := range slices.Backward(all) {
		if t.At.After(saved) && !t.OtherCause.After(saved) {
			return &t
		}
	}
	return nil
}

// A LostManifest is the manifest of a component that is missing or invalid.
type LostManifest struct {
	Role   Role   `json:"role"`
	Traces Traces `json:"traces"`
}

// ManifestTraces returns the traces of a manifest that is missing or invalid.
func (n Node) ManifestTraces(r Role) Traces {
	for _, m := range n.LostManifests {
		if m.Role == r {
			return m.Traces
		}
	}
	return nil
}

// A ConfigDirectory holds files that their reader does not miss, such as drop-ins. Only a record shows that one was deleted.
type ConfigDirectory struct {
	Role Role   `json:"role"`
	Path string `json:"path"`
	// Traces are those of any file that was deleted from it.
	Traces Traces `json:"traces,omitempty"`
	// Copies are files elsewhere on the node that may have come from it, the newest first.
	Copies []VersionBackup `json:"copies,omitempty"`
}
