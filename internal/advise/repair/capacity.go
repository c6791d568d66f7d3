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
	guarded  bool     // ktriage fix measures the use, and refuses a value that leaves too little room
	evicts   bool     // it is an eviction threshold, which can be a percentage and is disabled by 0
}

const (
	unlimited = "1E"
	// A kubelet admits all of its pods again when it starts.
	podsFail        = " (the restarted kubelet fails those that do not fit)"
	reservationFits = "the requests of the node's pods leave room to reserve %s" + podsFail
)

var capacities = []capacity{
	{prefixes: []string{"maxPods", "--max-pods"}, unset: "110", guarded: true, fits: "the node runs at most %s pods" + podsFail},
	{prefixes: []string{"podsPerCore", "--pods-per-core"}, unset: unlimited, guarded: true, fits: "the node runs at most %s pods per CPU core" + podsFail},
	{prefixes: []string{"kubeReserved.pid", "systemReserved.pid", "--kube-reserved", "--system-reserved"}, unset: "0", reserves: true, fits: reservationFits},
	{prefixes: []string{"kubeReserved.", "systemReserved."}, unset: "0", reserves: true, guarded: true, fits: reservationFits},
	// The defaults are DefaultEvictionHard of k8s.io/kubernetes/pkg/kubelet/eviction.
	evictionThreshold("100Mi", "evictionHard.memory.available"),
	evictionThreshold("10%", "evictionHard.nodefs.available"),
	evictionThreshold("15%", "evictionHard.imagefs.available"),
	evictionThreshold("5%", "evictionHard.nodefs.inodesFree", "evictionHard.imagefs.inodesFree"),
	evictionThreshold("0", "evictionHard.", "evictionSoft.", "--eviction-hard", "--eviction-soft"),
	{prefixes: []string{"--quota-backend-bytes"}, unset: "2Gi", guarded: true, fits: "the database is smaller than %s bytes (etcd rejects writes above its quota)"},
	{prefixes: []string{"memory limit"}, unset: unlimited, fits: "the container uses less than %s (it is OOM-killed above its limit)"},
}

func evictionThreshold(unset string, prefixes ...string) capacity {
	return capacity{prefixes: prefixes, unset: unset, evicts: true, fits: "the node has more left than the threshold %s (the kubelet evicts pods below it)"}
}

// mayRaiseThreshold reports whether a restored eviction threshold may be above the present one. An absent one counts as none,
// since it has no default while another signal is set.
func mayRaiseThreshold(present, restored string) bool {
	isDisabled := func(threshold string) bool { return slices.Contains([]string{"", "0", "0%", "100%"}, threshold) }
	if isDisabled(restored) || isDisabled(present) {
		return !isDisabled(restored)
	}
	from, fromErr := resource.ParseQuantity(strings.TrimSuffix(present, "%"))
	to, toErr := resource.ParseQuantity(strings.TrimSuffix(restored, "%"))
	sameUnit := fromErr == nil && toErr == nil && strings.HasSuffix(present, "%") == strings.HasSuffix(restored, "%")
	return !sameUnit || to.Cmp(from) > 0
}

func (c capacity) effective(value string) string {
	if value == "0" && !c.evicts {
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
	if i < 0 || x.Pending || strings.HasSuffix(x.Name, "-cgroup") || strings.HasSuffix(x.Name, "-grace-period") {
		return capacity{}, false
	}
	c := capacities[i]
	if c.evicts {
		return c, mayRaiseThreshold(x.Value, c.effective(x.Others))
	}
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
