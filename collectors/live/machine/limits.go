package machine

import (
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
)

// limits reads the memory and I/O limits of the components' cgroups, and of those above them.
func (s *Source) limits() map[string]host.Limits {
	n, out, seen := s.node(), map[string]host.Limits{}, map[string]bool{}
	for _, r := range n.Parts() {
		for _, p := range n.Of(r) {
			for g := p.Cgroup; g != "" && g != "/" && g != "." && !seen[g]; g = path.Dir(g) {
				seen[g] = true
				c := cgroupFiles{filepath.Join(s.config.Sys, "fs/cgroup"), g}
				if l := (host.Limits{Memory: c.memoryLimit(), IO: c.ioLimit()}); l != (host.Limits{}) {
					out[g] = l
				}
			}
		}
	}
	return out
}

// cgroupFiles reads the files of one cgroup. The controller is empty for cgroup v2.
type cgroupFiles struct{ root, group string }

func (c cgroupFiles) read(controller, file string) []byte {
	b, _ := readSome(filepath.Join(c.root, controller, c.group, file), procFile) // a controller may be off, or of the other version
	return b
}

func (c cgroupFiles) number(controller, file, key string) uint64 {
	return uint64(field(c.read(controller, file), key))
}

func (c cgroupFiles) memoryLimit() *host.MemoryLimit {
	const unlimited = 1 << 62 // cgroup v1 has a number near 2^63
	if limit := c.number("memory", "memory.limit_in_bytes", ""); limit > 0 && limit < unlimited {
		return &host.MemoryLimit{
			File: "memory.limit_in_bytes", Limit: limit, Used: c.number("memory", "memory.usage_in_bytes", ""),
			Hits: c.number("memory", "memory.failcnt", ""), MajorFaults: c.number("memory", "memory.stat", "total_pgmajfault "),
		}
	}
	l := host.MemoryLimit{File: "memory.max", Limit: c.number("", "memory.max", "")}
	if high := c.number("", "memory.high", ""); high > 0 && (l.Limit == 0 || high < l.Limit) {
		l.File, l.Limit = "memory.high", high
	}
	if l.Limit == 0 {
		return nil
	}
	l.Used, l.MajorFaults = c.number("", "memory.current", ""), c.number("", "memory.stat", "pgmajfault ")
	l.Hits = c.number("", "memory.events", "high ") + c.number("", "memory.events", "max ")
	return &l
}

// ioLimit returns the limit on the device that the cgroup writes to most.
func (c cgroupFiles) ioLimit() (busiest *host.IOLimit) {
	values := func(v2File, v2Key, v1File, v1Key string) map[string]uint64 {
		if b := c.read("", v2File); len(b) > 0 {
			return host.DeviceValues(string(b), v2Key)
		}
		return host.DeviceValues(string(c.read("blkio", "blkio.throttle."+v1File)), v1Key)
	}
	iops, bandwidth := values("io.max", "wiops", "write_iops_device", ""), values("io.max", "wbps", "write_bps_device", "")
	if len(iops)+len(bandwidth) == 0 {
		return nil
	}
	writes, written := values("io.stat", "wios", "io_serviced_recursive", "Write"), values("io.stat", "wbytes", "io_service_bytes_recursive", "Write")
	for _, device := range slices.Sorted(maps.Keys(writes)) {
		if iops[device]+bandwidth[device] > 0 && (busiest == nil || writes[device] > busiest.Writes) {
			busiest = &host.IOLimit{Device: device, WriteIOPS: iops[device], WriteBandwidth: bandwidth[device], Writes: writes[device], Written: written[device]}
		}
	}
	return busiest
}
