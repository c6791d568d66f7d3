package host

import (
	"strconv"
	"strings"
)

// Limits are those of one cgroup, with the counters that show whether they are reached.
type Limits struct {
	Memory *MemoryLimit `json:"memory,omitempty"`
	IO     *IOLimit     `json:"io,omitempty"`
}

// A MemoryLimit is the lower of a cgroup's memory.high and memory.max.
type MemoryLimit struct {
	File        string `json:"file"` // of the cgroup
	Limit       uint64 `json:"limit"`
	Used        uint64 `json:"used"`
	Hits        uint64 `json:"hits"` // times that the usage was about to exceed it
	MajorFaults uint64 `json:"majorFaults"`
}

// An IOLimit limits a cgroup's writes to one device. A limit that is not set is 0.
type IOLimit struct {
	Device         string `json:"device"` // major:minor
	WriteIOPS      uint64 `json:"writeIOPS,omitempty"`
	WriteBandwidth uint64 `json:"writeBandwidth,omitempty"` // bytes a second
	Writes         uint64 `json:"writes"`
	Written        uint64 `json:"written"`
}

// DeviceValues reads a file of the io controller ("8:0 wbps=max wiops=20") or of blkio ("8:0 Write 20", "8:0 20").
// It returns the number after a key, or after the device if the key is empty, by device.
func DeviceValues(text, key string) map[string]uint64 {
	values := map[string]uint64{}
	for line := range strings.Lines(text) {
		f := strings.Fields(strings.ReplaceAll(line, "=", " "))
		for i := 0; i+1 < len(f); i++ {
			if n, err := strconv.ParseUint(f[i+1], 10, 64); err == nil && (f[i] == key || (key == "" && i == 0)) {
				values[f[0]] = n
			}
		}
	}
	return values
}
