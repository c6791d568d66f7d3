package top

import (
	"os"
	"strconv"
	"strings"

	"github.com/gdamore/tcell/v2"

	"github.com/ktriage/ktriage/internal/ui/term"
)

// A fullScreen is a terminal in raw mode, showing its alternate screen.
type fullScreen struct {
	// Events delivers keys, and an *tcell.EventError when the terminal is gone.
	Events <-chan tcell.Event

	screen tcell.Screen
	closed chan struct{}
}

// openScreen takes over the terminal, whose type is name ($TERM). Close restores it.
func openScreen(file *os.File, name string) (*fullScreen, error) {
	info, err := tcell.LookupTerminfo(name)
	if err != nil { // nodes often lack the entry of the terminal at the other end of SSH
		if info, err = tcell.LookupTerminfo("xterm"); err != nil {
			return nil, err
		}
	}
	tty, err := device(file)
	if err != nil {
		return nil, err
	}
	tcell.SetEncodingFallback(tcell.EncodingFallbackASCII)
	screen, err := tcell.NewTerminfoScreenFromTtyTerminfo(tty, info)
	if err != nil {
		return nil, err
	}
	if err := screen.Init(); err != nil {
		return nil, err
	}
	events, closed := make(chan tcell.Event), make(chan struct{})
	go screen.ChannelEvents(events, closed)
	return &fullScreen{events, screen, closed}, nil
}

// Close restores the terminal.
func (s *fullScreen) Close() {
	close(s.closed)
	s.screen.Fini()
}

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
			style = style.Foreground(tcell.PaletteColor(n - 30))
		default:
			style = tcell.StyleDefault
		}
	}
	return style
}
