package generate

import (
	"fmt"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Series is a seed on a shape of cluster. Its trials can be compared between builds.
type Series struct {
	Seed   Seed           `json:"seed"`
	Nodes  int            `json:"nodes"`
	Layout kubeadm.Layout `json:"layout,omitempty"`
	// Chronic is set if the cluster has trouble that stays.
	Chronic bool `json:"chronic,omitempty"`
	// ThroughFix is set if ktriage fix makes the changes, and is graded in the place of doctor.
	ThroughFix bool `json:"throughFix,omitempty"`
	// Repairs is set if the first repair that doctor prints is pasted, and graded in the place of the diagnosis.
	Repairs bool `json:"repairs,omitempty"`
	// Scripted names the directory of scripted faults that take the place of the seed's changes.
	Scripted string `json:"scripted,omitempty"`
}

// name is that of the directory with the series' results.
func (s Series) name() string {
	name := fmt.Sprintf("seed-%d-nodes-%d", s.Seed, s.Nodes)
	if s.Scripted != "" {
		name = fmt.Sprintf("%s-nodes-%d", trial.FileName(s.Scripted), s.Nodes)
	}
	if s.Layout != kubeadm.Stacked {
		name += "-" + s.Layout.String()
	}
	if s.Chronic {
		name += "-chronic"
	}
	if s.ThroughFix {
		name += "-fix"
	}
	if s.Repairs {
		name += "-repairs"
	}
	return name
}

// A Trial is one change, with what it broke and what one build said.
type Trial struct {
	Label
	Verdict
	// Transient is set if probes failed at first and none failed twice. Such a trial is neither breaking nor harmless.
	Transient bool            `json:"transient,omitempty"`
	Answers   map[Mode]Answer `json:"answers"`
	// Edit is set in a series that goes through ktriage fix.
	Edit *EditResult `json:"edit,omitempty"`
	// Repairs has a result for each of [repairModes] in a series of repairs, if the change is breaking.
	Repairs map[Mode]Repair `json:"repairs,omitempty"`
	// Seconds includes the recovery.
	Seconds int `json:"seconds"`
}

// Results are the trials of one build in one series.
type Results struct {
	Series
	// Build and Name are those of the binary.
	Build, Name string
	Trials      []Trial
}
