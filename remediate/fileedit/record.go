package fileedit

import (
	"encoding/json"
	"fmt"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/exercise"
)

// A record is the Data of a journal entry. Later releases must be able to read it. Its fields are described where
// they are used, in Edit and in the type of each kind.
type record struct {
	Kind       edit.Kind             `json:"kind"`
	Pod        string                `json:"pod,omitempty"`
	Main       string                `json:"main"`
	Running    string                `json:"running"`
	Attributes map[string]attributes `json:"attributes"`
	AllowSmall bool                  `json:"allowSmall,omitempty"`
	Healthy    []string              `json:"healthy"`
	Sandbox    string                `json:"sandbox,omitempty"`
	Worked     []exercise.Name       `json:"worked,omitempty"`
	IsStored   bool                  `json:"stored,omitempty"`

	Copy     string   `json:"copy,omitempty"`
	Flag     string   `json:"flag,omitempty"`
	Unit     string   `json:"unit,omitempty"`
	Configs  []string `json:"configs,omitempty"`
	Network  string   `json:"network,omitempty"`
	UsesData bool     `json:"usesData,omitempty"`

	Restarts    []string `json:"restarts,omitempty"`
	Awaited     []string `json:"awaited,omitempty"`
	Kubeconfigs []string `json:"kubeconfigs,omitempty"`
}

// saveRecord updates the Data of the edit's journal entry.
func (e *Edit) saveRecord() (err error) {
	r := record{
		Kind:       e.kindName,
		Main:       e.mainFile,
		Running:    e.runningFile,
		Attributes: e.attributes,
		AllowSmall: e.allowSmall,
		Healthy:    e.healthy,
		Worked:     e.worked,
		IsStored:   e.storage.isStored,
	}
	e.kind.save(&r)
	e.Entry.Data, err = json.Marshal(r)
	return err
}

// Open returns the edit of a journal entry.
func (n *Node) Open(entry *journal.Entry) (*Edit, error) {
	var r record
	if err := json.Unmarshal(entry.Data, &r); err != nil {
		return nil, fmt.Errorf("read edit %s: %w", entry.ID, err)
	}
	e, err := n.newEdit(r.Kind)
	if err != nil {
		return nil, fmt.Errorf("read edit %s: %w", entry.ID, err)
	}
	e.Entry = entry
	e.isUndo = true
	e.isUnfinished = entry.Stage.Unfinished()
	e.mainFile = r.Main
	e.runningFile = r.Running
	e.attributes = r.Attributes
	e.allowSmall = r.AllowSmall || n.AllowSmall
	e.healthy = r.Healthy
	e.worked = r.Worked
	e.storage.isStored = r.IsStored
	for _, it := range entry.Items {
		if e.after[it.Name], err = n.read(it.Name); err != nil {
			return nil, err
		}
	}
	if err := e.kind.load(r); err != nil {
		return nil, err
	}
	return e, n.editable()
}
