// Package ownerchain follows an edited API object to where it comes from, and says whether the edit will be reverted.
//
// [Trace] reads the object, its controllers, and the objects of Argo CD and Flux, until it reaches a repository, a Helm
// release or an object without an owner. It never reads a Secret. Its result has only what a step prints, so a capture
// stores that result and none of the objects, which can hold Helm values and credentials.
package ownerchain

import (
	"cmp"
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
	AtRisk   Outcome = "at risk"  // it may do so, or does at an upgrade, a sync or the end of a pause
	Kept     Outcome = "kept"
	Disowned Outcome = "disowned" // the object still has the owner's marks, but its source no longer has the object
)

// Warning returns the clause that says when the owner reverts the edit by itself, or "" if its settings do not say that.
func (c Chain) Warning() string {
	if c.Fate.Outcome != Reverted || len(c.Links) == 0 {
		return ""
	}
	return string(c.Links[0].Tool) + " " + c.Fate.Clause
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
	sentences := []string{ownership.NoteLead + who + ", which " + cmp.Or(c.Fate.Clause, "may revert this edit")}
	if c.Fate.Outcome != Disowned {
		sentences = append(sentences, "Make the change in "+c.place()+c.describe(e))
	}
	if c.Unread != "" {
		sentences = append(sentences, "ktriage could not read "+c.Unread)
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

// longestValue is the length up to which a note repeats a value. A longer one, such as a caBundle, is in the preview.
const longestValue = 120

// describe lists the fields of an edit with their new values, after a colon.
func (c Chain) describe(e *edit.Object) string {
	var clauses []string
	for _, change := range e.Changes {
		value := change.Value
		if len(value) > longestValue || strings.Contains(value, "\n") {
			value = "the value in the preview"
		}
		switch change.Op {
		case edit.Delete:
			clauses = append(clauses, "remove "+cmp.Or(c.Kind, e.Resource)+" "+e.Name)
		case edit.Set, edit.SetInFile:
			clauses = append(clauses, "set "+change.Name+" to "+value)
		case edit.Append:
			clauses = append(clauses, "add "+value+" to "+change.Name)
		case edit.Remove, edit.RemoveInFile:
			clauses = append(clauses, "remove "+change.Name)
		case edit.RestoreTemplate:
			clauses = append(clauses, "restore the previous "+change.Name)
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return ": " + strings.Join(clauses, ", and ")
}
