package fix

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// A progressWriter shows each note of a step in the terminal's progress line.
type progressWriter struct {
	to *console.Console
	// sinceLastStage has the notes that have followed the last stage of an edit, each after a newline.
	// A node sends its error as such notes.
	sinceLastStage string
}

var stageNote = lazyregexp.New(`^(\S+: )?edit \S+: [a-z]+: `)

func (w *progressWriter) Write(b []byte) (int, error) {
	note := strings.TrimPrefix(strings.TrimSuffix(string(b), "\n"), "ktriage: ")
	if stageNote().MatchString(note) {
		w.sinceLastStage = ""
	} else {
		w.sinceLastStage += "\n" + note
	}
	line, _, _ := strings.Cut(note, "\n")
	w.to.ProgressNote("%s", line)
	return len(b), nil
}
