package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed manifest_duplicate.md
var manifestDuplicateDoc string

// ManifestDuplicate checks that each static pod is defined by one file.
var ManifestDuplicate = &checks.Check{
	ID:        "host-manifest-duplicate",
	Component: collectors.Host,
	Title:     "each static pod is defined by one file",
	Doc:       manifestDuplicateDoc,
	Observes:  condition.ManifestDuplicate,
	Needs:     []collectors.Any{host.Nodes, host.Ends},
	Remedies:  []checks.Remedy{{Title: "compare the files", Command: `diff {manifest} {file} || true`, Risk: checks.ReadOnly, Where: effect.Node}},
	Run:       manifestDuplicate,
}

func manifestDuplicate(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	duplicates := n.Duplicates()
	for _, ms := range duplicates {
		reportDuplicates(p, n, ms)
	}
	switch gap := missedOf(n, "manifest"); {
	case len(duplicates) > 0:
	case gap != nil:
		p.Unknown(self(p), gap)
	case len(n.Manifests) == 0:
		p.Nothing(self(p), "no manifests in %s", n.Folder)
	default:
		p.OK(self(p), "no duplicates among %s", checks.Count(len(n.Manifests), "manifest"))
	}
}

// reportDuplicates reports the manifests of one pod, of which the first has the original's name.
func reportDuplicates(p *checks.Pass, n host.Node, ms []host.Manifest) {
	original, name := ms[0], path.Base(ms[0].Path)
	var copies, changes []string
	for _, m := range ms[1:] {
		copies, changes = append(copies, m.Path), append(changes, differences(original, m)...)
	}
	changes = slices.Compact(slices.Sorted(slices.Values(changes)))
	running, known := runningManifest(n, ms)
	state := "the kubelet runs only one of the files, so edits may have no effect"
	remedies := []checks.Remedy{keepOnly(original, ms)}
	failing, isFailing := failingCopy(p, n, ms)
	switch {
	case isFailing:
		state = "the kubelet starts " + path.Base(failing.Path) + ", and the error is about a setting that only this file has"
		remedies = []checks.Remedy{discardCopies(ms, "the copy's other settings, with which the component may have run until now")}
		if len(changes) == 1 && isSafeToDrop(failing, original, changes[0]) {
			remedies = []checks.Remedy{keepOnly(original, ms, edit.Change{Op: edit.DiscardRunning})}
		}
	case len(changes) == 0 && original.Variant != 0:
		state = "the files are the same, but the kubelet runs only one of them, so edits may have no effect"
	case known && len(differences(original, running)) == 0:
		state = "the kubelet is running " + name
	case known:
		other := path.Base(running.Path)
		state = "the kubelet is running " + other
		keep := keepOnly(running, ms)
		keep.Title += "; an upgrade will not update a manifest named " + other
		keep.If, keep.Cost.GivesUp = "the running settings are the right ones", "the settings of "+name
		discard := discardCopies(ms, "the running settings of "+other)
		switch {
		case running.Role == host.Etcd && slices.ContainsFunc(changes, isOfData):
			remedies = []checks.Remedy{keep} // ktriage fix does not move a running etcd to other data
		case hasWhatMustStay(running, original), running.Modified.After(original.Modified) && !hasWhatMustStay(original, running):
			remedies = []checks.Remedy{keep, discard}
		case len(ms) == 2 && onlyHidesEdits(running, original):
			discard.If = ""
			remedies = []checks.Remedy{discard, keep}
		default: // the copy is usually a backup, which hides the edits and upgrades of the original
			remedies = []checks.Remedy{discard, keep}
		}
	default:
		remedies = []checks.Remedy{discardCopies(ms, "the settings of a copy, which may be the one that runs")}
	}
	if role := original.Role; (role == host.Etcd || role == host.APIServer) && len(n.Of(role)) > 0 {
		for i := range remedies {
			remedies[i].Cost.Restarts = "this node's " + string(role)
		}
	}
	program := cmp.Or(string(original.Role), original.Pod)
	v := p.Warn(placeNamed(p, program), "the static pod manifest %s has a duplicate, since %s defines the same pod", name, checks.List(copies, 3)).
		About(onNode(p, condition.RefHost, "")).Note(checks.NoteReason, "%s", state).
		SawAmount(host.Nodes, "manifests", checks.CountOf(len(ms)), checks.CountOf(1), "the kubelet reads every file without a leading dot").
		With(condition.Role, program).With(condition.Manifest, original.Path).With(condition.File, copies...).Remedy(remedies...)
	if isFailing {
		v.Flag(condition.Fatal)
	}
	if len(changes) > 0 {
		v.Note(checks.NoteReason, "the files differ in %s", checks.List(changes, 4))
	}
	for _, m := range ms[1:] {
		_, flags, _ := differ(original.Args, m.Args)
		v.With(condition.FlagName, flags...)
	}
}

// failingCopy returns the copy with whose flags the program keeps exiting, if the original has other flags.
func failingCopy(p *checks.Pass, n host.Node, ms []host.Manifest) (host.Manifest, bool) {
	ends, _ := checks.One(p, host.Ends)
	x := program.Facts{Node: n, Logs: ends}.Program(ms[0].Role)
	tail, _ := x.Log()
	if ms[0].Role == "" || ms[0].Broken != "" || graph.Stable(&n, x.Role, p.Now()) {
		return host.Manifest{}, false
	}
	for _, m := range ms[1:] {
		movesData := m.Role == host.Etcd && slices.ContainsFunc(differences(ms[0], m), isOfData)
		if setup.RejectsOnly(tail.Died(), m.Args, ms[0].Args) && !movesData {
			return m, true
		}
	}
	return host.Manifest{}, false
}

// isSafeToDrop reports whether nothing depends on the value that a copy has for a flag.
func isSafeToDrop(copied, original host.Manifest, flag string) bool {
	name := strings.TrimPrefix(flag, "--")
	back := setup.Change{Setting: flag, From: cmdline.Values(copied.Args)[name], To: cmdline.Values(original.Args)[name]}
	return setup.IsSafeToRevert(condition.Program(original.Role), back)
}

// onlyHidesEdits reports whether the original was edited after a copy was made, and only in flags that nothing depends on.
func onlyHidesEdits(copied, original host.Manifest) bool {
	needsDecision := func(difference string) bool {
		return !strings.HasPrefix(difference, "--") || !isSafeToDrop(copied, original, difference)
	}
	isOlder := !copied.Modified.IsZero() && original.Modified.After(copied.Modified)
	return isOlder && !hasWhatMustStay(copied, original) && !slices.ContainsFunc(differences(original, copied), needsDecision)
}

// hasWhatMustStay reports whether a copy has a newer image than the original, a protection, or a value on which data may depend.
func hasWhatMustStay(copied, original host.Manifest) bool {
	program := condition.Program(original.Role)
	from, to := cmdline.Values(copied.Args), cmdline.Values(original.Args)
	for name, value := range from {
		change := setup.Change{Setting: "--" + name, From: value, To: to[name]}
		if value != to[name] && (setup.ProtectionLost(program, change) != "" || !setup.IsSafeToRevert(program, change)) {
			return true
		}
	}
	return setup.IsDowngrade(copied.Image, original.Image)
}

// isOfData reports whether one of the differences between etcd's manifests can select other data.
func isOfData(difference string) bool {
	return difference == "--data-dir" || difference == "--wal-dir" || difference == "the volumes"
}

// runningManifest returns the manifest whose flags the process has, unless a different one has them too.
func runningManifest(n host.Node, ms []host.Manifest) (running host.Manifest, known bool) {
	for _, m := range ms {
		ps := n.Of(m.Role)
		if len(ps) != 1 {
			continue
		}
		switch differences, _, _ := differ(m.Args, ps[0].Args); {
		case len(differences) > 0:
		case !known:
			running, known = m, true
		case m.Variant == 0 || m.Variant != running.Variant:
			return host.Manifest{}, false
		}
	}
	return running, known
}

// differences names the settings in which two manifests differ.
func differences(a, b host.Manifest) (out []string) {
	x, y := cmdline.Values(a.Args), cmdline.Values(b.Args)
	all := maps.Clone(x)
	maps.Copy(all, y)
	for flag := range all {
		v, inA := x[flag]
		if w, inB := y[flag]; v != w || inA != inB {
			out = append(out, "--"+flag)
		}
	}
	for what, same := range map[string]bool{
		"the image":           a.Image == b.Image,
		"the volumes":         slices.Equal(a.Mounts, b.Mounts) && slices.Equal(a.MountPaths, b.MountPaths),
		"the resource limits": a.MemoryLimit == b.MemoryLimit && a.CPULimit == b.CPULimit,
		"the probes":          maps.Equal(a.Probes, b.Probes),
	} {
		if !same {
			out = append(out, what)
		}
	}
	if out == nil && a.Variant != b.Variant {
		return []string{"their pod spec or metadata"}
	}
	return out
}

// discardCopies returns the repair that keeps the original, even if a different copy runs.
func discardCopies(ms []host.Manifest, givesUp string) checks.Remedy {
	r := keepOnly(ms[0], ms, edit.Change{Op: edit.DiscardRunning})
	r.If, r.Cost.GivesUp = path.Base(ms[0].Path)+" has the right settings", givesUp
	return r
}

// keepOnly returns the repair that removes all but one of a pod's manifests.
func keepOnly(kept host.Manifest, ms []host.Manifest, more ...edit.Change) checks.Remedy {
	action := &edit.File{Kind: edit.Manifest, Name: kept.Pod}
	var removed []string
	for _, m := range ms {
		if name := path.Base(m.Path); m.Path != kept.Path {
			removed, action.Changes = append(removed, name), append(action.Changes, edit.Change{Op: edit.RemoveCopy, Name: name})
		}
	}
	action.Changes = append(action.Changes, more...)
	return checks.Remedy{
		Title:  fmt.Sprintf("keep %s and move %s out of the manifests directory", path.Base(kept.Path), checks.List(removed, 3)),
		Action: action, Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest,
		Cost: effect.Cost{Confined: true, Undo: effect.Journal},
	}
}
