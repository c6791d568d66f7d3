package cli

import (
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// screen returns an empty screen for standard output, for commands without --color.
func (a *app) screen() *layout.Screen { return screenOf(a.Env) }

func screenOf(env *run.Env) *layout.Screen {
	o := (&outputFlags{color: "auto"}).options(&app{Env: env})
	return &layout.Screen{Width: o.Width, Color: o.Color}
}
