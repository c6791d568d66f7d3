package edit

import (
	"time"

	"github.com/ktriage/ktriage/collectors/host"
)

// ComponentConfig is the kind of an edit of a file that a flag of a static pod names, such as an audit policy. The edit's Name is
// that pod.
const ComponentConfig Kind = "component-config"

// ConfigFlags has, by component, the flag whose file ktriage fix component-config edits. A revert can replace other files too.
var ConfigFlags = map[host.Role]string{host.Scheduler: "config", host.APIServer: "audit-policy-file"}

// Replace repairs the file Name from another content, whose digest is Value. It is the only change of its edit, and
// Revert.Replacement says where the content is.
const Replace Op = "replace"

// EditsNetwork reports whether the edit is of a CNI configuration.
func (f *File) EditsNetwork() bool {
	if f.Revert != nil && f.Revert.Replacement != nil {
		return f.Revert.Replacement.Type == host.NetworkFile
	}
	return f.Changes[0].Op == SetNetworkKey
}

// A Replacement is the source of a file's new content. With neither Backup nor Text, the node corrects the file's syntax.
type Replacement struct {
	Type   host.FileType
	Backup string // the path of a copy on the node
	// IsRemote says that the content comes from the record or from another node. The diagnosis knows only its digest, and
	// ktriage fix revert fills in Text.
	IsRemote bool
	Text     string
	// Saved is when the content was copied or last seen to work, if that is known.
	Saved time.Time `json:",omitzero"`
	// Error is the last error of the file's reader. It tells the faulty lines from other changes.
	Error string `json:",omitempty"`
}
