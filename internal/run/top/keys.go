package top

import (
	"cmp"
	"time"

	"github.com/gdamore/tcell/v3"

	"github.com/ktriage/ktriage/internal/report/view/board"
)

// The keys that only change the view.
var (
	viewKeys = map[tcell.Key]board.Key{
		tcell.KeyUp: board.Up, tcell.KeyDown: board.Down, tcell.KeyLeft: board.Left, tcell.KeyRight: board.Right,
		tcell.KeyEnter: board.Enter, tcell.KeyEscape: board.Back, tcell.KeyBackspace: board.Back,
	}
	viewRunes = map[string]board.Key{"k": board.Up, "j": board.Down, "h": board.Left, "l": board.Right, "?": board.Help}
)

// handle acts on an event of the terminal, and reports whether to quit.
func (w *watcher) handle(event tcell.Event) (quit bool) {
	key, ok := event.(*tcell.EventKey)
	if !ok {
		_, gone := event.(*tcell.EventError)
		return gone
	}
	if key.Key() != tcell.KeyRune {
		w.board.Press(&w.view, viewKeys[key.Key()])
		return key.Key() == tcell.KeyCtrlC || key.Key() == tcell.KeyCtrlD
	}
	switch key.Str() {
	case "q":
		return true
	case " ":
		w.view.Paused = !w.view.Paused
		w.loop.SetPaused(w.view.Paused)
	case "r":
		w.judge = w.Now()
		w.loop.Wake()
	case "+":
		w.pace(slower)
	case "-":
		w.pace(faster)
	default:
		w.board.Press(&w.view, viewRunes[key.Str()])
	}
	return false
}

// paces are those that keys choose among.
var paces = []time.Duration{2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute, 5 * time.Minute}

func slower(p, now time.Duration) bool { return p > now }

func faster(p, now time.Duration) bool { return p < now }

// pace takes the nearest pace that is slower, or faster.
func (w *watcher) pace(than func(p, now time.Duration) bool) {
	every, _ := w.loop.Pace()
	var best time.Duration
	for _, p := range paces {
		if than(p, every) && (best == 0 || cmp.Compare((p-every).Abs(), (best-every).Abs()) < 0) {
			best = p
		}
	}
	if best > 0 {
		w.loop.SetInterval(best)
	}
}
