package repair

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// renamed replaces a flag with its successor. A program names only the first flag that it rejects, so the edit
// covers the others that went in the same release.
func (p faultyPod) renamed(rejected string) (_ checks.Remedy, renamed bool) {
	if flag, gate := p.successor(rejected); flag+gate == "" {
		return checks.Remedy{}, false
	}
	var changes []edit.Change
	var titles []string
	for _, name := range append([]string{rejected}, slices.DeleteFunc(p.flagNames(), func(x string) bool { return x == rejected })...) {
		flag, gate := p.successor(name)
		_, both := p.flags[flag]
		on, err := strconv.ParseBool(p.flags[name])
		switch {
		case both:
			changes, titles = append(changes, removeFlag(name)), append(titles, "--"+name+" with the --"+flag+" that is already set")
		case flag != "":
			changes, titles = append(changes, edit.Change{Op: edit.RenameFlag, Name: name, Value: flag}), append(titles, "--"+name+" with --"+flag)
		case gate != "" && err != nil: // only the manifest has its value
			r := p.edit("replace --" + name + " with the feature gate " + gate + " in --feature-gates, and keep the value")
			r.Action = nil
			return r, true
		case gate != "":
			changes = append(changes, removeFlag(name), edit.Change{Op: edit.SetGate, Name: gate, Value: strconv.FormatBool(on)})
			titles = append(titles, "--"+name+" with the feature gate "+gate)
		}
	}
	return p.edit("replace "+checks.List(titles, 2), changes...), true
}

// successor returns the flag or the feature gate that the pod's release has in place of a flag. After a rollback, that is the older name.
func (p pod) successor(name string) (flag, gate string) {
	minor := p.minor()
	for _, f := range lifecycle.Flags(lifecycle.Program(p.component)) {
		if f.Name == name && f.RemovedBy(minor) {
			return f.RenamedTo, f.Gate
		}
		if f.RenamedTo == name && f.In(minor) && lifecycle.Covers(lifecycle.Program(p.component), minor) && !slices.Contains(p.accepted(), name) {
			return f.Name, ""
		}
	}
	return "", ""
}

// accepted returns the flags of the pod's release, or of the nearest one that is known.
func (p pod) accepted() (names []string) {
	minor := p.minor()
	for _, f := range lifecycle.Flags(lifecycle.Program(p.component)) {
		if f.In(minor) {
			names = append(names, f.Name)
		}
	}
	return names
}

// minor returns the minor version in the tag of the image. An image without one counts as the newest.
func (p pod) minor() int { return cmp.Or(kube.ImageMinor(p.image), math.MaxInt) }
