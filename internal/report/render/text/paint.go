package text

import (
	"strings"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/checks"
)

func (t *text) paint(c color.Attribute, s string) string { return t.o.paint(s, c) }

func (o Options) faint(s string) string { return o.paint(s, color.Faint) }

func (o Options) paint(s string, cs ...color.Attribute) string {
	if !o.Color {
		return s
	}
	c := color.New(cs...)
	c.EnableColor() // whether there is a terminal was decided by who set Options
	return c.Sprint(s)
}

// status writes a status in upper case, padded to a width.
func (t *text) status(s checks.Status, width int) string {
	name := strings.ToUpper(s.String())
	if s == checks.OutOfScope {
		name = "N/A"
	}
	return t.painted(name, s, width)
}

// painted writes a word in the colour of a status, padded to a width.
func (t *text) painted(name string, s checks.Status, width int) string {
	pad := strings.Repeat(" ", max(1, width-len(name)))
	attr := map[checks.Status][]color.Attribute{
		checks.Critical: {color.FgRed, color.Bold}, checks.Warning: {color.FgYellow, color.Bold},
		checks.Unknown: {color.FgMagenta, color.Bold}, checks.OK: {color.FgGreen, color.Bold}, checks.Info: {color.FgBlue}, checks.Suppressed: {color.FgBlue},
	}[s]
	if attr == nil {
		return name + pad
	}
	return t.o.paint(name, attr...) + pad
}
