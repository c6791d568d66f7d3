package text

import (
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Options of the text form.
type Options struct {
	Color   bool
	Width   int  // columns; 0 means 80
	Height  int  // rows that the default report aims for; 0 means 24
	Full    bool // show every problem with all of its fields, evidence and steps
	Advice  bool // show findings of status info
	Verbose bool // show every finding, and all of the evidence
}

func (o Options) screen() *layout.Screen { return &layout.Screen{Width: o.Width, Color: o.Color} }

func (o Options) depth() answer.Depth {
	switch {
	case o.Verbose:
		return answer.Verbose
	case o.Full:
		return answer.Full
	}
	return answer.Brief
}
