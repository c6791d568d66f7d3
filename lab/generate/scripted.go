package generate

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Fault is a routine procedure that went wrong, as a YAML file describes it. docs/measurements.md has the format.
type Fault struct {
	// ID is the file's name without its extension.
	ID        string `json:"-"`
	Title     string `json:"title"`
	Procedure string `json:"procedure"`
	Source    string `json:"source"`
	Nodes     int    `json:"nodes"`
	// Repairable says whether it can be repaired from inside the cluster. It is a pointer because the file must say so.
	Repairable *bool         `json:"repairable"`
	Run        []FaultScript `json:"run"`
	Undo       []FaultScript `json:"undo"`
	Deliberate
	IncidentRules

	// digest is that of the whole file. incidentDigest is the one under which lab incidents stores a result.
	digest, incidentDigest string
}

// A FaultScript is a bash script for one machine, or for each node of a kind.
type FaultScript struct {
	Node   string `json:"node"`
	Script string `json:"script"`
}

// ReadFaults reads the YAML files of a directory in the order of their names. It reports the mistakes of all files at once.
func ReadFaults(dir string) ([]Fault, error) { return trial.ReadFaults(dir, parseFault) }

// undoField matches the lines of the field undo, up to the next field of the file.
var undoField = regexp.MustCompile(`(?m)^undo:.*\n?(?:[ #-].*\n?|\n)*`)

func parseFault(id trial.Identity, data []byte) (Fault, error) {
	f := Fault{ID: id.ID, digest: id.Digest, incidentDigest: trial.Digest(undoField.ReplaceAll(data, nil))}
	if err := yaml.UnmarshalStrict(data, &f); err != nil {
		return f, err
	}
	return f, f.validate()
}

// Identity tells this version of the file from others. It leaves out undo, which ktriage's trial of an incident never runs.
func (f Fault) Identity() trial.Identity { return trial.Identity{ID: f.ID, Digest: f.incidentDigest} }

// WithUndo implements [trial.UndoableFault].
func (f Fault) WithUndo() Fault {
	f.incidentDigest = f.digest
	return f
}

func (f Fault) validate() error {
	source, err := url.Parse(f.Source)
	switch {
	case strings.TrimSpace(f.Title) == "":
		return errors.New("title is missing")
	case strings.TrimSpace(f.Procedure) == "":
		return errors.New("procedure is missing")
	case err != nil || source.Host == "":
		return errors.New("source must be a URL")
	case f.Nodes != 1 && f.Nodes != 3:
		return errors.New("nodes must be 1 or 3")
	case f.Repairable == nil:
		return errors.New("repairable must be true or false")
	case f.isSequence():
		return errors.Join(f.validateSequence(), f.validateIncidentRules())
	}
	errs := []error{f.validateScripts("run", f.Run), f.validateIncidentRules()}
	if f.Conditions == nil || len(f.Undo) > 0 { // an incident gets a new cluster, so its file needs no undo
		errs = append(errs, f.validateScripts("undo", f.Undo))
	}
	return errors.Join(errs...)
}

func (f Fault) validateScripts(field string, scripts []FaultScript) error {
	if len(scripts) == 0 {
		return fmt.Errorf("%s has no script", field)
	}
	machines := slices.Concat([]string{"cp-1", "cp-2", "cp-3"}[:f.fewestNodes()], []string{eachNode, eachAppNode, firstAppNode, "workstation"})
	for i, s := range scripts {
		if !slices.Contains(machines, s.Node) {
			return fmt.Errorf("item %d of %s: node must be one of %s", i+1, field, strings.Join(machines, ", "))
		}
		if strings.TrimSpace(s.Script) == "" {
			return fmt.Errorf("item %d of %s: script is missing", i+1, field)
		}
		if err := trial.CheckSyntax(s.Script); err != nil {
			return fmt.Errorf("item %d of %s: %w", i+1, field, err)
		}
	}
	return nil
}

// scriptedChanges returns the faults for the series' number of nodes.
func (p *Plan) scriptedChanges() []Change {
	var changes []Change
	for _, f := range p.Faults {
		if f.Nodes == p.Nodes {
			label := Label{ID: f.ID, Kind: Scripted, Doc: f.Title, Digest: f.digest, External: !*f.Repairable}
			changes = append(changes, Change{Label: label, fault: &f, services: p.Layout.Services()})
		}
	}
	return changes
}
