package examine

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// Flags returns the selected flags of a program's pods, with one state for the instances that agree.
// It is nil unless the snapshot has the command line of each.
func Flags(s *collectors.Snapshot, selected command.Flags) (states []ObjectState) {
	instances, _ := cluster.Instances.One(s)
	var nodes [][]string
	for _, i := range instances {
		if string(i.Role) != selected.Program || i.Store != "" {
			continue
		}
		if len(i.Flags) == 0 || i.IndirectEnv || i.Flags["config-file"] != "" {
			return nil
		}
		details := selectedFlags(i.Flags, selected.Prefixes)
		at := slices.IndexFunc(states, func(o ObjectState) bool { return slices.Equal(o.Details, details) })
		if at < 0 {
			at, states, nodes = len(states), append(states, ObjectState{Kind: selected.Program, Details: details}), append(nodes, nil)
		}
		nodes[at] = append(nodes[at], i.Name())
		states[at].Name = "on " + checks.List(nodes[at], 3)
	}
	return states
}

func selectedFlags(flags map[string]string, prefixes []string) (details []string) {
	var missing []string
	for _, prefix := range prefixes {
		found := len(details)
		for _, name := range slices.Sorted(maps.Keys(flags)) {
			if strings.HasPrefix(name, prefix) {
				details = append(details, "--"+name+"="+cmp.Or(flags[name], `""`))
			}
		}
		if len(details) > found {
			continue
		}
		if strings.HasSuffix(prefix, "-") {
			prefix += "*"
		}
		missing = append(missing, "--"+prefix)
	}
	if len(missing) > 0 {
		details = append(details, "no "+phrase.Or(missing)+" flag")
	}
	return details
}
