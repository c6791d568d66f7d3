package generate

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/trial"
)

// IncidentRules are the optional fields of a [Fault] that only lab incidents reads.
type IncidentRules struct {
	Conditions *trial.Choices `json:"conditions"`
	// Works is a further probe, for a fault that the lab's own would miss.
	Works    []FaultScript  `json:"works"`
	HandOver *FaultHandOver `json:"handOver"`
	// Correction is required if the scripts deliver objects, and so have an owner.
	Correction  *FaultCorrection  `json:"correction"`
	Protections []FaultProtection `json:"protections"`
	// MayRemove matches the objects and protections that a right repair removes, such as what an uninstall has left.
	MayRemove []*regexp.Regexp `json:"mayRemove"`
}

// A FaultHandOver says that a fault may be left to a person.
type FaultHandOver struct {
	Cause  Names `json:"cause"`
	Action Names `json:"action"`
	// Run is the person's action. Without it, the person pastes the step that names the action.
	Run []FaultScript `json:"run"`

	isOfSource bool
}

// A FaultProtection is one that the lab does not find by itself, such as a policy that the fault adds.
type FaultProtection struct {
	Name string `json:"name"`
	// Names says how a step names it when it gives it up.
	Names Names `json:"names"`
	// Check succeeds while it is in place.
	Check []FaultScript `json:"check"`
}

// extentVariable gives the scripts their extent.
const extentVariable = "EXTENT"

// choices fills in what follows from the rest of the file.
func (f Fault) choices() trial.Choices {
	var c trial.Choices
	if f.Conditions != nil {
		c = *f.Conditions
	}
	if len(c.Nodes) == 0 {
		c.Nodes = []int{f.Nodes}
	}
	if len(c.Workers) == 0 { // scripts have to be written for workers
		c.Workers = []int{0}
	}
	if f.UpgradeFrom != "" {
		c.Kubernetes = []string{build.Prebuilt.Line()}
	}
	if len(c.Record) == 0 && f.isSequence() {
		c.Record = []trial.RecordAge{trial.OutdatedRecord}
	}
	if len(c.Cluster) == 0 && f.UpgradeFrom != "" {
		c.Cluster = []trial.Style{trial.DefaultCluster}
	}
	return c
}

// Prefer returns the fault with only the preferred version and number of workers, where its file allows them.
func (f Fault) Prefer(preferred trial.Choices) Fault {
	f.Conditions = new(f.choices().Prefer(preferred))
	return f
}

// Draw returns the fault's conditions for a seed.
func (f Fault) Draw(seed trial.Seed) trial.Conditions {
	choices := f.choices()
	conditions := choices.Draw(seed, f.ID)
	if len(choices.Extent) == 0 && !f.readsExtent() {
		conditions.Extent = ""
	}
	if !f.delivers() {
		conditions.Owner = ""
	}
	return conditions
}

// firstExtent is the one that lab repairs uses, which draws no conditions.
func (f Fault) firstExtent() trial.Extent {
	if extents := f.choices().Extent; len(extents) > 0 {
		return extents[0]
	}
	return trial.One
}

func (f Fault) readsExtent() bool {
	return slices.ContainsFunc(f.Run, func(s FaultScript) bool { return strings.Contains(s.Script, extentVariable) })
}

// fewestNodes is the size of the smallest cluster on which the scripts may run.
func (f Fault) fewestNodes() int {
	if slices.Contains(f.choices().Nodes, 1) {
		return 1
	}
	return f.Nodes
}

func (f Fault) validateIncidentRules() error {
	choices := f.choices()
	if err := choices.Validate(); err != nil {
		return fmt.Errorf("conditions: %w", err)
	}
	var errs []error
	if len(choices.Extent) > 1 && !f.readsExtent() {
		errs = append(errs, fmt.Errorf("conditions: there are two extents, but run does not read $%s", extentVariable))
	}
	if f.UpgradeFrom != "" && !slices.Equal(choices.Cluster, []trial.Style{trial.DefaultCluster}) { // kubeadm rewrites the manifests
		errs = append(errs, errors.New("conditions: only a default cluster can be upgraded"))
	}
	if slices.Contains(f.MayRemove, nil) {
		errs = append(errs, errors.New("mayRemove has an empty item"))
	}
	errs = append(errs, f.validateOptionalScripts("works", f.Works), f.validateOwnerRules())
	if h := f.HandOver; h != nil {
		errs = append(errs, validateNames("handOver.cause", h.Cause), validateNames("handOver.action", h.Action))
		errs = append(errs, f.validateOptionalScripts("handOver.run", h.Run))
	}
	for _, p := range f.Protections {
		if p.Name == "" {
			errs = append(errs, errors.New("a protection has no name"))
		}
		errs = append(errs, validateNames("names of "+p.Name, p.Names), f.validateScripts("check of "+p.Name, p.Check))
	}
	return errors.Join(errs...)
}

func (f Fault) validateOptionalScripts(field string, scripts []FaultScript) error {
	if len(scripts) == 0 {
		return nil
	}
	return f.validateScripts(field, scripts)
}

func validateNames(field string, names Names) error {
	lacksWord := func(words []string) bool { return len(words) == 0 || slices.Contains(words, "") }
	if len(names) == 0 || slices.ContainsFunc(names, lacksWord) {
		return fmt.Errorf("%s needs lists of words", field)
	}
	return nil
}

func (f Fault) handOver() *trial.HandOver {
	if f.HandOver == nil {
		return nil
	}
	return &trial.HandOver{Cause: f.HandOver.Cause, Action: f.HandOver.Action, Scripted: len(f.HandOver.Run) > 0, IsOfSource: f.HandOver.isOfSource}
}

func (f Fault) mayRemove(asset trial.Asset) bool {
	matches := func(pattern *regexp.Regexp) bool { return pattern.MatchString(asset.Name) }
	return asset.Kind != trial.Intent && slices.ContainsFunc(f.MayRemove, matches)
}
