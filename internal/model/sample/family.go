package sample

import (
	"slices"
	"strings"
	"time"
)

// An Origin is what objects from the same source have in common.
type Origin struct {
	Namespace string `json:"namespace,omitempty"`
	Manager   string `json:"manager,omitempty"` // the field manager that created them
	OwnerKind string `json:"ownerKind,omitempty"`
	Owner     string `json:"owner,omitempty"`
	Prefix    string `json:"prefix,omitempty"` // of their names, if they have no owner
}

func (o Origin) String() string {
	if o.Owner != "" {
		return "owned by " + o.OwnerKind + " " + Ref{o.Namespace, o.Owner}.String()
	}
	return "named " + Ref{o.Namespace, o.Prefix + "*"}.String()
}

// A Family counts the objects of one origin.
type Family struct {
	Origin
	Count   int       `json:"count"` // listed, or created during a watch
	Deleted int       `json:"deleted,omitempty"`
	Oldest  time.Time `json:"oldest,omitzero"`
	Newest  time.Time `json:"newest,omitzero"`
	// Example is the name of the newest object, and Writer the field manager that wrote it last.
	Example string `json:"example,omitempty"`
	Writer  string `json:"writer,omitempty"`
}

// Stock is the largest families of a collection.
type Stock struct {
	Families  []Family `json:"families"`
	Truncated bool     `json:"truncated,omitempty"`
}

// Families groups objects by origin. The zero value is ready to use.
type Families struct {
	index map[Origin]int
	rows  []Family
}

// Add counts an object.
func (fs *Families) Add(m Metadata) {
	f := fs.of(m)
	if f.Count++; f.Count == 1 || m.CreationTimestamp.Before(f.Oldest) {
		f.Oldest = m.CreationTimestamp
	}
	if m.CreationTimestamp.After(f.Newest) {
		f.Newest, f.Example, f.Writer = m.CreationTimestamp, m.Name, m.latest().Manager
	}
}

// Largest returns the largest families, largest first.
func (fs *Families) Largest() []Family {
	return largest(slices.Clone(fs.rows), func(f Family) int { return f.Count })
}

func (fs *Families) of(m Metadata) *Family {
	if fs.index == nil {
		fs.index = map[Origin]int{}
	}
	o := originOf(m)
	if _, ok := fs.index[o]; !ok {
		fs.index[o] = len(fs.rows)
		fs.rows = append(fs.rows, Family{Origin: o})
	}
	return &fs.rows[fs.index[o]]
}

func originOf(m Metadata) Origin {
	o := Origin{Namespace: m.Namespace}
	var first time.Time
	for _, e := range m.ManagedFields {
		if e.Subresource == "" && (o.Manager == "" || e.Time.Before(first)) {
			o.Manager, first = e.Manager, e.Time
		}
	}
	for _, ref := range m.OwnerReferences {
		if o.Owner == "" || ref.Controller {
			o.OwnerKind, o.Owner = ref.Kind, ref.Name
		}
	}
	if name, ok := strings.CutSuffix(o.Owner, "-"+m.Labels.TemplateHash); ok && o.OwnerKind == "ReplicaSet" {
		o.OwnerKind, o.Owner = "Deployment", name
	}
	if o.Owner == "" {
		o.Prefix = namePrefix(m)
	}
	return o
}

// helmPrefix begins the name of each Secret or ConfigMap in which Helm 3 and 4 store a revision:
// sh.helm.release.v1.RELEASE.vN. Source: helm, pkg/storage/storage.go.
const helmPrefix = "sh.helm.release.v1."

// HelmRelease returns the release whose revisions have this origin, or "".
func (o Origin) HelmRelease() string {
	if release, ok := strings.CutPrefix(o.Prefix, helmPrefix); ok && strings.HasSuffix(release, ".") {
		return strings.TrimSuffix(release, ".")
	}
	return ""
}

// NamePrefix returns the beginning of a name that it shares with the others of its family.
func NamePrefix(name string) string { return namePrefix(Metadata{Ref: Ref{Name: name}}) }

// namePrefix drops the last segment of a name, and all from the first that looks like a counter or a UUID.
func namePrefix(m Metadata) string {
	if m.GenerateName != "" {
		return m.GenerateName
	}
	if i := strings.LastIndex(m.Name, ".v"); strings.HasPrefix(m.Name, helmPrefix) && i > len(helmPrefix) {
		return m.Name[:i+1]
	}
	end := 0
	for {
		n := strings.IndexAny(m.Name[end:], "-.")
		if n < 0 {
			break
		}
		segment := m.Name[end : end+n]
		if strings.ContainsAny(segment, "0123456789") && strings.Trim(segment, "0123456789abcdef") == "" {
			return m.Name[:end]
		}
		end += n + 1
	}
	if end == 0 {
		return strings.TrimRight(m.Name, "0123456789")
	}
	return m.Name[:end]
}
