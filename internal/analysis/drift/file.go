package drift

import (
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// OfFile returns the drift of a file that differs from a good version.
func OfFile(f filecopy.Change) Drift {
	program := condition.Program(f.Role)
	serves, _ := setup.Serves(program, f.Flag)
	if f.Role == host.Runtime {
		serves = []condition.Kind{condition.StartPodsFails}
	}
	return Drift{
		Kind: WholeFile,
		Address: Address{
			Programs: []condition.Program{program},
			Nodes:    []string{f.Node},
			File:     f.Path,
			Setting:  f.Path,
		},
		Good:      valueOf(f.Good.Digest, false),
		Present:   valueOf(f.Digest, f.Missing),
		Source:    f.Good.Source,
		Edit:      setup.Touched,
		Changed:   true,
		At:        f.Modified,
		IsPending: f.IsPending,
		Version:   &f,
		suspect: setup.Suspect{
			Setting: f.Path,
			File:    f.Path,
			At:      f.Modified,
			Healthy: f.Good.Healthy,
			Edit:    setup.Touched,
			Serves:  serves,
			Words:   [][]string{{f.Path}},
		},
	}
}
