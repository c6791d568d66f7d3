package healthy

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
)

// nodeDifferences are a node's other taints, its lost role labels and a new cordon. To cordon a node again repairs nothing.
func (c comparison) nodeDifferences() (out []difference) {
	if !isExact(c.old.Values[taints]) || !isExact(c.now.Values[taints]) {
		return nil
	}
	out = c.taintDifferences()
	if c.changed(unschedulable) && c.old.Values[unschedulable] == "" {
		d := fieldDifference(setOrRemove(unschedulable, nil))
		d.words = [][]string{{"unschedulable"}}
		out = append(out, d)
	}
	meta, _ := decode(c.old.Object)["metadata"].(document)
	labels, _ := meta["labels"].(document)
	for _, change := range c.changes {
		label, isLabel := strings.CutPrefix(change.Setting, "label ")
		if !isLabel || !change.IsNodeSetting() {
			continue
		}
		d := difference{setting: change.Setting, summary: "the lost label " + label, words: [][]string{{label}}}
		if labels[label] != nil { // an older record lacks its value
			d.changes = []edit.Change{setOrRemove(child("metadata.labels", label), labels[label])}
		}
		out = append(out, d)
	}
	return out
}

// taintDifferences has one difference for each key, so that a changed value or effect counts once.
func (c comparison) taintDifferences() (out []difference) {
	added, lost := missingTaints(c.now, c.old), missingTaints(c.old, c.now)
	var keys []string
	for _, t := range slices.Concat(added, lost) {
		if !slices.Contains(keys, t.Key) {
			keys = append(keys, t.Key)
		}
	}
	for _, key := range keys {
		path := taints + "[key=" + key + "]"
		d := difference{setting: path, summary: "the taint " + key}
		if len(withKey(added, key)) > 0 {
			d.changes = []edit.Change{{Op: edit.Remove, Name: path}}
			d.words = [][]string{{key}}
		}
		isAmbiguous := d.changes != nil && len(withKey(taintsOf(c.now), key)) > 1 // no path selects only one of them
		for _, t := range withKey(lost, key) {
			d.changes = append(d.changes, edit.Change{Op: edit.Append, Name: taints, Value: encode(t)})
			if t.Effect == "NoExecute" {
				d.unsafe = "its NoExecute taint would delete the pods that have started on the node since; drain the node, and then add the taint with kubectl taint"
			}
		}
		if isAmbiguous {
			d.changes = nil
		}
		out = append(out, d)
	}
	return out
}

func withKey(all []taint, key string) []taint {
	return slices.DeleteFunc(slices.Clone(all), func(t taint) bool { return t.Key != key })
}

// IsNodeSetting reports whether a change of a node can keep pods off it: other taints, a cordon or a lost role label.
func (c Change) IsNodeSetting() bool {
	return c.Setting == taints || c.Setting == unschedulable || (strings.HasPrefix(c.Setting, "label ") && c.New == "")
}

type taint struct {
	Key    string `json:"key"`
	Value  string `json:"value,omitempty"`
	Effect string `json:"effect"`
}

// taintsOf reads the list that operatorTaints wrote.
func taintsOf(node *Part) (out []taint) {
	for text := range strings.SplitSeq(strings.Trim(node.Values[taints], "[]"), ", ") {
		if pair, effect, ok := strings.Cut(text, ":"); ok {
			key, value, _ := strings.Cut(pair, "=")
			out = append(out, taint{key, value, effect})
		}
	}
	return out
}

// missingTaints returns the taints of one state of a node that another lacks. An older record does not know them.
func missingTaints(of, in *Part) []taint {
	if !strings.HasPrefix(in.Values[taints], "[") {
		return nil
	}
	return slices.DeleteFunc(taintsOf(of), func(t taint) bool { return slices.Contains(taintsOf(in), t) })
}
