package host

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
)

// A FileType says what reads a configuration file, and so how an edit of it takes effect.
type FileType string

// The types of configuration files. None of them is a key, a certificate or a component's kubeconfig.
const (
	ManifestFile  FileType = "manifest"
	KubeletFile   FileType = "kubelet" // a KubeletConfiguration
	UnitFile      FileType = "unit"    // a unit, drop-in or environment file of the kubelet or the container runtime
	RuntimeFile   FileType = "runtime" // the TOML configuration of containerd or CRI-O
	NetworkFile   FileType = "network" // the CNI configuration in use
	ComponentFile FileType = "component"
)

// A Version identifies the present content of a configuration file.
type Version struct {
	Role Role     `json:"role"`
	Type FileType `json:"type"`
	Path string   `json:"path"`
	Flag string   `json:"flag,omitempty"` // that names a ComponentFile, such as audit-policy-file

	// HasCredential says that the content may hold a credential, and therefore never leaves the node.
	HasCredential bool `json:"hasCredential,omitempty"`

	Missing  bool      `json:"missing,omitempty"`
	Invalid  bool      `json:"invalid,omitempty"` // it cannot be parsed
	Digest   string    `json:"digest,omitempty"`
	Modified time.Time `json:"modified,omitzero"`

	// Backup is the newest valid copy that has another content. It is beside the file, unless the file is faulty.
	Backup *VersionBackup `json:"backup,omitempty"`
	// Correction is set for an invalid file whose syntax can be corrected in only one way.
	Correction *VersionCorrection `json:"correction,omitempty"`
	// Traces are set for a faulty or recently modified file, except a manifest: see [Node.ManifestTraces].
	Traces Traces `json:"traces,omitempty" cel:"-"`
}

// A VersionBackup is an earlier version of a file, such as config.toml.dpkg-old.
type VersionBackup struct {
	Path   string    `json:"path"`
	Digest string    `json:"digest"`
	Saved  time.Time `json:"saved"`
	// Modified is its mtime, which is earlier than Saved if the file was moved. Older captures lack it.
	Modified time.Time `json:"modified,omitzero" cel:"-"`
}

// A VersionCorrection is a file with its syntax errors corrected.
type VersionCorrection struct {
	Description string `json:"description"` // such as "quote the flag in line 17"
	Digest      string `json:"digest"`
	// Forecast is zero in older captures.
	Forecast Forecast `json:"forecast,omitzero" cel:"-"`
}

// A Forecast says what the guards of ktriage fix will make of a new content. It has no value from the file.
type Forecast struct {
	IsRefused bool `json:"refused,omitempty"`
	// NeedsDrain says that it is refused while a pod of the node has something to lose.
	NeedsDrain bool `json:"needsDrain,omitempty"`
	// Unproven names the flags, separated by spaces, for which it is refused unless the static pod last ran with them.
	Unproven string `json:"unproven,omitempty"`
}

// IsFaulty reports whether the file's reader cannot load it.
func (v Version) IsFaulty() bool { return v.Missing || v.Invalid }

// IsLost reports whether nothing is left of the file's content.
func (v Version) IsLost() bool { return v.Missing || v.Digest == TextDigest(nil) }

// IsPackaged reports whether the file belongs to a package, whose upgrade changes it.
func (v Version) IsPackaged() bool {
	return v.Type == UnitFile && (strings.HasPrefix(v.Path, "/usr/") || strings.HasPrefix(v.Path, "/lib/"))
}

// TextDigest identifies the content of a configuration file. It covers the redacted text, so that a capture does not
// help to guess a password.
func TextDigest(text []byte) string {
	return fmt.Sprintf("%.12x", sha256.Sum256([]byte(redact.Text(string(text)))))
}

// Text returns the content that has a digest. It returns false in a capture, and for a file with a credential in it.
func (f Files) Text(digest string) (string, bool) {
	text, found := f.Texts[digest]
	return text, found && TextDigest([]byte(text)) == digest // the far end of --ssh may have redacted more
}
