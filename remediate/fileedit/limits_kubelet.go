package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/shirou/gopsutil/v3/cpu"
	"github.com/shirou/gopsutil/v3/disk"
	"github.com/shirou/gopsutil/v3/mem"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	evictionHard = "evictionHard"
	evictionSoft = "evictionSoft"
)

// An evictionSignal is a key of evictionHard and evictionSoft.
type evictionSignal string

const (
	memoryAvailable  evictionSignal = "memory.available"
	nodefsAvailable  evictionSignal = "nodefs.available"
	nodefsInodes     evictionSignal = "nodefs.inodesFree"
	imagefsAvailable evictionSignal = "imagefs.available"
	imagefsInodes    evictionSignal = "imagefs.inodesFree"
)

var measuredSignals = []evictionSignal{imagefsAvailable, imagefsInodes, memoryAvailable, nodefsAvailable, nodefsInodes}

func (c *hazardCheck) podCountLimits() []limitCheck {
	cores, _ := cpu.Counts(true) // it falls back on the Go runtime's count
	capacity := func(d txn.Direction) (pods float64, field string) {
		pods = cmp.Or(quantity(c.kubelet.value(d, "maxPods")), quantity(setup.Unset(condition.Kubelet, "maxPods")))
		if byCores := quantity(c.kubelet.value(d, "podsPerCore")) * float64(cores); byCores > 0 && byCores < pods {
			return byCores, "podsPerCore"
		}
		return pods, "maxPods"
	}
	from, _ := capacity(!c.direction)
	to, field := capacity(c.direction)
	if to >= from {
		return nil
	}
	return []limitCheck{{field, func(ctx context.Context) (string, error) {
		running, err := c.node.sandboxes(ctx)
		if err == nil && len(running) == 0 { // as after a reboot; the kubelet will admit the node's pods again
			err = errors.New("no pod runs on the node now")
		}
		if err != nil || float64(len(running)) <= to {
			return "", err
		}
		return fmt.Sprintf("the node would take %.0f pods and runs %d, "+
			"so the restarted kubelet would terminate the others", to, len(running)), nil
	}}}
}

// threshold returns the eviction threshold in effect. The defaults hold only while the file has no evictionHard at all.
func (k kubeletSetup) threshold(d txn.Direction, field string, signal evictionSignal) string {
	name := field + "." + string(signal)
	file := k.settings(d)
	if o, found := k.node.kubeletOverride(k.args(d), name); found {
		return o.value
	}
	if field == evictionHard && (!file.Has(field) || file["mergeDefaultEvictionSettings"] == "true") {
		return cmp.Or(file[name], setup.Unset(condition.Kubelet, name))
	}
	return file[name]
}

// amount converts a threshold to the unit of its signal. The kubelet takes 100% for none.
func amount(threshold string, total float64) float64 {
	if percent, isRelative := strings.CutSuffix(threshold, "%"); isRelative {
		return math.Mod(quantity(percent), 100) / 100 * total
	}
	return quantity(threshold)
}

func (k kubeletSetup) evictionWarnings(d txn.Direction) []string {
	var lost []string
	for _, signal := range measuredSignals {
		if k.threshold(!d, evictionHard, signal) != "" && k.threshold(d, evictionHard, signal) == "" {
			lost = append(lost, string(signal))
		}
	}
	if len(lost) == 0 {
		return nil
	}
	return []string{"WARNING: the kubelet will have no hard eviction threshold for " + strings.Join(lost, ", ") +
		": once evictionHard is set, the signals that it leaves out get no default"}
}

func (c *hazardCheck) evictionLimits() (checks []limitCheck) {
	for _, field := range []string{evictionHard, evictionSoft} {
		for _, signal := range measuredSignals {
			from := c.kubelet.threshold(!c.direction, field, signal)
			to := c.kubelet.threshold(c.direction, field, signal)
			if to == from || to == "" {
				continue
			}
			checks = append(checks, limitCheck{field + "." + string(signal), func(ctx context.Context) (string, error) {
				free, total, err := c.node.measure(ctx, signal)
				if err != nil || amount(to, total) <= max(free, amount(from, total)) {
					return "", err
				}
				left := mebibytes(free)
				if signal == nodefsInodes || signal == imagefsInodes {
					left = fmt.Sprintf("%.0f inodes", free)
				}
				return fmt.Sprintf("the threshold would be %s and the node has %s (%.0f%%) left, "+
					"so the kubelet would evict pods", to, left, 100*free/total), nil
			}})
		}
	}
	return checks
}

// measure returns the present value of an eviction signal, and its capacity.
func (n *Node) measure(ctx context.Context, signal evictionSignal) (free, total float64, err error) {
	dir := n.kubeletRoot()
	switch signal {
	case memoryAvailable:
		memory, err := mem.VirtualMemoryWithContext(ctx)
		if err != nil {
			return 0, 0, err
		}
		// Unlike the kernel, the kubelet counts active page cache as used.
		return float64(memory.Available - min(memory.Available, n.activePageCache())), float64(memory.Total), nil
	case imagefsAvailable, imagefsInodes:
		err := n.runtime(func(conn cri.Conn) (err error) {
			dir, _, err = conn.ImageUsage(ctx)
			return err
		})
		if err != nil {
			return 0, 0, err
		}
	}
	usage, err := disk.UsageWithContext(ctx, n.resolve(dir))
	switch {
	case err != nil:
		return 0, 0, fmt.Errorf("%s: %w", dir, err)
	case signal == nodefsInodes || signal == imagefsInodes:
		return float64(usage.InodesFree), float64(usage.InodesTotal), nil
	}
	return float64(usage.Free), float64(usage.Total), nil
}

// activePageCache returns bytes, or 0 if the kernel does not tell.
func (n *Node) activePageCache() uint64 {
	meminfo, _ := n.read("/proc/meminfo")
	_, rest, _ := strings.Cut(string(meminfo), "Active(file):")
	var kibibytes uint64
	_, _ = fmt.Sscan(rest, &kibibytes)
	return kibibytes << 10
}

func (n *Node) kubeletRoot() string {
	return n.kubeletFlag("root-dir", "/var/lib/kubelet")
}
