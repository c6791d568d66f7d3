package evidence

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// runningRow matches the row of crictl ps for a control-plane container that is two minutes old or more.
var runningRow = lazyregexp.New(`\s(\d+|About an) (minutes|hours?|days|weeks|months) ago\s+Running\s+(etcd|kube-(?:apiserver|scheduler|controller-manager))\s+(\d+)\s`)

var ageUnits = map[string]time.Duration{
	"minutes": time.Minute, "hour": time.Hour, "hours": time.Hour, "days": 24 * time.Hour, "weeks": 7 * 24 * time.Hour, "months": 30 * 24 * time.Hour,
}

// noteRunning records the age of the control-plane container that a table row lists, unless it may be between two crashes.
func (e *Evidence) noteRunning(row string) {
	m := runningRow().FindStringSubmatch(row)
	if m == nil || len(m[1]) > len("About an") {
		return
	}
	n, _ := strconv.Atoi(m[1])
	attempt, _ := strconv.Atoi(m[4])
	if age := time.Duration(min(max(1, n), 1000)) * ageUnits[m[2]]; attempt < restless || age >= logs.EpisodeGap {
		if e.running == nil {
			e.running = map[string]time.Duration{}
		}
		e.running[strings.Clone(m[3])] = age
	}
}

// uptimes returns for how long each program has run, if the cluster has one node. With more, another instance may be down.
func (e *Evidence) uptimes() map[string]time.Duration {
	// A kubelet reports an unchanged status every five minutes.
	const reported = 6 * time.Minute
	nodes := e.nodes()
	if len(nodes) != 1 || !e.hasAllNodes() {
		return nil
	}
	out := map[string]time.Duration{}
	maps.Copy(out, e.running)
	for _, c := range nodes[0].Status.Conditions {
		ready := c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue && !c.LastTransitionTime.IsZero()
		// Only the controller manager marks the node of a stopped kubelet as not Ready.
		if ready && e.At.Sub(c.LastHeartbeatTime.Time) <= reported && e.running[string(interpret.Controllers)] > 0 {
			out[string(interpret.Kubelet)] = e.At.Sub(c.LastTransitionTime.Time)
		}
	}
	return out
}

// hasAllNodes reports whether the nodes come from output that shows every node, such as a list. A single object may be one of many.
func (e *Evidence) hasAllNodes() bool {
	isOfAll := func(o *object) bool { return o.listed || o.tabulated }
	return e.allDescribed || slices.ContainsFunc(e.held("v1", "Node"), isOfAll)
}

// describesAllNodes reports whether a description is of kubectl describe nodes with no name or selector. minikube logs has such a section.
func (in *input) describesAllNodes() bool {
	if c := in.doc.Command; kindName(c.Resource) == nodeKind {
		return !c.Filtered
	}
	return in.file.section == "describe nodes"
}
