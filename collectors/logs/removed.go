package logs

import (
	"strings"

	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// podRemoved is what the kubelet logs, at any verbosity, for a pod that it neither runs nor has to run any more.
// Source: kubernetes, pkg/kubelet/kubelet_volumes.go.
const podRemoved = "Cleaned up orphaned pod volumes dir"

// podUID returns the value of a kubelet's field podUID, or "".
func podUID(text string) string {
	_, value, _ := strings.Cut(text, " podUID=")
	value, _, _ = strings.Cut(value, " ")
	return strings.Trim(value, `"`)
}

// notePod records which pod a hit is about, before the line is counted. A hit about several pods is about none.
func (h *tracked) notePod(l *logline.Line) {
	switch {
	case h.Count == 0:
		h.podUID = strings.Clone(podUID(l.Text))
	case h.podUID != "" && h.podUID != podUID(l.Text):
		h.podUID = ""
	}
}

// endRemovedPod ends the errors of a pod if the line shows that the kubelet has removed it.
func (r *Reader) endRemovedPod(l *logline.Line) {
	if len(r.hits) == 0 || l.Level != logline.Info || !strings.Contains(l.Text, podRemoved) {
		return
	}
	uid := podUID(l.Text)
	for _, h := range r.hits {
		if uid != "" && h.podUID == uid && h.endsWithPod() {
			h.Repair = "the kubelet has since removed the pod"
		}
	}
}

// endsWithPod is false for a fault of the node, which the next pod meets too, and for a part of the control plane, which is still needed.
func (h *tracked) endsWithPod() bool {
	harm := trait.HarmOf(conditionOf(h.Entry))
	isOfPod := harm == trait.Container || harm == trait.Workloads
	isOfNode := trait.HarmOf(conditionOf(h.Error)) == trait.Nodes || trait.Has(conditionOf(h.Error), trait.BlocksNode)
	return isOfPod && !isOfNode && !interpret.EmitterNamed(h.Entities["container"]).Daemon()
}
