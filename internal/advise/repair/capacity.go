package repair

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A capacity is a setting that stops what runs if it leaves less room than is in use.
type capacity struct {
	kind    setup.Capacity
	unset   string // the value in effect without it, or with 0
	guarded bool   // ktriage fix measures the use, and refuses a value that leaves too little room
}

// A kubelet admits all of its pods again when it starts.
const podsFail = " (the restarted kubelet fails the pods that do not fit)"

// fits has the condition for a new value, which is the operand.
var fits = map[setup.Capacity]string{
	setup.PodCount:          "the node runs at most %s pods" + podsFail,
	setup.PodsPerCore:       "the node runs at most %s pods per CPU core" + podsFail,
	setup.Reservation:       "the requests of the node's pods leave room to reserve %s" + podsFail,
	setup.EvictionThreshold: "the node has more than %s free (the kubelet evicts pods below that threshold)",
	setup.DatabaseQuota:     "the database is smaller than %s bytes (etcd rejects writes above its quota)",
	setup.ContainerMemory:   "the container uses less than %s (it is OOM-killed above its limit)",
}

func (c capacity) effective(value string) string {
	if value == "0" && c.kind != setup.EvictionThreshold {
		return c.unset
	}
	return cmp.Or(value, c.unset)
}

func (c capacity) precondition(x drift.Drift) string {
	return fmt.Sprintf(fits[c.kind], c.effective(x.Good.Text))
}

// lowersCapacity reports whether undoing a change may leave less room than there is now.
func lowersCapacity(x drift.Drift) (capacity, bool) {
	setting := x.Setting
	if setting == "memory limit" {
		setting = setup.MemoryLimit
	}
	row, _ := setup.Lookup(x.Program(), setting)
	c := capacity{row.Hazard.Capacity, row.Unset, row.Hazard.Guard == setup.FitsUse}
	if c.kind == setup.NoCapacity || x.IsPending {
		return capacity{}, false
	}
	if c.kind == setup.EvictionThreshold {
		// An absent threshold counts as none, since it has no default while another signal is set.
		return c, setup.MayRaiseThreshold(setup.Change{From: x.Present.Text, To: c.effective(x.Good.Text)})
	}
	present, presentErr := resource.ParseQuantity(c.effective(x.Present.Text))
	restored, restoredErr := resource.ParseQuantity(c.effective(x.Good.Text))
	switch {
	case restoredErr != nil: // a list, as in cpu=1,memory=1Gi
		return c, true
	case presentErr != nil: // a list that is removed, or a value that nothing has started with
		return c, false
	case c.kind == setup.Reservation:
		return c, restored.Cmp(present) > 0
	}
	return c, restored.Cmp(present) < 0
}
