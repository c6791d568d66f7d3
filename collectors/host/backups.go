package host

import "time"

// A Backup is an earlier version of a static pod manifest or of the kubelet's configuration file. It was written before the last
// edit of that file, and for the same version of the program. It has what a capture keeps of the file itself.
type Backup struct {
	Of   string `json:"of"`             // the path of the file in use
	Path string `json:"path"`           // of the copy, or of the journal entry that has it
	Edit string `json:"edit,omitempty"` // the ID of that journal entry

	// Modified is the mtime of the copy. Saved is when the copy was made, which is later if cp -p or a rename has kept the mtime.
	Modified time.Time `json:"modified"`
	Saved    time.Time `json:"saved"`

	Manifest *Manifest         `json:"manifest,omitempty"`
	Settings map[string]string `json:"settings,omitempty"` // of the kubelet
}

// BackupsOf returns the backups of a file, the newest first.
func (f Files) BackupsOf(path string) (out []Backup) {
	for _, b := range f.Backups {
		if b.Of == path {
			out = append(out, b)
		}
	}
	return out
}
