package pending

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/pods"
)

// A Victim is a workload whose pods wait for one reason.
type Victim struct {
	Workload
	Turn Turn `json:"turn"`
	// Obstacle is a digest of the reason. It is the same in a later run if the reason is.
	// It is empty for pods that are on their way, such as one whose image is being pulled.
	Obstacle string `json:"obstacle,omitempty"`
}

// Victims are the workloads of a table.
type Victims struct {
	List []Victim `json:"list,omitempty"`
	// IsComplete says that a workload that is not in the list has no waiting pod.
	IsComplete bool `json:"complete,omitempty"`
}

// maxVictims keeps the report of a large cluster small.
const maxVictims = 200

// The data without which a table lacks whole workloads.
const (
	pendingPods      = "pending pods"
	lackingWorkloads = "workloads that lack pods"
	refusalEvents    = "events of pods that were refused"
)

// Victims lists the workloads of all groups, in the order of the groups.
func (t Table) Victims() Victims {
	isNeeded := func(u Unseen) bool {
		return u.What == pendingPods || u.What == lackingWorkloads || u.What == refusalEvents
	}
	all := Victims{IsComplete: t.grouper != nil && t.NotListed == 0 && !slices.ContainsFunc(t.Unseen, isNeeded)}
	byName := func(a, b Workload) int { return strings.Compare(a.String(), b.String()) }
	for _, g := range t.Groups {
		if g.Turn == Deletion {
			continue
		}
		for _, w := range slices.SortedFunc(maps.Keys(g.owners), byName) {
			w.Pods = g.owners[w]
			all.List = append(all.List, Victim{Workload: w, Turn: g.Turn, Obstacle: g.obstacle()})
		}
	}
	if len(all.List) > maxVictims {
		return Victims{List: all.List[:maxVictims]}
	}
	return all
}

func (g Group) obstacle() string {
	reason := g.key
	switch g.Turn {
	case NotCreated: // its key also tells old refusals from new ones
		reason = string(g.By) + " " + g.Refuser
	case Scheduler, Preemption, Volume, NotStarted, Starting:
		if g.Blocker == nil && !g.Failing() {
			return ""
		}
	}
	return fmt.Sprintf("%.4x", sha256.Sum256([]byte(reason)))
}

// ReadsVictims reports whether a check that needs some facts reads waiting pods, or the workloads that lack pods.
func ReadsVictims(needs []collectors.Any) bool {
	ofVictims := []collectors.Any{pods.Waiting, controllers.Lacking, controllers.RefusedPods}
	return slices.ContainsFunc(needs, func(f collectors.Any) bool { return slices.Contains(ofVictims, f) })
}
