package fileedit

import (
	"fmt"

	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// withPathHint adds the hint to an error of package unusedpath. err may be nil.
func withPathHint(err error) error {
	if err == nil {
		return nil
	}
	return usererr.Hint(err, "choose a path that is not in use")
}

// checkSameStaticPods refuses a staticPodPath that would stop or change a running static pod. That would bypass the
// pod's own guards.
func (e *Edit) checkSameStaticPods(dir string) error {
	var files []manifest
	if dir != "" {
		files, _ = e.node.readManifests(dir) // the kubelet starts none that cannot be read
	}
	for _, name := range e.before.names() {
		if !e.before[name].running {
			continue
		}
		var next *content.Pod
		for _, m := range files {
			switch {
			case m.pod == nil:
			case !e.before[m.pod.Name].seen:
				return usererr.Hint(fmt.Errorf("%s defines another pod, for which others could be evicted", m.path),
					"move that file away first")
			case m.pod.Name == name:
				next = m.pod
			}
		}
		if !same(next, e.before[name].pod) {
			return usererr.Hint(fmt.Errorf("the new directory does not have the manifest that %s runs with", name),
				"copy the manifests from "+e.node.manifests+" first")
		}
	}
	return nil
}
