package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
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
	Needs:     []collectors.Any{host.Nodes},
	Remedies: []checks.Remedy{
		{Title: "compare the two files", Command: `diff {manifest} {file} || true`, Risk: checks.ReadOnly},
		{
			Title:   "move the copy out of the directory; the pod may restart",
			Command: `mv --backup=numbered {file} /root/`,
			Risk:    checks.Disruptive,
			Effect:  effect.EditManifest,
		},
	},
	Run: manifestDuplicate,
}

func manifestDuplicate(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	byPod := map[string][]host.Manifest{}
	for _, m := range n.Manifests {
		if m.Broken == "" {
			pod := path.Join(m.Namespace, m.Pod)
			byPod[pod] = append(byPod[pod], m)
		}
	}
	maps.DeleteFunc(byPod, func(_ string, ms []host.Manifest) bool { return len(ms) < 2 })
	for _, pod := range slices.Sorted(maps.Keys(byPod)) {
		reportDuplicates(p, n, byPod[pod])
	}
	switch gap := missedOf(n, "manifest"); {
	case len(byPod) > 0:
	case gap != nil:
		p.Unknown(self(p), gap)
	case len(n.Manifests) == 0:
		p.Nothing(self(p), "no manifests in %s", n.Folder)
	default:
		p.OK(self(p), "no duplicates among %s", checks.Count(len(n.Manifests), "manifest"))
	}
}

func reportDuplicates(p *checks.Pass, n host.Node, ms []host.Manifest) {
	// A copy's name extends the original's.
	slices.SortStableFunc(ms, func(a, b host.Manifest) int { return cmp.Compare(len(a.Path), len(b.Path)) })
	original := ms[0]
	var paths, running []string
	for _, m := range ms {
		paths = append(paths, m.Path)
		if ps := n.Of(m.Role); len(ps) > 0 && len(differ(m.Args, ps[0].Args)) == 0 {
			running = append(running, path.Base(m.Path))
		}
	}
	effect := "the kubelet runs only one of them, so edits may have no effect"
	if len(running) == 1 {
		effect = "the kubelet is running " + running[0]
	}
	program := cmp.Or(string(original.Role), original.Pod)
	p.Warn(placeNamed(p, program), "duplicate static pod manifest: the pod of %s is also defined by %s; %s",
		path.Base(original.Path), checks.List(paths[1:], 3), effect).
		Saw(host.Nodes, "manifests", fmt.Sprint(len(ms)), "1", "the kubelet reads every file without a leading dot").
		With(condition.Role, program).With(manifestKey, original.Path).With(fileKey, paths[1:]...)
}
