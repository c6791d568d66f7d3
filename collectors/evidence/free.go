package evidence

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// memoryLow is the available share below which host-memory warns too (node_exporter's mixin, NodeMemoryHighUtilization).
const memoryLow = 0.10

// A memoryReport is what is known about the output of free, or /proc/meminfo, that is being read.
type memoryReport struct {
	columns []string
	total   float64 // MemTotal
}

// readMemory reads a line of free or of /proc/meminfo. Only available memory counts:
// the kernel keeps little free, and gives up its caches when it needs to.
func (h *hostReader) readMemory(l *logline.Line, text string) bool {
	if len(text) > 200 || !strings.HasPrefix(text, "Mem") && !strings.HasPrefix(text, "total ") {
		return false
	}
	fields := strings.Fields(text)
	switch {
	case len(fields) < 3:
		return false
	case fields[0] == "total" && fields[1] == "used":
		h.memory.columns = strings.Fields(strings.Clone(text))
	case fields[0] == "MemTotal:":
		h.memory.total = parseSize(fields[1], 1)
	case fields[0] == "MemAvailable:":
		h.addMemory(l, text, h.memory.total, parseSize(fields[1], 1))
	case fields[0] == "Mem:" && len(fields) == len(h.memory.columns)+1:
		size := func(column string) float64 {
			if i := slices.Index(h.memory.columns, column); i >= 0 {
				return parseSize(fields[i+1], 1)
			}
			return -1
		}
		available := size("available")
		if free, buffers, cached := size("free"), size("buffers"), size("cached"); available < 0 && min(free, buffers, cached) >= 0 {
			available = free + buffers + cached // before procps 3.3.10
		}
		h.addMemory(l, text, size("total"), available)
	default:
		return false
	}
	return true
}

func (h *hostReader) addMemory(l *logline.Line, text string, total, available float64) {
	// free -g rounds down, so that nothing seems left of a small machine.
	if total <= 0 || available < 0 || available/total < memoryLow && (available+1)/total > memoryLow {
		return
	}
	if s := h.add(l, interpret.Free, "memory", text); available/total < memoryLow {
		s.entry, s.entities = interpret.MemoryLow, map[string]string{"available": fmt.Sprintf("%.1f%%", 100*available/total)}
	}
}
