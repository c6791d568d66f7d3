package repair

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

const gatesFlag = "feature-gates"

var (
	longFlag = lazyregexp.New(`^[a-z][\w-]+$`)
	// gateEntry leaves out the gates of another component than kube, which the table lacks.
	gateEntry = lazyregexp.New(`^(?:kube:)?(\w+)=(\w+)$`)
)

// withOtherRejected extends an edit that takes out one flag or feature gate which the pod's release rejects to all the others.
// A program names only the first, so it would not start after a narrower edit.
func (p faultyPod) withOtherRejected(r checks.Remedy) checks.Remedy {
	file, isFile := r.Action.(*edit.File)
	build, isKnown := lifecycle.BuildOf(lifecycle.Program(p.component), kube.ImageTag(p.image))
	if !isFile || !hasEdit(r) || !isKnown || p.healthy {
		return r
	}
	flags, gates := p.rejected(build)
	isFlagSettled := func(name string) bool { return takesOutFlag(file, name) }
	isGateSettled := func(name string) bool { return takesOutGate(file, name) }
	if !slices.ContainsFunc(flags, isFlagSettled) && !slices.ContainsFunc(gates, isGateSettled) {
		return r // the failure is another, and says nothing for the table
	}
	isOnlyOfGates := p.onlyRemovesGates(file, gates)
	var instructions []string
	for _, name := range flags {
		part := p.unknownFlag(name)
		if isFlagSettled(name) || part.Title == "" {
			continue
		}
		if other, ok := part.Action.(*edit.File); ok {
			file.Changes = append(file.Changes, other.Changes...)
			r.If = addClause(r.If, " and ", part.If)
			instructions = append(instructions, part.Title)
		}
	}
	others := slices.DeleteFunc(slices.Clone(gates), isGateSettled)
	if len(instructions)+len(others) == 0 {
		return r
	}
	var unknown []string
	for _, name := range others {
		file.Changes = append(file.Changes, edit.Change{Op: edit.RemoveGate, Name: name})
		if _, isKnown := lifecycle.LookupGate(build.Program, name); !isKnown {
			unknown = append(unknown, name)
		}
	}
	if len(unknown) > 0 {
		r.If = addClause(r.If, " and ", "you did not mean another feature gate by "+phrase.Or(unknown))
	}
	title := strings.TrimSuffix(r.Title, keepingOtherEntries)
	if isOnlyOfGates {
		_, remarks, _ := strings.Cut(title, "; ")
		title = removingGates(gates) + phrase.Prefixed("; ", remarks)
	} else if len(others) > 0 {
		instructions = append(instructions, removingGates(others))
	}
	more := phrase.Prefixed(", and ", strings.Join(instructions, ", and "))
	r.Title = andThen(title, fmt.Sprintf("%s, because version %s rejects them all", more, build.Program.Release(build.Minor)))
	return r
}

func removingGates(names []string) string {
	return "remove " + checks.List(names, len(names)) + " from --" + gatesFlag
}

// onlyRemovesGates reports whether an edit does nothing but take some of the named gates out of the pod's list.
func (p pod) onlyRemovesGates(file *edit.File, names []string) bool {
	if len(file.Changes) != 1 {
		return false
	}
	change := file.Changes[0]
	if change.Op == edit.RemoveGate {
		return slices.Contains(names, change.Name)
	}
	kept := slices.DeleteFunc(strings.Split(p.flags[gatesFlag], ","), func(entry string) bool {
		m := gateEntry().FindStringSubmatch(strings.TrimSpace(entry))
		return m != nil && slices.Contains(names, m[1]) && takesOutGate(file, m[1])
	})
	return change == edit.Change{Op: edit.SetFlag, Name: gatesFlag, Value: strings.Join(kept, ",")}
}

// rejected returns the flags and feature gates of the pod with which a build certainly does not start.
func (p pod) rejected(build lifecycle.Build) (flags, gates []string) {
	for _, name := range p.flagNames() {
		if !p.mayBeWrapped() && longFlag().MatchString(name) && build.RejectsFlag(name) {
			flags = append(flags, name)
		}
	}
	if build.RejectsFlag(gatesFlag) {
		return flags, nil
	}
	_, isEmulating := p.flags["emulated-version"]
	for entry := range strings.SplitSeq(p.flags[gatesFlag], ",") {
		m := gateEntry().FindStringSubmatch(strings.TrimSpace(entry))
		if m == nil || slices.Contains(gates, m[1]) {
			continue
		}
		value, err := strconv.ParseBool(m[2])
		isAgainstLock := err == nil && !isEmulating && build.LocksGateAgainst(m[1], value)
		if isAgainstLock || build.RejectsGate(m[1]) {
			gates = append(gates, m[1])
		}
	}
	return flags, gates
}

// wrapperFlags are those of go-runner, which upstream's images have for writing a log file.
var wrapperFlags = []string{"also-stdout", "log-file", "redirect-stderr"}

// mayBeWrapped reports whether another program starts the component, so that some of the flags may be that one's.
// A pod that was only listed shows its flags, but not its command.
func (p pod) mayBeWrapped() bool {
	if p.command != "" {
		return path.Base(p.command) != p.component
	}
	return slices.ContainsFunc(p.flagNames(), func(name string) bool { return slices.Contains(wrapperFlags, name) })
}

// takesOutFlag reports whether an edit removes or renames a flag.
func takesOutFlag(file *edit.File, name string) bool {
	return slices.ContainsFunc(file.Changes, func(c edit.Change) bool {
		return c.Name == name && (c.Op == edit.RemoveFlag || c.Op == edit.RenameFlag)
	})
}

// takesOutGate reports whether an edit removes a feature gate, or rewrites the list without it.
func takesOutGate(file *edit.File, name string) bool {
	return takesOutFlag(file, gatesFlag) || slices.ContainsFunc(file.Changes, func(c edit.Change) bool {
		if c.Op == edit.SetFlag && c.Name == gatesFlag {
			return !slices.ContainsFunc(strings.Split(c.Value, ","), func(entry string) bool {
				return strings.HasPrefix(strings.TrimPrefix(strings.TrimSpace(entry), "kube:"), name+"=")
			})
		}
		return c.Op == edit.RemoveGate && c.Name == name
	})
}
