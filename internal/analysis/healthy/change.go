package healthy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/kube"
)

// An Action is what happened to a part.
type Action string

// The actions.
const (
	Created Action = "created"
	Deleted Action = "deleted"
	Altered Action = "altered" // a setting was added, removed or given another value
	Edited  Action = "edited"  // in something that is not recorded
	Shifted Action = "shifted" // a rate or latency
)

// A Change is one difference between two runs.
type Change struct {
	Action Action `json:"action"`
	// Kind is an API kind or a program, and Name the object or node. Of a rate they are its component and target.
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Aspect is set for an instance.
	Aspect  string `json:"aspect,omitempty"`
	Setting string `json:"setting,omitempty"`
	// Old and New are empty where the setting is not set.
	Old string `json:"old,omitempty"`
	New string `json:"new,omitempty"`
	// At is the last write to its file or object. It is absent if that is unknown, as for a deletion.
	At time.Time `json:"at,omitzero"`
	// After is when the earlier run saw the old state.
	After time.Time `json:"after"`
	// By is the field manager of that write.
	By      string `json:"by,omitempty"`
	Summary string `json:"summary"`
}

// Revision is the value of a part that changes with any edit, also one to what is not recorded.
const Revision = "revision"

// Changes lists how a later run differs from the record, the newest first, and the undated before those.
func (r *Record) Changes(later *Record) []Change {
	out := append(joinMounts(r.Compare(later.Setup)), r.shifts(later.Usual)...)
	sort.SliceStable(out, func(i, j int) bool {
		return out[j].Action == Shifted && out[i].Action != Shifted ||
			out[i].Action != Shifted && !out[j].At.IsZero() && (out[i].At.IsZero() || out[i].At.After(out[j].At))
	})
	return out
}

// Compare lists how a later setup differs from the record's.
func (r *Record) Compare(later Setup) (out []Change) {
	had, has := r.Setup.index(), later.index()
	add := func(old, p *Part, c Change) {
		c.Kind, c.Name, c.Aspect, c.After = p.Kind, p.Name, p.Aspect, r.SeenAt(old)
		if c.Action == Created && !p.Changed.IsZero() && p.Changed.Before(c.After.Add(-Probation)) {
			c.After = p.Changed // healthy runs have left it out as unproven
		}
		if c.isOfLastWrite(old, p) && p.Changed.After(c.After.Add(-Probation)) {
			c.At, c.By = p.Changed, p.By
		}
		c.Summary = c.describe()
		if c.Action == Created && !p.Created.IsZero() && c.At.Sub(p.Created) > time.Second { // At and By are those of the last write
			c.Summary = fmt.Sprintf("%s was created at %s, and last changed", c.Subject(), Stamp(p.Created))
		}
		out = append(out, c)
	}
	for i := range later.Parts {
		p := &later.Parts[i]
		if old := had[p.key()]; old != nil {
			for _, c := range differences(old, p) {
				add(old, p, c)
			}
		} else if r.Setup.lists(p) {
			add(nil, p, Change{Action: Created})
		}
	}
	for i := range r.Setup.Parts {
		if p := &r.Setup.Parts[i]; has[p.key()] == nil && later.lists(p) {
			add(p, p, Change{Action: Deleted})
		}
	}
	return withoutExplainedEdits(out)
}

// isOfLastWrite reports whether the time and the writer of a part can be those of a change. They leave out a write of
// the status, and one of the scale subresource, which only raises the generation.
func (c Change) isOfLastWrite(old, now *Part) bool {
	if c.Setting == replicas {
		return countEdits(old, now) == 1 && now.Changed.After(old.Changed)
	}
	return c.Action != Deleted && c.Setting != allocatablePods
}

// datedByFile names, for the aspects that are read only from one file, that file. Their time is its mtime, which
// also shows an edit of a field that is not recorded.
var datedByFile = map[string]string{"hostPaths": "its manifest", "configuration": "its configuration file"}

// withoutExplainedEdits drops the modification of such a file if a setting is known to have changed with it.
func withoutExplainedEdits(all []Change) []Change {
	return slices.DeleteFunc(slices.Clone(all), func(edit Change) bool {
		return edit.Action == Edited && datedByFile[edit.Aspect] != "" && slices.ContainsFunc(all, func(c Change) bool {
			return c.Action == Altered && c.Subject() == edit.Subject() && c.At.Equal(edit.At)
		})
	})
}

// joinMounts makes one change of a mount that was added or removed together with its hostPath.
func joinMounts(all []Change) (out []Change) {
	isPair := func(mount, path Change) bool {
		inside, ok := strings.CutPrefix(path.Setting, "the hostPath of ")
		cameOrWent := (path.Old == "" && mount.Old == "") || (path.New == "" && mount.New == "")
		return ok && mount.Aspect == "mounts" && mount.Setting == inside && mount.Subject() == path.Subject() && cameOrWent
	}
	for _, c := range all {
		if slices.ContainsFunc(all, func(mount Change) bool { return isPair(mount, c) }) {
			continue
		}
		if c.Aspect == "mounts" && c.Action == Altered {
			source, verb := "", "added"
			if c.New == "" {
				verb = "removed"
			}
			if i := slices.IndexFunc(all, func(path Change) bool { return isPair(c, path) }); i >= 0 {
				source = " (hostPath " + cmp.Or(all[i].New, all[i].Old) + ")"
			}
			c.Summary = fmt.Sprintf("%s: the mount %s was %s", c.Subject(), collectors.OneLine(c.Setting+source, 240), verb)
		}
		out = append(out, c)
	}
	return out
}

func differences(old, p *Part) (out []Change) {
	names := slices.AppendSeq(slices.Collect(maps.Keys(old.Values)), maps.Keys(p.Values))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		was, is := old.Conceal(name, old.Values[name]), p.Conceal(name, p.Values[name])
		if (name == taints || name == allocatablePods) && (was == "" || is == "") {
			continue
		}
		isReadable := was == "" || is == "" || (IsComparable(was) && IsComparable(is)) || isOtherURL(was, is)
		if isReadable && !IsSame(was, is) && name != Revision && name != "" {
			out = append(out, Change{Action: Altered, Setting: name, Old: was, New: is})
		}
	}
	was, is := old.Values[Revision], p.Values[Revision]
	isOnlyRestarted := p.By == kube.RestartManager && !p.Edited.After(old.Changed)
	revised := was != is && was != "" && is != "" && !isOnlyRestarted
	rewritten := datedByFile[p.Aspect] != "" && !old.Changed.IsZero() && p.Changed.Sub(old.Changed) >= time.Second
	if len(out) == 0 && (revised || rewritten) {
		out = append(out, Change{Action: Edited})
	}
	return out
}

// The settings that have an instance's version.
const (
	Image          = "image"
	kubeletVersion = "kubeletVersion"
)

// Upgraded lists the nodes on which changes give a program another version.
func Upgraded(changes []Change) (nodes []string) {
	for _, c := range changes {
		if c.Aspect != "" && c.Setting == Image || c.Kind == "Node" && c.Setting == kubeletVersion {
			nodes = append(nodes, c.Name)
		}
	}
	return nodes
}

// Subject names what was changed.
func (c Change) Subject() string {
	if c.Aspect != "" {
		return c.Kind + " on " + c.Name
	}
	return c.Kind + " " + c.Name
}

func (c Change) describe() string {
	show := func(v string) string { return collectors.OneLine(cmp.Or(v, "not set"), 120) }
	switch {
	case c.Action == Edited && c.Aspect != "":
		return fmt.Sprintf("%s: %s was modified", c.Subject(), cmp.Or(datedByFile[c.Aspect], c.Aspect))
	case c.Action != Altered:
		return fmt.Sprintf("%s was %s", c.Subject(), c.Action)
	case IsDigest(c.Old) && IsDigest(c.New):
		return fmt.Sprintf("%s: %s changed", c.Subject(), c.Setting)
	case c.Old == "":
		return fmt.Sprintf("%s: %s was set to %s", c.Subject(), c.Setting, show(c.New))
	case c.New == "":
		return fmt.Sprintf("%s: %s was removed (it was %s)", c.Subject(), c.Setting, show(c.Old))
	}
	return fmt.Sprintf("%s: %s changed from %s to %s", c.Subject(), c.Setting, show(c.Old), show(c.New))
}

// When says when, and by whom.
func (c Change) When() string {
	s := "at " + Stamp(c.At)
	if c.At.IsZero() {
		s = "after " + Stamp(c.After)
	}
	if c.By != "" {
		s += " by " + c.By
	}
	return s
}

// Stamp is how reports give the time of a change or a record.
func Stamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }
