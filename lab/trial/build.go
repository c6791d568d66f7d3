package trial

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// A Build is a ktriage binary.
type Build struct {
	// Name is for tables, and ID is a digest of the binary.
	Name, ID string
	Binary   []byte
}

// Rehearsal takes the place of a build in a run without ktriage.
func Rehearsal() Build { return Build{Name: "rehearsal", ID: "rehearsal"} }

// IsRehearsal reports whether there is no ktriage to run.
func (b Build) IsRehearsal() bool { return b.ID == Rehearsal().ID }

// Manual takes the place of a build in the trial of a fault's own manual repair.
func Manual() Build { return Build{Name: "the manual repair", ID: "manual"} }

// IsManual reports whether the fault's own repair runs in the place of ktriage.
func (b Build) IsManual() bool { return b.ID == Manual().ID }

// ReadBuild reads NAME=FILE or FILE.
func ReadBuild(arg string) (Build, error) {
	name, file, named := strings.Cut(arg, "=")
	if !named {
		name = filepath.Base(arg)
		file = arg
	}
	binary, err := os.ReadFile(file)
	if err != nil {
		return Build{}, fmt.Errorf("read the ktriage to grade: %w", err)
	}
	return Build{Name: name, ID: Digest(binary), Binary: binary}, nil
}
