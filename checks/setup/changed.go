package setup

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed changed.md
var changedDoc string

// Changed compares the objects that steer the control plane with the last healthy run.
var Changed = &checks.Check{
	ID:        "setup-changed",
	Component: collectors.Cluster,
	Title:     "the objects that the control plane depends on are as in the last healthy run",
	Doc:       changedDoc,
	Observes:  condition.ConfigChanged,
	Needs:     []collectors.Any{healthy.Since, leases.Leases, cluster.NodeSummary},
	Remedies:  []checks.Remedy{{Title: "list all changes since the last healthy run", Command: "ktriage doctor -v", Risk: checks.ReadOnly}},
	Run:       changed,
}

// mostChanged bounds the findings: after an upgrade nearly every object differs.
const mostChanged = 50

func changed(p *checks.Pass) {
	t := collectors.Target{Component: collectors.Cluster, Name: "changes"}
	h, gap := checks.One(p, healthy.Since)
	switch {
	case gap != nil || h.Record == nil:
		p.Nothing(t, "not compared: no healthy run is recorded")
		return
	case len(h.Kinds) == 0:
		p.Nothing(t, "not compared: no kind of object was listed in both runs")
		return
	}
	found := deletedNodes(p, h)
	var others [][]healthy.Change
	for rest := h.Changes; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Subject() == rest[0].Subject() {
			n++
		}
		switch all := slices.DeleteFunc(slices.Clone(rest[:n]), routine); {
		case len(all) == 0:
		case model.ObjectServes(all[0].Kind, all[0].Name) == nil:
			others = append(others, all)
		case found < mostChanged:
			reportChanges(p, h, all)
			found++
		}
		rest = rest[n:]
	}
	for _, all := range others {
		if c := all[0]; found < mostChanged && slices.Contains(tracedKinds, c.Kind) && len(h.Reverts(c.Kind, c.Name)) > 0 {
			reportChanges(p, h, all)
			found++
		}
	}
	if found == 0 {
		p.OK(t, "no relevant change in %s of objects since %s", checks.Count(len(h.Kinds), "kind"), healthy.Stamp(h.Record.At))
	}
}

// tracedKinds are those on which no whole function depends. Other checks trace a problem to such an object, and then take
// their repair from this check's finding.
var tracedKinds = []string{"APIService", "Node", "ResourceQuota"}

// routine reports whether a change is one that autoscalers or kubelets make, or that holds up no work.
func routine(c healthy.Change) bool {
	return (c.Setting == "spec.replicas" && c.New != "0") || (c.Kind == "Node" && !c.IsNodeSetting())
}

// reportChanges reports those of one object.
func reportChanges(p *checks.Pass, h healthy.History, all []healthy.Change) {
	suspected := slices.DeleteFunc(slices.Clone(all), h.IsKept)
	c := slices.Concat(suspected, all)[0]
	s := model.Suspect{Setting: c.Subject(), Object: c.Subject(), At: c.At, Healthy: c.After, Recalled: true, Serves: model.ObjectServes(c.Kind, c.Name)}
	s.Old, s.New, s.Source, s.Writer = c.Old, c.New, healthy.Source, c.By
	get := "get " + strings.ToLower(c.Kind)
	object := condition.Ref{Kind: condition.RefKind(c.Kind), Name: c.Name}
	if namespace, name, ok := strings.Cut(c.Name, "/"); ok {
		get, object.Namespace, object.Name = "-n "+command.Quote(namespace)+" "+get, namespace, name
	}
	look := checks.Remedy{Title: "read " + c.Subject(), Command: "kubectl " + get + " " + command.Quote(object.Name) + " -o yaml --show-managed-fields", Risk: checks.ReadOnly}
	undo := checks.Remedy{Title: "revert the change to " + c.Subject() + " in the manifest or chart that it comes from", Risk: checks.Disruptive, Unless: onPurpose}
	switch c.Action {
	case healthy.Created:
		s.Edit = model.Added
	case healthy.Deleted:
		s.Edit, look.Title, look.Command = model.Removed, "list the remaining "+c.Kind+" objects", "kubectl "+get
		undo.Title = "restore " + c.Subject() + " from its manifest or chart, or from a backup"
		undo.Unless = "the " + c.Kind + " was deleted on purpose"
	case healthy.Edited:
		s.Edit = model.Touched
	}
	if len(suspected) == 0 { // a revision that rolled out is blamed only if an error names its image
		s.Edit = model.Custom
		for _, change := range all {
			if image := change.NewImage(); image != "" {
				s.Words = append(s.Words, []string{image})
			}
		}
	}
	t := collectors.Target{Component: collectors.Cluster, Name: strings.ToLower(c.Kind) + "/" + strings.TrimPrefix(c.Name, "kube-system/")}
	v := p.Info(t, "%s", describeChange(c)).SaidOf(object)
	if len(all) > 1 {
		v.Note(checks.NoteDetail, "%s changed", checks.Count(len(all)-1, "more field"))
	}
	ref := objects.Ref{Kind: c.Kind, Namespace: object.Namespace, Name: object.Name}
	var repairs []checks.Remedy
	for _, revert := range h.Reverts(ref.Kind, recordedName(ref)) {
		repairs = append(repairs, fromRecord(v, revert, ref))
	}
	if len(repairs) == 0 {
		repairs = []checks.Remedy{undo}
	}
	s.Mark(v).Note(checks.NoteTime, "the change was made %s", c.When()).OnlyRemedy(look).OnlyRemedy(repairs...)
}

// describeChange continues the name of the changed object.
func describeChange(c healthy.Change) string {
	was := collectors.OneLine(cmp.Or(c.Old, "not set"), 120)
	switch {
	case c.Action != healthy.Altered:
		return "was " + string(c.Action)
	case healthy.IsDigest(c.Old) && healthy.IsDigest(c.New):
		return "was changed in " + c.Setting
	case c.New == "":
		return fmt.Sprintf("no longer has %s (it was %s)", c.Setting, was)
	}
	return fmt.Sprintf("has %s %s (it was %s)", c.Setting, collectors.OneLine(c.New, 120), was)
}

// recordedIn returns the object as the last healthy run saw it, if it had this very difference then.
func (d *difference) recordedIn(h healthy.History) *healthy.Part {
	if h.Record == nil {
		return nil
	}
	part := h.Record.Setup.Find(d.ref.Kind, recordedName(d.ref), "")
	if part == nil || part.Customized[d.Setting] != d.Content {
		return nil
	}
	return part
}

// recall compares a difference from the defaults with the last healthy run. recorded may be nil.
func (d *difference) recall(h healthy.History, recorded *healthy.Part) {
	if !slices.Contains(h.Kinds, d.ref.Kind) {
		return
	}
	if i := slices.IndexFunc(h.Changes, func(c healthy.Change) bool { return c.Subject() == d.Object }); i >= 0 && recorded == nil {
		d.Healthy = h.Changes[i].After
	} else if !d.Needed && !d.At.IsZero() && h.Record.VouchesSince(recorded, d.Serves, d.At) {
		d.Edit = model.Custom
	}
}
