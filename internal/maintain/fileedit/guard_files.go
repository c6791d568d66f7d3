package fileedit

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// podLogDirectory matches NAMESPACE_NAME_UID. The UID of a static pod is a hash.
var podLogDirectory = lazyregexp.New(`^[^_]+_[^_]+_[0-9a-f-]{32,36}$`)

// checkUnusedPath refuses to let a program write to a path of the node that holds something else.
func (e *Edit) checkUnusedPath(change setup.Change, d txn.Direction) error {
	const hint = "choose a path that is not in use"
	if e.Kind != edit.Manifest {
		if change.To == "" {
			return nil
		}
		if !path.IsAbs(change.To) {
			change.To = path.Join(path.Dir(e.node.kubeletConfig), change.To)
		}
		entries, _ := os.ReadDir(e.node.resolve(change.To)) // the kubelet creates a missing one
		for _, entry := range entries {
			if !podLogDirectory().MatchString(entry.Name()) && entry.Name() != "lost+found" {
				return usererr.Hint(fmt.Errorf("%s holds %s", change.To, entry.Name()), hint)
			}
		}
		return nil
	}
	pod := e.comparedPod(d)
	for value := range strings.SplitSeq(setting(pod, strings.TrimPrefix(change.Setting, "--")), ",") {
		if value = strings.TrimPrefix(value, "file://"); !path.IsAbs(value) {
			value = path.Join("/", pod.Container().WorkingDir, value)
		}
		file := pod.OnNode(value)
		appendsToLog := strings.Contains(change.Setting, "log") && (path.Ext(file) == ".log" || strings.HasPrefix(file, "/var/log/"))
		info, err := os.Stat(e.node.resolve(file))
		if hasContent := err == nil && info.Mode().IsRegular() && info.Size() > 0; hasContent && !appendsToLog {
			return usererr.Hint(fmt.Errorf("%s exists already", file), hint)
		}
	}
	return nil
}

// checkSameStaticPods refuses a staticPodPath that would stop or change a running static pod, which would bypass its own guards.
func (e *Edit) checkSameStaticPods(d txn.Direction) error {
	var files []manifest
	if dir := e.kubeletValue(d, "staticPodPath"); dir != "" {
		files, _ = e.node.readManifests(dir) // the kubelet starts none that cannot be read
	}
	for _, name := range e.before.names() {
		running := e.before[name]
		if !running.running {
			continue
		}
		if i := slices.IndexFunc(files, func(m manifest) bool { return m.pod != nil && !e.before[m.pod.Name].seen }); i >= 0 {
			return usererr.Hint(fmt.Errorf("%s defines another pod, for which others could be evicted", files[i].path), "move that file away first")
		}
		own := slices.DeleteFunc(slices.Clone(files), func(m manifest) bool { return m.pod == nil || m.pod.Name != name })
		if len(own) == 0 || !same(own[len(own)-1].pod, running.pod) {
			return usererr.Hint(fmt.Errorf("the new directory does not have the manifest that %s runs with", name), "copy the manifests from "+e.node.manifests+" first")
		}
	}
	return nil
}
