package fileedit

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/unusedpath"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// checkUnusedPath refuses to let a program write to a path of the node that holds something else.
func (e *Edit) checkUnusedPath(change setup.Change, d txn.Direction) error {
	var err error
	if e.Kind == edit.Manifest {
		err = unusedpath.CheckFile(e.comparedPod(d), change.Setting, e.node.resolve)
	} else {
		err = unusedpath.CheckLogDirectory(change.To, e.node.kubeletConfig, e.node.resolve)
	}
	if err != nil {
		return usererr.Hint(err, "choose a path that is not in use")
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
