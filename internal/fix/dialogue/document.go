package dialogue

import (
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
)

// A planDocument is the JSON of a dry run.
type planDocument struct {
	ID      string          `json:"id"`
	Cluster string          `json:"cluster"`
	Problem problemDocument `json:"problem"`
	Steps   []stepDocument  `json:"steps"`
	ByHand  []report.Remedy `json:"byHand,omitempty"`
}

type problemDocument struct {
	ID       string `json:"id"`
	Headline string `json:"headline"`
}

type stepDocument struct {
	Title       string   `json:"title"`
	Command     string   `json:"command"`
	Nodes       []string `json:"nodes,omitempty"`
	Preview     string   `json:"preview"`
	CanBeUndone bool     `json:"canBeUndone"`
	// Obstacle is why the step would be refused now. An earlier step may remove it.
	Obstacle string `json:"obstacle,omitempty"`
}

func (l *Loop) writePlan(record *sequence.Record, previews []sequence.Preview) error {
	doc := planDocument{
		ID: record.Plan, Cluster: l.latest.Cluster.ID, Problem: problemDocument{record.Problem.ID, record.Problem.Headline}, ByHand: record.ByHand,
	}
	for _, preview := range previews {
		step := record.Steps[preview.Step]
		shown := stepDocument{
			Title: fixview.Title(step.Remedy), Command: l.Connection.Command(step.Fix.Args().String()), Nodes: step.Remedy.Nodes,
			Preview: preview.Text, CanBeUndone: step.Remedy.Undo != "",
		}
		if preview.Obstacle != nil {
			shown.Obstacle = redact.Setting(preview.Obstacle.Error())
		}
		doc.Steps = append(doc.Steps, shown)
	}
	text, err := render.ToJSON(doc)
	if err == nil {
		_, err = l.Console.Stdout.Write(text)
	}
	return err
}
