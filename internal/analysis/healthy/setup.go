package healthy

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/model/ownership"
)

// A Setup is how a run found the cluster to be set up.
type Setup struct {
	// Kinds are those of which Parts has every object that ktriage lists.
	Kinds []string `json:"kinds,omitempty"`
	Parts []Part   `json:"parts,omitempty"`
	// Absent has the default roles and bindings that the run looked for and did not find, as "ClusterRole view".
	Absent []string `json:"absent,omitempty"`
}

// A Part is an API object, or one aspect of an instance.
type Part struct {
	// Kind is an API kind or a program, and Name is NAMESPACE/NAME, NAME or the instance's node.
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Aspect is set for an instance: "flags", "mounts".
	Aspect string `json:"aspect,omitempty"`
	// Values are redacted. A long one is replaced by its digest. So is, once stored, one that is not known to be safe.
	Values map[string]string `json:"values,omitempty"`
	// Object has the fields of an API object that a revert can write back, as JSON. It is absent if the object is large,
	// or if redaction would change it. Older records have none.
	Object string `json:"object,omitempty"`
	// File is set for the content of a configuration file, which is stored beside the record. Older records have none.
	File File `json:"file,omitzero"`
	// Owner is the tool that manages the object. Older records have none.
	Owner Owner `json:"owner,omitzero"`
	// Customized has each setting in which an object differed from its default, and how. Older records have none.
	Customized map[string]string `json:"customized,omitempty"`
	// Changed is when its file or object was last written, and By the field manager, as far as they are known.
	Changed time.Time `json:"changed,omitzero"`
	By      string    `json:"by,omitempty"`
	// Seen is set if it was carried over from the run at that time.
	Seen time.Time `json:"seen,omitzero"`
	// Missed is the first healthy run that found the object gone, until that has proved harmless.
	Missed time.Time `json:"missed,omitzero"`

	// Edited is Changed without the writes of kubectl rollout restart. A record does not store it.
	Edited time.Time `json:"-"`
	// Created is the object's creationTimestamp. A record does not store it.
	Created time.Time `json:"-"`
}

// A File identifies the content of a configuration file on a node.
type File struct {
	Path   string `json:"path"`
	Type   string `json:"type"`
	Digest string `json:"digest"`
}

// An Owner is an [ownership.Owner] as a record keeps it.
type Owner struct {
	Tool   ownership.Tool `json:"tool"`
	Source string         `json:"source"`
}

func (p *Part) key() string { return p.Kind + "\x00" + p.Name + "\x00" + p.Aspect }

func (s Setup) index() map[string]*Part {
	out := map[string]*Part{}
	for i := range s.Parts {
		out[s.Parts[i].key()] = &s.Parts[i]
	}
	return out
}

// Find returns a part, or nil.
func (s Setup) Find(kind, name, aspect string) *Part {
	for i := range s.Parts {
		if p := &s.Parts[i]; p.Kind == kind && p.Name == name && p.Aspect == aspect {
			return p
		}
	}
	return nil
}

// lists reports whether the setup would have an object if it existed.
// Roles and bindings are looked up by name, and the names depend on the version and the distribution that a run detects.
func (s Setup) lists(p *Part) bool {
	if slices.Contains(lookedUpByName, p.Kind) {
		return slices.Contains(s.Absent, p.Kind+" "+p.Name)
	}
	return p.Aspect == "" && slices.Contains(s.Kinds, p.Kind)
}

var lookedUpByName = []string{"ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"}
