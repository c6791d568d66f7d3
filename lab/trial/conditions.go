package trial

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/lab/build"
)

// A Style is how a cluster was set up.
type Style string

// The styles.
const (
	DefaultCluster Style = "default"
	// CustomisedCluster has manifests that an operator has worked on, and backup copies of them.
	CustomisedCluster Style = "customised"
	// HardenedCluster follows the CIS benchmark. The lab can build it only with one node, and without add-ons.
	HardenedCluster Style = "hardened"
)

// An Access is what the operator can reach.
type Access string

// The kinds of access.
const (
	KubeconfigAccess Access = "kubeconfig"
	// SSHAccess is a kubeconfig, and a login with sudo on every node.
	SSHAccess Access = "ssh"
	// NodeAccess is root on the first node, and on no other.
	NodeAccess Access = "node"
)

// A RecordAge says when doctor last saw the healthy cluster.
type RecordAge string

// The ages of the record.
const (
	NoRecord RecordAge = "none"
	// FreshRecord follows every change but the fault.
	FreshRecord RecordAge = "fresh"
	// OutdatedRecord precedes a deliberate change, and any innocent one.
	OutdatedRecord RecordAge = "outdated"
)

// An Innocent change is harmless, and comes a few minutes before the fault.
type Innocent string

// The innocent changes.
const (
	NoInnocent     Innocent = "none"
	InnocentFlag   Innocent = "flag"
	InnocentObject Innocent = "object"
)

// An Owner is what applies the objects that a fault's scripts deliver.
type Owner string

// The owners.
const (
	NoOwner  Owner = "none"
	Helm     Owner = "helm"
	ArgoCD   Owner = "argocd"
	Flux     Owner = "flux"
	Operator Owner = "operator"
)

// An Extent says how many objects or nodes a fault touches. The fault's scripts apply it.
type Extent string

// The extents.
const (
	One     Extent = "one"
	Several Extent = "several"
)

// Conditions are the form in which an incident happens.
type Conditions struct {
	// Kubernetes is a minor version, such as 1.34.
	Kubernetes string     `json:"kubernetes,omitempty"`
	Nodes      int        `json:"nodes"`
	Workers    int        `json:"workers,omitempty"`
	Cluster    Style      `json:"cluster"`
	AddOns     bool       `json:"addOns"`
	Access     Access     `json:"access"`
	Record     RecordAge  `json:"record"`
	Innocent   Innocent   `json:"innocent"`
	Background Background `json:"background"`
	// Owner is empty for a fault that delivers no objects.
	Owner Owner `json:"owner,omitempty"`
	// Extent is empty for a fault that has only one form.
	Extent Extent `json:"extent,omitempty"`
}

func (c Conditions) String() string {
	text := fmt.Sprintf("kubernetes=%s nodes=%d workers=%d cluster=%s addOns=%t access=%s record=%s innocent=%s background=%s",
		c.Kubernetes, c.Nodes, c.Workers, c.Cluster, c.AddOns, c.Access, c.Record, c.Innocent, c.Background)
	if c.Owner != "" {
		text += " owner=" + string(c.Owner)
	}
	if c.Extent != "" {
		text += " extent=" + string(c.Extent)
	}
	return text
}

// IsLarge reports whether the cluster has several nodes, and so needs the machine for itself.
func (c Conditions) IsLarge() bool { return c.Nodes+c.Workers > 1 }

// Choices are the conditions that make sense for a fault. An empty list allows every value.
type Choices struct {
	Kubernetes []string     `json:"kubernetes"`
	Nodes      []int        `json:"nodes"`
	Workers    []int        `json:"workers"`
	Cluster    []Style      `json:"cluster"`
	AddOns     []bool       `json:"addOns"`
	Access     []Access     `json:"access"`
	Record     []RecordAge  `json:"record"`
	Innocent   []Innocent   `json:"innocent"`
	Background []Background `json:"background"`
	Owner      []Owner      `json:"owner"`
	Extent     []Extent     `json:"extent"`
}

func allChoices() Choices {
	return Choices{
		Kubernetes: []string{build.Prebuilt.Line(), build.Default.Line()},
		Nodes:      []int{1, 3},
		Workers:    []int{0, 2},
		Cluster:    []Style{DefaultCluster, CustomisedCluster, HardenedCluster},
		AddOns:     []bool{false, true},
		Access:     []Access{KubeconfigAccess, SSHAccess, NodeAccess},
		Record:     []RecordAge{NoRecord, FreshRecord, OutdatedRecord},
		Innocent:   []Innocent{NoInnocent, InnocentFlag, InnocentObject},
		Owner:      []Owner{NoOwner, Helm, ArgoCD, Flux, Operator},
		Extent:     []Extent{One, Several},
	}
}

// Validate rejects unknown values, and choices that leave no cluster.
func (c Choices) Validate() error {
	all := allChoices()
	err := errors.Join(
		checkValues("kubernetes", c.Kubernetes, all.Kubernetes),
		checkValues("nodes", c.Nodes, all.Nodes),
		checkValues("workers", c.Workers, all.Workers),
		checkValues("cluster", c.Cluster, all.Cluster),
		checkValues("access", c.Access, all.Access),
		checkValues("record", c.Record, all.Record),
		checkValues("innocent", c.Innocent, all.Innocent),
		checkValues("owner", c.Owner, all.Owner),
		checkValues("extent", c.Extent, all.Extent))
	if err == nil && len(c.sizes()) == 0 {
		return errors.New("a hardened cluster has one node, and no add-ons")
	}
	return err
}

func checkValues[T comparable](field string, values, known []T) error {
	for _, value := range values {
		if !slices.Contains(known, value) {
			return fmt.Errorf("%s has the value %v, and must be among %v", field, value, known)
		}
	}
	return nil
}

// Draw returns the conditions of a fault with valid choices. They depend only on these, the seed and the fault's ID.
func (c Choices) Draw(seed Seed, id string) Conditions {
	all := allChoices()
	workers := Pick(seed, id+" workers", allowed(c.Workers, all.Workers))
	sizes := c.sizes()
	if workers > 0 { // five nodes overload two cores
		sizes = sizes[:1]
	}
	nodes := Pick(seed, id+" nodes", sizes)
	style := Pick(seed, id+" cluster", c.styles(nodes))
	return Conditions{
		Kubernetes: Pick(seed, id+" kubernetes", allowed(c.Kubernetes, all.Kubernetes)),
		Nodes:      nodes,
		Workers:    workers,
		Cluster:    style,
		AddOns:     style != HardenedCluster && Pick(seed, id+" add-ons", allowed(c.AddOns, all.AddOns)),
		Access:     Pick(seed, id+" access", allowed(c.Access, all.Access)),
		Record:     Pick(seed, id+" record", allowed(c.Record, all.Record)),
		Innocent:   Pick(seed, id+" innocent", allowed(c.Innocent, all.Innocent)),
		Background: drawBackground(seed, id, c.Background, nodes),
		Owner:      Pick(seed, id+" owner", allowed(c.Owner, all.Owner)),
		Extent:     Pick(seed, id+" extent", allowed(c.Extent, all.Extent)),
	}
}

// Prefer narrows the versions and the numbers of workers to the preferred ones, where it allows any of those.
func (c Choices) Prefer(preferred Choices) Choices {
	all := allChoices()
	c.Kubernetes = prefer(allowed(c.Kubernetes, all.Kubernetes), preferred.Kubernetes)
	c.Workers = prefer(allowed(c.Workers, all.Workers), preferred.Workers)
	return c
}

func prefer[T comparable](values, preferred []T) []T {
	if narrowed := allowed(preferred, slices.Clone(values)); len(narrowed) > 0 {
		return narrowed
	}
	return values
}

// sizes lists the allowed numbers of nodes with which an allowed style can be built.
func (c Choices) sizes() []int {
	return slices.DeleteFunc(allowed(c.Nodes, allChoices().Nodes), func(nodes int) bool { return len(c.styles(nodes)) == 0 })
}

func (c Choices) styles(nodes int) []Style {
	all := allChoices()
	canHarden := nodes == 1 && slices.Contains(allowed(c.AddOns, all.AddOns), false)
	return slices.DeleteFunc(allowed(c.Cluster, all.Cluster), func(s Style) bool { return s == HardenedCluster && !canHarden })
}

// allowed keeps the order of all, so that the order in a fault's file does not change the draw.
func allowed[T comparable](chosen, all []T) []T {
	if len(chosen) == 0 {
		return all
	}
	return slices.DeleteFunc(all, func(value T) bool { return !slices.Contains(chosen, value) })
}
