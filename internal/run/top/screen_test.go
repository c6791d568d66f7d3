package top

import (
	"testing"

	"github.com/gdamore/tcell/v3"
	"github.com/gdamore/tcell/v3/color"
	"github.com/gdamore/tcell/v3/vt"
)

func TestShow(t *testing.T) {
	sim, err := tcell.NewTerminfoScreenFromTty(vt.NewMockTerm())
	if err != nil {
		t.Fatal(err)
	}
	if err := sim.Init(); err != nil {
		t.Fatal(err)
	}
	defer sim.Fini()
	s := &fullScreen{screen: sim}
	s.Show([]string{"an earlier frame"})
	s.Show([]string{"界界\x1b[1;31mx\x1b[0my"})
	for _, tt := range []struct {
		column int
		text   string
		style  tcell.Style
	}{
		{2, "界", tcell.StyleDefault},
		{4, "x", tcell.StyleDefault.Bold(true).Foreground(color.Maroon)},
		{5, "y", tcell.StyleDefault},
		{6, " ", tcell.StyleDefault},
	} {
		if text, style, _ := sim.Get(tt.column, 0); text != tt.text || style != tt.style {
			t.Errorf("column %d: got %q %v, want %q %v", tt.column, text, style, tt.text, tt.style)
		}
	}
}
