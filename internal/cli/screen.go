package cli

import "github.com/ktriage/ktriage/internal/ui/layout"

// screen returns an empty screen for standard output, for commands without --color.
func (a *app) screen() *layout.Screen {
	o := (&outputFlags{color: "auto"}).options(a)
	return &layout.Screen{Width: o.Width, Color: o.Color}
}
