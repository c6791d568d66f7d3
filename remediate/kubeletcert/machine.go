package kubeletcert

import (
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
)

// A Machine has the identifiers that a kubelet reports in its Node's status. Either may be unknown.
type Machine struct{ SystemUUID, MachineID string }

// ReadMachine reads the machine whose root directory is mounted at root, from the same files as cAdvisor.
func ReadMachine(root string) Machine {
	read := func(file string) string {
		text, _ := os.ReadFile(filepath.Join(root, file)) // some hardware has no UUID
		return strings.TrimSpace(string(text))
	}
	return Machine{SystemUUID: read("/sys/class/dmi/id/product_uuid"), MachineID: read("/etc/machine-id")}
}

// Is reports whether two descriptions share an identifier, and differ in none. One match does not outweigh a difference,
// because clones may share a machine ID, and a reinstalled machine keeps its UUID.
func (m Machine) Is(other Machine) (matches bool) {
	for _, ids := range [][2]string{{m.SystemUUID, other.SystemUUID}, {m.MachineID, other.MachineID}} {
		if ids[0] == "" || ids[1] == "" {
			continue
		}
		if !strings.EqualFold(ids[0], ids[1]) {
			return false
		}
		matches = true
	}
	return matches
}

func (m Machine) encode() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "MACHINE", Headers: map[string]string{"System-UUID": m.SystemUUID, "Machine-ID": m.MachineID}})
}

// decodeMachine returns an unknown machine if there is no block.
func decodeMachine(text []byte) Machine {
	block, _ := pem.Decode(text)
	if block == nil {
		return Machine{}
	}
	return Machine{SystemUUID: block.Headers["System-UUID"], MachineID: block.Headers["Machine-ID"]}
}
