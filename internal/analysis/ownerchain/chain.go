// Package ownerchain follows an edited API object to where it comes from, and says whether the edit will be reverted.
// It also finds the narrowest [Pause] that protects the edit, and the pauses of ktriage that are still in force.
//
// [Trace] reads the object, its controllers, and the objects of Argo CD and Flux, until it reaches a repository, a Helm
// release or an object without an owner. It never reads a Secret. Its result has only what a step prints, so a capture
// stores that result and none of the objects, which can hold Helm values and credentials.
package ownerchain

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// A Chain has the owners of an edited object, the nearest first. The zero value is an object without an owner.
type Chain struct {
	Links []Link `json:"links,omitempty"`
	// Kind is that of the edited object, if it was read.
	Kind string `json:"kind,omitempty"`
	// Fate is what the nearest owner does with the edit.
	Fate Fate `json:"fate,omitzero"`
	// Pauses keep that owner from reverting the edit, in the order in which to make them. NoPause says why none would.
	Pauses  []Pause `json:"pauses,omitempty"`
	NoPause string  `json:"noPause,omitempty"`
	// Paused are the pauses of ktriage that protect the edit already, a parent before its child.
	Paused []Pause `json:"paused,omitempty"`
	// PausedByOthers names the other paused objects, each with its setting. To lift one may prune data, so ktriage has no command for it.
	PausedByOthers []string `json:"pausedByOthers,omitempty"`
	// Syncing has the Applications whose running sync can revert the edit in spite of a pause, as the argocd command names them.
	Syncing []string `json:"syncing,omitempty"`
	// Backend is set only for a webhook configuration.
	Backend Backend `json:"backend,omitempty"`
	// Unread names the object at which the look-up stopped, with the reason.
	Unread string `json:"unread,omitempty"`
}

// A Link is one owner.
type Link struct {
	ownership.Owner
	// IsRepository says that Source names the files that define the object, so that no further owner matters to a change.
	IsRepository bool `json:"isRepository,omitempty"`
}

// A Fate is what an owner does with an edit.
type Fate struct {
	Outcome Outcome `json:"outcome"`
	// Clause has the owner as its subject, such as "reverts this edit within 10m".
	Clause string `json:"clause"`
}

// An Outcome is a kind of fate. It is empty if the owner's settings are unknown.
type Outcome string

// The outcomes.
const (
	Reverted Outcome = "reverted" // the owner's settings say that it puts the fault back by itself
	Likely   Outcome = "likely"   // it is a controller that may do so at any time, and has no settings to read
	AtRisk   Outcome = "at risk"  // it does so at an upgrade, a sync or the end of a pause
	Kept     Outcome = "kept"
	Disowned Outcome = "disowned" // the object still has the owner's marks, but its source no longer has the object
)

const mayRevert = "may revert this edit"

// SyncWarning is the [Chain.Warning] for an Application whose sync a pause does not stop.
const SyncWarning = string(ownership.ArgoCD) + " " + mayRevert + " in a sync that has already begun"

// Warning returns the clause that says that the owner reverts the edit by itself, or may. It is empty if the edit lasts.
func (c Chain) Warning() string {
	if c.Fate.Outcome == AtRisk && len(c.Syncing) > 0 {
		return SyncWarning
	}
	if len(c.Links) == 0 || !slices.Contains([]Outcome{Reverted, Likely, ""}, c.Fate.Outcome) {
		return ""
	}
	return string(c.Links[0].Tool) + " " + cmp.Or(c.Fate.Clause, mayRevert)
}

// NeedsSource reports whether the change belongs in the source, because the owner will revert the edit, or is an operator.
func (c Chain) NeedsSource() bool {
	isOperator := c.Fate.Outcome == Likely && (c.Links[0].Object.Name != "" || c.Links[0].Tool == ownership.OLM)
	return c.Fate.Outcome == Reverted || isOperator
}

// WhilePaused returns the chain as it is after its Pauses.
func (c Chain) WhilePaused() Chain {
	c.Fate = Fate{AtRisk, "brings the fault back when the pause is lifted, unless the source is corrected"}
	return c
}

func describeOwner(link Link) string {
	if link.Object.Name != "" {
		return link.Object.String()
	}
	return string(link.Tool)
}

// Note returns what the step of an edit must add about its owner, or "" if there is none.
func (c Chain) Note(e *edit.Object) string {
	if len(c.Links) == 0 {
		return ""
	}
	owner := c.Links[0]
	who := string(owner.Tool)
	switch {
	case owner.Tool == ownership.K3s && owner.Object.Name != "":
		return owner.Note()
	case owner.Object.Name != "":
		who += " (" + owner.Object.String() + ")"
	}
	sentences := []string{ownership.NoteLead + who + ", which " + cmp.Or(c.Fate.Clause, mayRevert)}
	if c.Fate.Outcome != Disowned {
		sentences = append(sentences, "Make the change in "+c.place()+c.describe(e))
	}
	if c.Fate.Outcome == AtRisk && len(c.Syncing) > 0 {
		const stop = "argocd app terminate-op "
		sentences = append(sentences, "A sync has already begun, and can still revert the edit. To stop it, run "+stop+strings.Join(c.Syncing, " and "+stop))
	}
	for _, paused := range c.PausedByOthers {
		sentences = append(sentences, "Somebody else has paused "+paused+". Ask them before you lift that pause")
	}
	if c.Unread != "" {
		sentences = append(sentences, "ktriage could not read "+c.Unread)
	}
	if c.NoPause != "" {
		sentences = append(sentences, "ktriage offers no pause, because "+c.NoPause)
	}
	return strings.Join(sentences, ". ")
}

func (c Chain) place() string {
	var places []string
	for _, link := range c.Links {
		places = append(places, link.Source)
	}
	return strings.Join(places, ", which comes from ")
}

// longestValue is the length up to which a note repeats a value.
const longestValue = 500

// describe lists the fields of an edit with their new values, after a colon.
func (c Chain) describe(e *edit.Object) string {
	object := ownership.Ref{Kind: cmp.Or(c.Kind, e.Resource), Namespace: e.Namespace, Name: e.Name}.String()
	if c.YAML(e) != "" {
		return ": merge this step's YAML into " + object
	}
	var clauses []string
	for _, change := range e.Changes {
		if change.Op == edit.Delete {
			return ": remove " + object
		}
		if clause := describeChange(change); clause != "" {
			clauses = append(clauses, clause)
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return ": " + strings.Join(clauses, ", and ") + " in " + object
}

// describeChange returns an imperative, or "" for a change that has no counterpart in a source, such as a restart.
func describeChange(change edit.Change) string {
	switch change.Op {
	case edit.ExemptControlPlane:
		return describeChange(edit.Exemption(change.Name))
	case edit.Set, edit.SetInFile:
		return "set " + change.Name + " to " + describeValue(change.Value)
	case edit.Append:
		return "add " + describeValue(change.Value) + " to " + change.Name
	case edit.Remove, edit.RemoveInFile:
		return "remove " + change.Name
	case edit.RestoreTemplate, edit.RollBack:
		return "restore the previous " + cmp.Or(change.Name, edit.PodTemplate)
	case edit.AddPlugin:
		return "add the plugin " + describeValue(change.Name) + " to the Corefile"
	case edit.RemovePlugin:
		return "remove the plugin " + change.Name + " from the Corefile"
	case edit.RenamePlugin:
		return "rename the Corefile's plugin " + change.Name + " to " + change.Value
	case edit.SetPlugin:
		return "set the arguments of the Corefile's plugin " + change.Name + " to " + strconv.Quote(change.Value)
	case edit.SetRootZone:
		return "set the Corefile's root zone to " + change.Name
	case edit.CopyFrom:
		return "copy the settings of StorageClass " + change.Name
	}
	return ""
}

func describeValue(value string) string {
	switch {
	case len(value) > longestValue:
		return "the value that ktriage fix shows with --dry-run"
	case strings.Contains(value, "\n"):
		return strconv.Quote(value)
	}
	return value
}
