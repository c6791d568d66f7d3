package cli

import "github.com/ktriage/ktriage/internal/ui/layout"

// A drawable is a document that has a screen.
type drawable interface {
	Draw(s *layout.Screen, wide bool)
}

// draw writes a document, as its screen if the format is text.
func (f *form) draw(a *app, doc drawable) error {
	return f.write(a, doc, func(wide bool) string {
		s := a.screen()
		doc.Draw(s, wide)
		return s.String()
	})
}
