package topology

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// OfChange returns the finding of [FlagDrift] on a change, which the diagnosis may make the cause of a problem. It reports false
// for a setting that only some instances have and that stored data or tokens depend on: then the others may have to follow.
func OfChange(x drift.Drift, now time.Time) (checks.Finding, bool) {
	v := &checks.Verdict{
		Check: FlagDrift.ID, Status: checks.Info,
		Target: collectors.Target{Component: collectors.Topology, Name: fmt.Sprintf("%s/%s/%s", x.Program(), strings.Join(x.Nodes, ","), settingID(x))},
	}
	if x.Broken != "" || x.IsPending {
		v.Status = checks.Warning
	}
	if x.Assumed {
		v.Flag(condition.Inferred)
	}
	if len(x.Nodes) == 1 {
		v.Target.Node = x.Nodes[0]
	} else {
		v.With(condition.Node, x.Nodes...)
	}
	describeChange(v, x, now)
	s := setup.Suspect{
		Setting: x.Setting, File: x.File, Old: x.Good.Text, New: x.Present.Text, Source: strings.Join(x.GoodFrom, ", "),
		At: x.At, Healthy: x.Healthy, Edit: x.Edit, Words: append(mentions(x), setup.ErrorWords(x.Setting)...),
	}
	s.Serves, _ = setup.Serves(x.Program(), cmp.Or(x.Flag, x.Setting))
	if x.Program() == condition.Runtime || (x.Program() == condition.Kubelet && x.Aspect == drift.UnitSettings) {
		s.Serves = []condition.Kind{condition.StartPodsFails}
	}
	s.Limit, s.Raised = setup.LimitOf(x.Program(), x.Setting, x.Good.Text, x.Present.Text)
	s.Needed = x.Needed && x.Edit == setup.Removed
	s.Conflicts = x.Fit == drift.Conflicts
	if x.Fit == drift.Bystander { // the error names both sides of the conflict
		s.Words = nil
	}
	if x.IsPending { // it explains nothing yet
		v.Observes(condition.Hazard).Flag(setup.Unloaded)
		v.Change = s.Change()
	} else {
		s.Mark(v)
	}
	v.On(x.Program(), v.Target.Node).With(condition.File, x.File).With(condition.Component, string(x.Program())).OnlyRemedy()
	v.Attach(x) // the planner writes its undo
	if x.Aspect.IsOfService() {
		v.Flag(setup.OfService)
	}
	if x.Unit != "" {
		v.With(impact.Unit, x.Unit)
	}
	_, stateful := cluster.LookupStatefulFlag(strings.TrimPrefix(x.Setting, "--"))
	return FlagDrift.Complete(checks.Finding(*v)), !stateful || !x.Good.IsAbsent()
}

func settingID(x drift.Drift) string {
	switch {
	case x.Aspect == drift.Files:
		return path.Base(x.File)
	case x.Aspect == drift.MountPaths, x.Aspect == drift.HostPaths:
		return "mount-" + path.Base(x.Setting)
	}
	return strings.ReplaceAll(strings.TrimPrefix(x.Setting, "--"), " ", "-")
}

// describeChange gives a verdict the subject, cause and notes of a change.
func describeChange(v *checks.Verdict, x drift.Drift, now time.Time) {
	ago := checks.Span(max(now.Sub(x.At), 0))
	cause := describeSetting(x, ago)
	if x.IsPending {
		cause = "would not survive a restart, because it " + cause
	}
	if len(x.Nodes) > 1 {
		cause = "on " + checks.List(x.Nodes, 3) + " " + cause
	}
	v.WithCause("%s", cause).SaidOf(subject.Process(x.Program(), v.Target.Node)).Note(checks.NoteReason, "%s", x.Broken)
	if x.Behind > 0 {
		v.Note(checks.NoteReason, "the upgrade to 1.%d is half-finished", x.Behind)
	}
	switch {
	case x.At.IsZero(), x.Edit == setup.Touched:
	case x.Loaded:
		v.Note(checks.NoteReason, "%s was loaded %s ago", cmp.Or(x.File, "the configuration"), ago)
	default:
		v.Note(checks.NoteReason, "%s was changed %s ago", cmp.Or(x.File, "the manifest"), ago)
	}
}

// describeSetting continues the name of the instance that has a change.
func describeSetting(x drift.Drift, ago string) string {
	show := func(value string) string { return collectors.OneLine(setup.RedactValue(x.Setting, value), 120) }
	value, good, source := show(x.Present.Text), show(x.Good.Text), checks.List(x.GoodFrom, 3)
	switch {
	case x.Edit == setup.Touched && x.Flag != "":
		return fmt.Sprintf("depends on %s (--%s), which was changed %s ago", x.File, x.Flag, ago)
	case x.Edit == setup.Touched:
		return fmt.Sprintf("depends on %s, which was changed %s ago", x.File, ago)
	case x.Aspect == drift.MountPaths && x.Present.IsAbsent():
		return fmt.Sprintf("has no volumeMount for %s%s", x.Setting, whereas(x, drift.IsSet))
	case x.Aspect == drift.MountPaths:
		return fmt.Sprintf("has a volumeMount for %s%s", x.Setting, whereas(x, ""))
	case x.Present.IsAbsent():
		return fmt.Sprintf("has no %s%s", x.Setting, whereas(x, good))
	case x.Good.IsAbsent() && (source == drift.UnitFile || source == drift.Upstream):
		return fmt.Sprintf("has %s=%s in %s", x.Setting, value, x.File)
	case x.Aspect.IsOfService():
		return fmt.Sprintf("has %s=%s in %s%s", x.Setting, value, x.File, whereas(x, good))
	case x.Aspect == drift.HostPaths:
		elsewhere := strings.Replace(whereas(x, good), " it ", " the hostPath ", 1)
		return fmt.Sprintf("mounts the hostPath %s at %s%s", value, x.Setting[strings.Index(x.Setting, "/"):], elsewhere)
	case x.Aspect == drift.Flags:
		return fmt.Sprintf("has %s=%s%s", x.Setting, value, whereas(x, good))
	default:
		return fmt.Sprintf("has %s: %s%s", x.Setting, value, whereas(x, good))
	}
}

// whereas continues a sentence about a setting with the value that it has elsewhere, which is empty if it is not set there.
func whereas(d drift.Drift, good string) string {
	var set, unset, valued string
	switch source := checks.List(d.GoodFrom, 3); {
	case source == drift.Kubeadm:
		set, unset, valued = ", which kubeadm sets", ", which kubeadm does not set", ", but kubeadm sets it to %s"
	case source == drift.LastHealthy, d.Source == baseline.Backup:
		set, unset, valued = ", which was set in "+source, ", which was not set in "+source, ", but it was %s in "+source
	case source == drift.Upstream:
		set, unset, valued = ", which is set by default", ", which is not set by default", ", but the default is %s"
	case source == drift.UnitFile, d.Source == baseline.NodeSetup:
		set, unset, valued = ", which "+source+" sets", ", which "+source+" does not set", ", but "+source+" has %s"
	default:
		set, unset, valued = ", which is set on "+source, ", which is not set on "+source, ", but it is %s on "+source
	}
	switch good {
	case "":
		return unset
	case drift.IsSet:
		return set
	}
	return strings.Replace(valued, "%s", good, 1)
}

// mentions lists how an error would refer to a change: by the setting's name, or by the part of its value that is new.
func mentions(x drift.Drift) (words [][]string) {
	const distinctive = 6 // longer than a boolean or a port
	table := x.Aspect.Table()
	if x.Aspect == drift.PodFields && strings.HasPrefix(x.Setting, "env.") { // a variable acts in a pod as in a unit
		table = setup.Directives
	}
	if entry, listed := setup.LookupService(table, x.Setting); listed && !x.Present.IsAbsent() {
		return entry.Mentions(x.Present.Text)
	}
	all := []string{x.Setting}
	switch x.Aspect {
	case drift.Flags:
		if name := strings.TrimPrefix(x.Setting, "--"); strings.Count(name, "-") > 1 {
			all = append(all, name)
		}
	case drift.RuntimeConfig:
		if all = []string{x.Setting[strings.LastIndexByte(x.Setting, '.')+1:]}; strings.Trim(all[0], "abcdefghijklmnopqrstuvwxyz") == "" {
			all = nil // a plain word, such as address or version, is in any message
		}
	case drift.Files:
		all = []string{x.File}
	case drift.HostPaths:
		all = []string{x.Setting[strings.Index(x.Setting, "/"):]}
	case drift.Probes:
		all = setup.ProbePhrases(x.Setting)
	case drift.KubeletConfig:
		all = append(all, setup.Phrase(x.Setting))
	case drift.PodFields:
		if all = []string{x.Setting[strings.LastIndexByte(x.Setting, '.')+1:]}; !strings.Contains(x.Present.Text, ":") || strings.Contains(x.Present.Text, ",") {
			x.Present = drift.ValueOf("") // only a single address is more than a common word
		}
	}
	for part := range strings.SplitSeq(strings.Trim(x.Present.Text, "[]"), ",") {
		if _, address, isURL := strings.Cut(part, "://"); isURL {
			part = address
			if host, _, hasPath := strings.Cut(address, "/"); hasPath && x.Edit == setup.Altered && !strings.Contains(x.Good.Text, host) {
				all = append(all, host) // the error of a connection has no path
			}
		}
		if len(part) >= distinctive && !setup.HasWord(x.Good.Text, part) && x.Aspect != drift.MountPaths && x.Edit != setup.Custom && !commonplace(x, part) {
			all = append(all, part)
		}
	}
	for _, w := range all {
		if len(w) >= distinctive {
			words = append(words, []string{w})
		}
	}
	return words
}

// commonplace reports whether a message can have a word whatever the setting is: the name of a component or a node, or
// the plain word that a new setting has as its value.
func commonplace(x drift.Drift, word string) bool {
	return slices.Contains(x.Nodes, word) || strings.Trim(word, "abcdefghijklmnopqrstuvwxyz-") == "" &&
		(strings.HasPrefix(word, "kube") || x.Edit == setup.Added && !strings.Contains(word, "-"))
}

// ListDifferences describes the first few.
func ListDifferences(ds drift.List) string {
	const most = 3
	var parts []string
	for _, d := range ds[:min(len(ds), most)] {
		parts = append(parts, fmt.Sprintf("%s is %s (%s: %s)", d.Setting, d.Present, checks.List(d.GoodFrom, 3), d.Good))
	}
	if len(ds) > most {
		parts = append(parts, fmt.Sprintf("%d more", len(ds)-most))
	}
	return strings.Join(parts, "; ")
}
