package remediate

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/command"
)

// The outcome of a Snapshot.
const (
	OutFile           = "file"       // its path; after "member:" if it is on that member's node
	OutVerified       = "verified"   // Yes if the member's hash matches; else "no: " and what was checked
	OutRemoval        = "removal"    // the command that deletes a file which is kept on a node
	OutFileSHA256     = "fileSHA256" // of the whole file, as sha256sum prints it
	OutDatabaseSHA256 = "sha256"     // of the database alone: the 32 bytes that the member appends
)

// SnapshotCheck tells how to check the file of a snapshot that a record reports as
// saved, ending with a shell command. It is empty for other records.
func (r Record) SnapshotCheck() string {
	if r.Kind != Snapshot || r.Event != Acted || r.Target == nil {
		return ""
	}
	where := ""
	file, onNode := strings.CutPrefix(r.Outcome[OutFile], r.Target.Name+":")
	if onNode {
		where = " on the node of " + r.Target.Name
	}
	switch sum := r.Outcome[OutFileSHA256]; {
	case !command.Usable(file):
		return ""
	case sum != "":
		return fmt.Sprintf("to check the file later%s: printf '%%s\\n' %s | sha256sum -c", where, command.Quote(sum+"  "+file))
	}
	purpose := "the snapshot is not verified; to verify it"
	if r.Outcome[OutVerified] == Yes {
		purpose = "to check the file later and print its hash"
	}
	return purpose + fmt.Sprintf(`%s: test "$(head -c -32 %[2]s | sha256sum | cut -c-64)" = `+
		`"$(tail -c 32 %[2]s | od -An -v -tx1 | tr -d ' \n')" && sha256sum %[2]s`, where, command.Quote(file))
}
