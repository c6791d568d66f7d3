package top

import (
	"os"
	"strconv"
	"strings"

	"github.com/gdamore/tcell/v3"
	"github.com/gdamore/tcell/v3/color"

	"github.com/ktriage/ktriage/internal/ui/term"
)

// A fullScreen is a terminal in raw mode, showing its alternate screen.
type fullScreen struct {
	// Events delivers keys, and an *tcell.EventError when the terminal is gone.
	Events <-chan tcell.Event

	screen tcell.Screen
}

// openScreen takes over the terminal, whose type is name ($TERM). Close restores it.
func openScreen(file *os.File, name string) (*fullScreen, error) {
	tty, err := device(file)
	if err != nil {
		return nil, err
	}
	tcell.SetEncodingFallback(tcell.EncodingFallbackASCII)
	// Negotiation would delay the first frame on a terminal that does not answer.
	screen, err := tcell.NewTerminfoScreenFromTty(tty, tcell.OptTerm(name), tcell.OptNegotiation(false))
	if err != nil {
		return nil, err
	}
	if err := screen.Init(); err != nil {
		return nil, err
	}
	return &fullScreen{screen.EventQ(), screen}, nil
}

// Close restores the terminal.
func (s *fullScreen) Close() { s.screen.Fini() }

// Show draws the lines, cut at the edges. Only changed cells are sent.
func (s *fullScreen) Show(lines []string) {
	s.screen.Clear()
	for y, line := range lines {
		x, style := 0, tcell.StyleDefault
		for params, text := range term.Spans(line) {
			style = apply(style, params)
			s.screen.PutStrStyled(x, y, text, style)
			x += term.Columns(text)
		}
	}
	s.screen.Show()
}

// apply interprets the SGR parameters that the renderers write.
func apply(style tcell.Style, params string) tcell.Style {
	for param := range strings.SplitSeq(params, ";") {
		switch n, _ := strconv.Atoi(param); {
		case n == 1:
			style = style.Bold(true)
		case n == 2:
			style = style.Dim(true)
		case n >= 30 && n <= 37:
			style = style.Foreground(color.PaletteColor(n - 30))
		default:
			style = tcell.StyleDefault
		}
	}
	return style
}
