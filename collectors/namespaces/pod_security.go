package namespaces

import (
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// PodSecurity maps each namespace that has the label to the Pod Security level that it enforces. It shares its list with [Stuck].
var PodSecurity = &collectors.Fact[map[string]string]{
	ID:      "namespaces.pod-security",
	Doc:     "the Pod Security level that each namespace enforces by its label",
	Targets: Stuck.Targets,
	Ask:     Stuck.Ask,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[map[string]string] {
		levels := map[string]string{}
		return collectors.Folder[map[string]string]{
			Add: func(_ int, o objects.Object) {
				if level := o.GetLabels()[kube.PodSecurityLabel]; level != "" {
					levels[strings.Clone(o.GetName())] = strings.Clone(level)
				}
			},
			Done: func([]collectors.Answered) (map[string]string, error) { return levels, nil },
		}
	},
}
