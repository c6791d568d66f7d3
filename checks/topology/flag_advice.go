package topology

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/majority"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// A difference is how instances disagree on one flag.
type difference struct {
	flag       string
	has, lacks []cluster.Instance
	most, odd  []cluster.Instance // by value; most is empty without a majority
}

func compare(is []cluster.Instance, flag string) difference {
	d := difference{flag: flag}
	d.most, d.odd = majority.Of(is, len(is), func(i cluster.Instance) string { return common(i, flag) })
	for _, i := range is {
		if _, set := i.Flags[flag]; set {
			d.has = append(d.has, i)
		} else {
			d.lacks = append(d.lacks, i)
		}
	}
	return d
}

// String names the flag and the instances that differ.
func (d difference) String() string {
	switch {
	case len(d.lacks) > 0:
		return fmt.Sprintf("--%s is set on %s but not on %s", d.flag, names(d.has), names(d.lacks))
	case len(d.most) > 0:
		return fmt.Sprintf("--%s on %s differs from %s", d.flag, names(d.odd), names(d.most))
	}
	return fmt.Sprintf("--%s differs between %s, with no majority", d.flag, names(d.odd))
}

// remedy says where to change the flag and where to take its value from. It never drops a stateful flag.
func (d difference) remedy() checks.Remedy {
	edit := func(format string, a ...any) checks.Remedy {
		return checks.Remedy{Title: fmt.Sprintf(format, a...), Command: "{flags {component} --" + d.flag + "}", Risk: checks.Disruptive, Where: effect.Described}
	}
	decide := func(format string, a ...any) checks.Remedy {
		return checks.Remedy{Title: fmt.Sprintf(format, a...), Risk: checks.ReadOnly}
	}
	state, stateful := cluster.LookupStatefulFlag(d.flag)
	_, disputed := majority.Of(d.has, len(d.has), func(i cluster.Instance) string { return common(i, d.flag) })
	var caution string
	if state.Caution != "" {
		caution = "; " + state.Caution
	}
	excluded := slices.DeleteFunc(slices.Clone(d.lacks), func(i cluster.Instance) bool { return i.Flag(state.Excludes, "") == "" })
	switch {
	case len(excluded) > 0:
		return decide("do not add --%s on %s, which would not start with --%s too: write one configuration that accepts "+
			"all %s, and switch to it one node at a time", d.flag, names(excluded), state.Excludes, state.Dependents)
	case state.Spread != cluster.Unique && len(disputed) == 0:
		return edit("add --%s on %s as on %s, one node at a time, with a copy of any file that it names and its volume; "+
			"keep it on %[3]s, as %s depend on it%s", d.flag, names(d.lacks), names(d.has), state.Dependents, caution)
	case state.Spread == cluster.Extensible:
		return edit("extend --%s or its file on %s, one node at a time, to hold the entries of all of them; "+
			"remove none, as %s depend on them%s", d.flag, names(slices.Concat(d.has, d.lacks)), state.Dependents, caution)
	case stateful:
		return decide("find out the value of --%s with which %s were created, keep that value and give it to the "+
			"other instances; a majority does not prove it right", d.flag, state.Dependents)
	case len(d.most) > 0:
		if path.IsAbs(d.most[0].Flag(d.flag, "")) {
			caution = ", with a copy of its file and its volume"
		}
		align := edit("make --%s on %s match %s%s", d.flag, names(d.odd), names(d.most), caution)
		align.Unless = "a change is being rolled out"
		return align
	}
	return decide("decide which value of --%s is intended before you change an instance, because none has a majority", d.flag)
}

// reportDrift makes the difference in the first flag the cause, and notes the others.
func reportDrift(p *checks.Pass, t collectors.Target, status checks.Status, is []cluster.Instance, flags []string) *checks.Verdict {
	v := p.Judge(t, status, "%s", compare(is, flags[0]))
	if len(flags) > 1 {
		v.Note(checks.NoteReason, "%s", compare(is, flags[1]))
	}
	if len(flags) > 2 {
		v.Note(checks.NoteReason, "the instances also differ in --%s", strings.Join(flags[2:], ", --"))
	}
	return v
}

func names(is []cluster.Instance) string {
	var out []string
	for _, i := range is {
		out = append(out, i.Name())
	}
	return checks.List(out, 5)
}
