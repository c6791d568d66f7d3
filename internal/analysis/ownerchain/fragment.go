package ownerchain

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// longestFragment is the size in bytes up to which a step prints one.
const longestFragment = 1000

// YAML returns the fields of an edit, to be merged into the object in its source. It is empty if the note says the change in words.
func (c Chain) YAML(e *edit.Object) string {
	if len(c.Links) == 0 || c.Fate.Outcome == Disowned || c.Links[0].Tool == ownership.K3s || len(e.Changes) == 0 {
		return ""
	}
	root := &yaml.Node{Kind: yaml.MappingNode}
	for _, change := range e.Changes {
		if change.Op == edit.ExemptControlPlane {
			change = edit.Exemption(change.Name)
		}
		if !addToFragment(root, change) {
			return ""
		}
	}
	text, err := yaml.Dump(root, yaml.WithV3Defaults(), yaml.WithIndent(2), yaml.WithCompactSeqIndent(true), yaml.WithLineWidth(-1))
	if err != nil || len(text) > longestFragment {
		return ""
	}
	return strings.TrimSuffix(string(text), "\n")
}

// addToFragment reports whether a merge can express a change. It cannot remove a field, replace a map or a list, or select an
// item by its position.
func addToFragment(node *yaml.Node, change edit.Change) bool {
	path, pathErr := field.Parse(change.Name)
	value, valueErr := field.Value(change.Value)
	leaf := new(yaml.Node)
	if pathErr != nil || valueErr != nil || value == nil || leaf.Encode(value) != nil {
		return false
	}
	for _, step := range path {
		switch {
		case step.By == field.Key:
			node = valueOf(node, step.Key)
		case step.By == field.Match && step.Key != "":
			node = itemOf(node, step.Key, step.Value)
		default:
			return false
		}
	}
	switch {
	case change.Op == edit.Append:
		leaf.HeadComment = "# add this to the existing items"
		node.Kind, node.Content = yaml.SequenceNode, append(node.Content, leaf)
	case change.Op == edit.Set && leaf.Kind == yaml.ScalarNode:
		*node = *leaf
	default:
		return false
	}
	return true
}

// valueOf returns the value of a key of a map, and adds it if it is missing.
func valueOf(node *yaml.Node, key string) *yaml.Node {
	for pair := range slices.Chunk(node.Content, 2) {
		if len(pair) == 2 && pair[0].Value == key {
			return pair[1]
		}
	}
	name, value := new(yaml.Node), new(yaml.Node)
	name.SetString(key)
	node.Kind, node.Content = yaml.MappingNode, append(node.Content, name, value)
	return value
}

// itemOf does the same for the item of a list that has a key with a value.
func itemOf(node *yaml.Node, key, value string) *yaml.Node {
	for _, item := range node.Content {
		if len(item.Content) > 1 && item.Content[0].Value == key && item.Content[1].Value == value {
			return item
		}
	}
	item := new(yaml.Node)
	valueOf(item, key).SetString(value)
	node.Kind, node.Content = yaml.SequenceNode, append(node.Content, item)
	return item
}
