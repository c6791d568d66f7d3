package fileedit

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/edit/splice"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

// documentEdit has what the kinds share that edit one YAML file, which the kubelet or static pods read at their start.
type documentEdit struct{ baseEdit }

// planChanges applies the changes of f to the file that is the edit's target.
func (doc *documentEdit) planChanges(f *edit.File) error {
	n := doc.node
	file := doc.Entry.Target
	if _, err := n.stat(file); err != nil {
		return err
	}
	before, err := n.read(file)
	if err != nil {
		return err
	}
	after, err := content.Apply(f.Kind, before, f.Changes, n.stat)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	old, _ := splice.Decode(before)
	changed, _ := splice.Decode(after)
	doc.setMainFile(file)
	return errors.Join(n.checkSettings("", old, changed), doc.add(file, before, after))
}

// pathSettings name a file or directory that must exist, beside those that host.IsInputFile knows.
var pathSettings = []string{"staticPodPath", "resolvConf", "containerRuntimeEndpoint", "certificate-authority"}

// checkSettings refuses a changed setting that names a missing file.
func (n *Node) checkSettings(key string, old, changed any) (err error) {
	switch v := changed.(type) {
	case map[string]any:
		oldMap, _ := old.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(v)) {
			err = errors.Join(err, n.checkSettings(key, oldMap[key], v[key]))
		}
	case []any:
		oldList, _ := old.([]any)
		for i, item := range v {
			var oldItem any
			if i < len(oldList) {
				oldItem = oldList[i]
			}
			err = errors.Join(err, n.checkSettings(key, oldItem, item))
		}
	case string:
		file := strings.TrimPrefix(v, "unix://")
		mustExist := host.IsInputFile(strings.ToLower(key), file) || slices.Contains(pathSettings, key)
		if old != changed && path.IsAbs(file) && mustExist {
			_, err = n.stat(file)
		}
	}
	return err
}

func (doc *documentEdit) readers(v view) (names []string) {
	if doc.node.isKubeletFile(doc.mainFile) {
		return []string{kubelet}
	}
	for _, name := range v.names() {
		pod := v[name].pod
		if pod != nil && pod.Namespace == "kube-system" && namesFile(pod, cmdline.Parse(pod.Args()), doc.mainFile) {
			names = append(names, name)
		}
	}
	return names
}

// changeOfFlag describes a write as a change of the flag that names the file.
func (doc *documentEdit) changeOfFlag(flag string, d txn.Direction) []setup.Change {
	return []setup.Change{{Setting: "--" + flag, From: digest(doc.effective(!d)), To: digest(doc.effective(d))}}
}

func (doc *documentEdit) activate(ctx context.Context, v view, _ txn.Direction) (err error) {
	for _, name := range doc.readers(v) {
		err = errors.Join(err, doc.node.restart(ctx, name, v[name]))
	}
	return err
}
