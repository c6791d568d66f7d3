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

// A Likeness says whether two descriptions are of one machine.
type Likeness int

// The results of [Machine.Compare].
const (
	MayBeSame Likeness = iota
	Same
	Different
)

// Compare decides only if the identifiers agree on the answer. A virtual machine may get another UUID when it is started,
// and its clones may share a machine ID.
func (m Machine) Compare(other Machine) Likeness {
	var matches, differs bool
	for _, ids := range [][2]string{{m.SystemUUID, other.SystemUUID}, {m.MachineID, other.MachineID}} {
		if ids[0] != "" && ids[1] != "" {
			isEqual := strings.EqualFold(ids[0], ids[1])
			matches, differs = matches || isEqual, differs || !isEqual
		}
	}
	switch {
	case matches == differs:
		return MayBeSame
	case matches:
		return Same
	}
	return Different
}

func (m Machine) encode() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "MACHINE", Headers: map[string]string{"System-UUID": m.SystemUUID, "Machine-ID": m.MachineID}})
}

// decodeMachine returns an unknown machine if there is no block, as from an older ktriage on the node.
func decodeMachine(text []byte) Machine {
	block, _ := pem.Decode(text)
	if block == nil {
		return Machine{}
	}
	return Machine{SystemUUID: block.Headers["System-UUID"], MachineID: block.Headers["Machine-ID"]}
}
