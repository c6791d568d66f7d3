package text

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

// anyNode replaces the node's name in a setting that several nodes have, as in /etc/etcd/<node>.crt.
const anyNode = "<node>"

// An entry is the text after one BLOCKER or WARNING label. It can stand for several problems.
type entry struct {
	sentences []string
	settings  []string
	nodes     []string // only an entry with settings has any
}

// listEntries returns the entries for a group of problems. The settings that one sentence introduces are listed together.
func listEntries(group []report.Problem) []entry {
	var entries []entry
	for _, p := range group {
		sentences, settings := describeObstacle(p)
		if len(settings) == 0 {
			entries = append(entries, entry{sentences: sentences})
			continue
		}
		if i := slices.IndexFunc(entries, func(e entry) bool { return slices.Equal(e.sentences, sentences) }); i >= 0 {
			entries[i].settings = append(entries[i].settings, settings...)
			continue
		}
		e := entry{sentences: sentences, settings: settings}
		// The target is PROGRAM/NODE, or PROGRAM/NODE/SETTING.
		if path := strings.Split(p.Target.Name, "/"); len(path) > 1 && strings.Contains(sentences[0], " on "+path[1]) {
			e.nodes = []string{path[1]}
		}
		entries = append(entries, e)
	}
	return mergeNodes(entries)
}

// mergeNodes joins the entries that differ only in the name of their node. The check has already joined
// the nodes whose values are equal, so this concerns values that contain the name.
func mergeNodes(entries []entry) (merged []entry) {
	var alike [][]entry
	for _, e := range entries {
		if i := slices.IndexFunc(alike, func(others []entry) bool { return differOnlyInNode(others[0], e) }); i >= 0 {
			alike[i] = append(alike[i], e)
		} else {
			alike = append(alike, []entry{e})
		}
	}
	for _, same := range alike {
		if len(same) == 1 {
			merged = append(merged, same[0])
			continue
		}
		var nodes []string
		for _, e := range same {
			nodes = append(nodes, e.nodes...)
		}
		slices.Sort(nodes)
		shared := same[0].withNode(checks.List(nodes, len(nodes)))
		shared.nodes = nodes
		merged = append(merged, shared)
	}
	return merged
}

func differOnlyInNode(a, b entry) bool {
	if len(a.nodes) != 1 || len(b.nodes) != 1 {
		return false
	}
	a, b = a.withNode(anyNode), b.withNode(anyNode)
	return slices.Equal(a.sentences, b.sentences) && slices.Equal(a.settings, b.settings)
}

// withNode returns a copy of the entry of one node. Its sentence has name in place of the node, and its settings have anyNode.
func (e entry) withNode(name string) entry {
	node := e.nodes[0]
	renamed := entry{sentences: []string{strings.Replace(e.sentences[0], " on "+node, " on "+name, 1)}}
	for _, setting := range e.settings {
		renamed.settings = append(renamed.settings, strings.ReplaceAll(setting, node, anyNode))
	}
	return renamed
}
