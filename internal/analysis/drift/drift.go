// Package drift has the one type for something that differs from a good state: a setting, a file, an API object or a
// credential. The judge lists the drifts of a result once, apart from those of API objects.
// Package link ties them to problems, and package advise takes them back.
package drift

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Kind says how a drift was found, and so which of its details are set.
type Kind int

// The kinds.
const (
	// Setting is a setting on a node or of an API object that a finding reports.
	Setting Kind = iota
	// WholeFile is a configuration file that has a good version.
	WholeFile
	// Credential is a certificate, a kubeconfig or a key on a node.
	Credential
	// TracedObject is an API object that a problem was traced to.
	TracedObject
	// ObjectDifference is a field of an API object, or its existence, that a finding has a revert for.
	ObjectDifference
)

// An Address says where a drift is. The fields that do not apply are empty.
type Address struct {
	// Programs are those that use it.
	Programs []condition.Program
	Nodes    []string
	// Object is an API object, as "Deployment kube-system/coredns".
	Object string
	// File is a file on the nodes, or the key of a ConfigMap.
	File string
	// Setting is a flag or a field. For a whole file or object, it is the name of that.
	Setting string
}

// A Drift is something that differs from a good state.
type Drift struct {
	Kind Kind
	Address
	Good, Present Value
	// Source is where Good comes from.
	Source baseline.Source
	Edit   setup.Edit
	// Changed is false if it only differs from a default, and has done so since the cluster was set up.
	Changed bool
	// At is when it was changed. It is zero if that is unknown, as for a deletion.
	At time.Time
	// IsPending says that its program has not loaded it yet.
	IsPending bool

	// Finding reports a Setting or an ObjectDifference.
	Finding *checks.Finding
	// NodeSetting describes a Setting that was found by comparing the programs on the nodes.
	NodeSetting
	// Version describes a WholeFile.
	Version *filecopy.Change
	// Fault describes a Credential.
	Fault *CredentialFault
	// Origin describes a TracedObject.
	Origin *origin.Origin
	// Remedy takes an ObjectDifference back, and Target is its edit.
	Remedy *checks.Remedy
	Target *edit.Object
	// Difference describes an ObjectDifference. It is nil if that is a fault in itself.
	Difference *Difference

	suspect setup.Suspect
}

// Suspect returns what the table of settings knows about a Setting or a WholeFile, such as the functions
// that it serves.
func (d Drift) Suspect() setup.Suspect { return d.suspect }

// IsOn reports whether the drift is on a node.
func (d Drift) IsOn(node string) bool { return slices.Contains(d.Nodes, node) }

// IsFileEdit reports whether it is the edit of a file on a node, of which only the time is known.
func (d Drift) IsFileEdit() bool {
	return d.Kind == Setting && d.Object == "" && d.Edit == setup.Touched
}

// String says in one clause what differs.
func (d Drift) String() string {
	name := d.Setting
	if d.Object != "" && !strings.Contains(name, d.Object) {
		name = strings.TrimPrefix(name+" of "+d.Object, " of ")
	}
	if len(d.Nodes) > 0 {
		name += " on " + checks.List(d.Nodes, 3)
	}
	good, present := d.redacted(d.Good), d.redacted(d.Present)
	switch {
	case d.Kind == Credential:
		return name + " " + d.Fault.Problem.clause()
	case d.Source == baseline.None:
		return name + " was changed"
	case d.Kind == Setting && good.IsKnown() && present.IsKnown():
		return fmt.Sprintf("%s is %s (%s: %s)", name, present, d.Source, good)
	case d.Present.State == Absent:
		return name + " is missing"
	}
	return fmt.Sprintf("%s differs from %s", name, d.Source)
}

// redacted returns a value of the drift without its credentials.
func (d Drift) redacted(v Value) Value {
	if v.State != Set {
		return v
	}
	return ValueOf(setup.RedactValue(d.Setting, v.Text))
}

// A List holds the drifts of a result.
type List []Drift

// ReportedBy returns the drift that a finding reports.
func (l List) ReportedBy(f checks.Finding) (Drift, bool) {
	for _, d := range l {
		if d.IsReportedBy(f) {
			return d, true
		}
	}
	return Drift{}, false
}

// IsReportedBy reports whether a finding is a copy of the one that reports the drift.
func (d Drift) IsReportedBy(f checks.Finding) bool {
	if d.Finding == nil || f.Change == nil {
		return false
	}
	return f.Check == d.Finding.Check && f.Target.Is(d.Finding.Target) && f.Change.Setting == d.Setting
}
