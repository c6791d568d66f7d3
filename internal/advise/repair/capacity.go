package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/internal/model/sibling"
)

// A capacity is a setting that stops what runs if it leaves less room than is in use.
type capacity struct {
	prefixes []string // of its names
	unset    string   // the value in effect without it, or with 0
	reserves bool     // a higher value leaves less room
	fits     string   // the condition for a new value, which is the operand
}

const (
	unlimited = "1E"
	// A kubelet admits all of its pods again when it starts.
	podsFail = " (the restarted kubelet fails those that do not fit)"
)

var capacities = []capacity{
	{prefixes: []string{"maxPods", "--max-pods"}, unset: "110", fits: "the node runs at most %s pods" + podsFail},
	{prefixes: []string{"podsPerCore", "--pods-per-core"}, unset: unlimited, fits: "the node runs at most %s pods per CPU core" + podsFail},
	{
		prefixes: []string{"kubeReserved.", "systemReserved.", "--kube-reserved", "--system-reserved"}, unset: "0", reserves: true,
		fits: "the requests of the node's pods leave room to reserve %s" + podsFail,
	},
	{prefixes: []string{"--quota-backend-bytes"}, unset: "2Gi", fits: "the database is smaller than %s bytes (etcd rejects writes above its quota)"},
	{prefixes: []string{"memory limit"}, unset: unlimited, fits: "the container uses less than %s (it is OOM-killed above its limit)"},
}

func (c capacity) effective(value string) string {
	if value == "0" {
		return c.unset
	}
	return cmp.Or(value, c.unset)
}

func (c capacity) precondition(x sibling.Change) string {
	return fmt.Sprintf(c.fits, c.effective(x.Others))
}

// lowersCapacity reports whether undoing a change may leave less room than there is now.
func lowersCapacity(x sibling.Change) (capacity, bool) {
	i := slices.IndexFunc(capacities, func(c capacity) bool {
		return slices.ContainsFunc(c.prefixes, func(prefix string) bool { return strings.HasPrefix(x.Name, prefix) })
	})
	if i < 0 || x.Pending || strings.HasSuffix(x.Name, "-cgroup") {
		return capacity{}, false
	}
	c := capacities[i]
	present, presentErr := resource.ParseQuantity(c.effective(x.Value))
	restored, restoredErr := resource.ParseQuantity(c.effective(x.Others))
	switch {
	case restoredErr != nil: // a list, as in cpu=1,memory=1Gi
		return c, true
	case presentErr != nil: // a list that is removed, or a value that nothing has started with
		return c, false
	case c.reserves:
		return c, restored.Cmp(present) > 0
	}
	return c, restored.Cmp(present) < 0
}
