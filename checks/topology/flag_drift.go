package topology

import (
	_ "embed"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/sibling"
	"github.com/ktriage/ktriage/internal/model/provenance"
)

//go:embed flag_drift.md
var flagDriftDoc string

// FlagDrift compares flags and images of each component between nodes.
var FlagDrift = &checks.Check{
	ID:        "ha-flag-drift",
	Component: collectors.Topology,
	Title:     "replicas of each component have the same image and flags",
	Doc:       flagDriftDoc,
	Observes:  condition.ConfigDrift,
	Needs:     []collectors.Any{cluster.Instances, kubeadm.Stored, kubeadm.StoredKubelet}, // the last two are for OfChange
	Remedies:  []checks.Remedy{compareFlags},
	Run:       flagDrift,
}

var compareFlags = checks.Remedy{Title: "compare the replicas' flags", Command: "{args {component}}", Risk: checks.ReadOnly}

// behavioural are the flags, besides the stateful ones, by which instances answer differently. Others are tuning.
var behavioural = []string{
	"enable-admission-plugins", "disable-admission-plugins", "authorization-mode", "authorization-config", "feature-gates", "runtime-config",
}

func weighty(flag string) bool {
	_, stateful := cluster.LookupStatefulFlag(flag)
	return stateful || slices.Contains(behavioural, flag)
}

func flagDrift(p *checks.Pass) {
	by, ok := pods(p, target("flags"))
	if !ok {
		return
	}
	for _, r := range slices.Sorted(maps.Keys(by)) {
		is, t := by[r], target(string(r))
		if is = slices.DeleteFunc(is, func(i cluster.Instance) bool { return i.Store != "" }); len(is) < 2 {
			p.Nothing(t, "there is one %s", r)
			continue
		}
		differ, redacted := differingFlags(is)
		heavy := slices.DeleteFunc(slices.Clone(differ), func(f string) bool { return !weighty(f) })
		images := map[string]bool{}
		for _, i := range is {
			images[i.Image] = true
		}
		var v *checks.Verdict
		switch {
		case len(heavy) > 0:
			v = reportDrift(p, t, checks.Warning, is, heavy).WithEffect("%s handle the same request differently", checks.Count(len(is), "instance")).
				OnlyRemedy(compareFlags)
		case len(differ) > 0:
			v = reportDrift(p, t, checks.Info, is, differ)
		case len(images) > 1:
			v = p.Info(t, "%s run %s", checks.Count(len(is), "instance"), describeImages(is)).Note(checks.NoteReason, "an upgrade is in progress or unfinished")
		case len(redacted) > 0:
			v = p.OK(t, "%s with the same image and flags", checks.Count(len(is), "instance")).
				Note(checks.NoteCaveat, "redaction prevents a comparison of --%s", strings.Join(redacted, ", --"))
		default:
			v = p.OK(t, "%s with the same image and flags", checks.Count(len(is), "instance"))
		}
		for _, f := range heavy {
			v.With(condition.FlagName, f).Remedy(compare(is, f).remedy())
		}
		for _, f := range differ {
			for _, i := range is {
				v.Saw(cluster.Instances, i.Name()+" --"+f, i.Flag(f, "not set"), "", "")
			}
		}
	}
}

// describeImages names each image and the instances that run it.
func describeImages(is []cluster.Instance) string {
	by := map[string][]cluster.Instance{}
	for _, i := range is {
		by[i.Image] = append(by[i.Image], i)
	}
	var parts []string
	for _, image := range slices.Sorted(maps.Keys(by)) {
		parts = append(parts, image+" on "+names(by[image]))
	}
	return strings.Join(parts, " and ")
}

// differingFlags lists the flags in which instances differ, where what is each one's own
// is left out: its names and addresses. It also lists those that cannot be compared.
func differingFlags(is []cluster.Instance) (differ, redacted []string) {
	names := map[string]bool{}
	for _, i := range is {
		for f := range i.Flags {
			names[f] = true
		}
	}
	for _, f := range slices.Sorted(maps.Keys(names)) {
		if sibling.OwnFlag(f) {
			continue
		}
		var values []provenance.Value[string]
		for _, i := range is {
			values = append(values, comparableValue(i, f))
		}
		switch result := provenance.Compare(values...); {
		case result == provenance.Different, len(compare(is, f).lacks) > 0:
			differ = append(differ, f)
		case result == provenance.Undecided:
			redacted = append(redacted, f)
		}
	}
	return differ, redacted
}

// comparableValue returns a flag's value without the instance's own names.
func comparableValue(i cluster.Instance, flag string) provenance.Value[string] {
	if v := provenance.OfSetting(i.Flags[flag]); v.Kind() != provenance.Observed {
		return v
	}
	return provenance.Observe(common(i, flag))
}

func common(i cluster.Instance, flag string) string {
	v, set := i.Flags[flag]
	if !set {
		return "\x00"
	}
	if state, _ := cluster.LookupStatefulFlag(flag); state.InTokens {
		return v
	}
	return sibling.Common(flag, v, i.HostIP, i.Node, i.Pod)
}
