package host

import "time"

// A ManifestCopy is a file that defines a component's pod, in a place where the kubelet does not read it.
type ManifestCopy struct {
	Manifest
	// Saved is when it was copied or moved there. Older captures lack it.
	Saved time.Time `json:"saved,omitzero" cel:"-"`
	// Data is set for a copy of etcd's manifest.
	Data *CopyData `json:"data,omitempty"`
}

// CopyData describes the data on which a copy of etcd's manifest would start.
type CopyData struct {
	WAL     string    `json:"wal"`              // the directory on the node; empty if it is not on a hostPath volume
	Written time.Time `json:"written,omitzero"` // the last write to it; zero if it has no WAL file
	// Newer is another WAL directory of the node that was written later, and that no manifest uses.
	Newer string `json:"newer,omitempty"`
}

// CopiesOf returns the copies of a component's manifest, the newest first.
func (n Node) CopiesOf(r Role) (copies []ManifestCopy) {
	for _, c := range n.Copies {
		if c.Role == r {
			copies = append(copies, c)
		}
	}
	return copies
}
