package topology

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/origin/sibling"
)

// Changed returns the finding of [FlagDrift] that an instance fails since a file was edited. The file is empty for a manifest
// that is known by its mirror pod. It reports false if stored data or tokens depend on a difference: then the others may have to follow.
func Changed(i *sibling.Instance, file string, at, now time.Time, ds []sibling.Difference) (checks.Finding, bool) {
	ds = slices.DeleteFunc(slices.Clone(ds), func(d sibling.Difference) bool { return d.File != file })
	v := &checks.Verdict{
		Check: FlagDrift.ID, Status: checks.Warning,
		Target:  collectors.Target{Component: collectors.Topology, Name: fmt.Sprintf("%s/%s", i.Program, i.Node), Node: i.Node},
		Summary: fmt.Sprintf("%s on %s fails since %s was changed %s ago", i.Program, i.Node, cmp.Or(file, "its manifest"), checks.Span(max(now.Sub(at), 0))),
	}
	undo := "undo the change"
	if len(ds) > 0 {
		v.Summary += ": " + ListDifferences(ds)
		var names []string
		for _, d := range ds {
			names = append(names, d.Name)
		}
		undo = fmt.Sprintf("set %s as on %s", checks.List(names, 3), ds[0].Siblings[0])
	}
	edit := checks.Remedy{Title: undo, Command: "vi {file}", Where: effect.Node, Risk: checks.Disruptive, Effect: effect.EditManifest}
	switch {
	case file == "":
		edit.Command = "vi {etc manifests/{component}.yaml}"
	case i.Program == condition.Kubelet:
		edit.Title, edit.Command, edit.Effect = edit.Title+", and restart the kubelet", "vi {file} && systemctl restart kubelet", effect.StartPods
	case !strings.Contains(file, "/manifests/"):
		edit.Title, edit.Command = fmt.Sprintf("restore {file}, and restart %s", i.Program), ""
	}
	v.Observes(condition.ConfigChanged).On(i.Program, i.Node).Flag(condition.Inferred).During(at, time.Time{}).
		With("file", file).With(condition.Component, string(i.Program)).OnlyRemedy(edit)
	return FlagDrift.Complete(checks.Finding(*v)), !slices.ContainsFunc(ds, func(d sibling.Difference) bool {
		_, stateful := statefulFlag(strings.TrimPrefix(d.Name, "--"))
		return stateful
	})
}

// ListDifferences describes the first few.
func ListDifferences(ds []sibling.Difference) string {
	const most = 3
	var parts []string
	for _, d := range ds[:min(len(ds), most)] {
		parts = append(parts, d.String())
	}
	if len(ds) > most {
		parts = append(parts, fmt.Sprintf("%d more", len(ds)-most))
	}
	return strings.Join(parts, "; ")
}
