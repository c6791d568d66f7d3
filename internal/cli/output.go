package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// outputFlags say in which form a report is written.
type outputFlags struct {
	format  string
	advice  bool
	full    bool
	verbose bool
	color   string
}

func (f *outputFlags) add(fs *pflag.FlagSet) {
	fs.StringVarP(&f.format, "output", "o", "text", "output `format`: "+strings.Join(render.Formats(), ", "))
	f.addAdvice(fs)
	f.addLook(fs)
}

func (f *outputFlags) addAdvice(fs *pflag.FlagSet) {
	fs.BoolVar(&f.advice, "advice", false, "show advice too")
}

// addFull adds the flag of commands that write problems.
func (f *outputFlags) addFull(fs *pflag.FlagSet) {
	fs.BoolVar(&f.full, "full", false, "show every problem with its evidence and steps")
}

// addLook adds what says how much is shown, and how.
func (f *outputFlags) addLook(fs *pflag.FlagSet) {
	fs.BoolVarP(&f.verbose, "verbose", "v", false, "show every finding and all evidence")
	fs.StringVar(&f.color, "color", "auto", "auto, always or never; honors NO_COLOR")
}

func (f *outputFlags) check() error {
	if !slices.Contains(render.Formats(), f.format) {
		return usererr.Usagef("-o %q: want one of %s", f.format, strings.Join(render.Formats(), ", "))
	}
	if !slices.Contains([]string{"auto", "always", "never"}, f.color) {
		return usererr.Usagef("--color %q: want auto, always or never", f.color)
	}
	return nil
}

func (f *outputFlags) options(a *app) render.Options {
	on := f.color == "always" || (f.color == "auto" && a.HasColor())
	width, height := screenSize(a.Stdout)
	return render.Options{Color: on, Width: width, Height: height, Advice: f.advice, Full: f.full, Verbose: f.verbose}
}

// Text follows the width of a terminal as far as it stays legible.
const minTextWidth, maxTextWidth = 60, 120

// screenSize returns the columns to wrap text to, and the rows that the next prompt leaves free. Both are 0 if w is no terminal.
func screenSize(w io.Writer) (width, height int) {
	if file, ok := w.(*os.File); ok {
		if columns, rows, err := term.GetSize(int(file.Fd())); err == nil && columns > 0 {
			return min(max(columns, minTextWidth), maxTextWidth), max(0, rows-1)
		}
	}
	return 0, 0
}

// write renders the whole document before it writes any of it: standard output
// is one document, or none.
func (f *outputFlags) write(a *app, rep *report.Report) error {
	a.PreferDiagnosis(rep)
	if isDefaultText := f.format == "text" && !f.verbose && !f.full; a.lacksAccess() && isDefaultText {
		return nil
	}
	var b bytes.Buffer
	if err := render.Render(&b, f.format, rep, f.options(a)); err != nil {
		return err
	}
	doc := b.Bytes()
	if f.format == "text" {
		doc = []byte(a.Rename(string(doc), rep.NodeCommands()...))
	}
	if _, err := a.Stdout.Write(doc); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return nil
}

// A form is how a document that is no report is written.
type form struct {
	format string
	forms  []string

	needsNoLogin bool // the text has something to show, even if the cluster could not be used
}

func (f *form) add(fs *pflag.FlagSet, forms ...string) {
	f.forms = forms
	fs.StringVarP(&f.format, "output", "o", "text", "output `format`: "+strings.Join(forms, ", "))
}

func (f *form) check() error {
	if !slices.Contains(f.forms, f.format) {
		return usererr.Usagef("-o %q: want one of %s", f.format, strings.Join(f.forms, ", "))
	}
	return nil
}

// write redacts the document and writes all of it, or none. If the cluster could not be used, the error replaces the text.
func (f *form) write(a *app, doc any, text func(wide bool) string) error {
	if isText := f.format != "json" && f.format != "yaml"; a.lacksAccess() && isText && !f.needsNoLogin {
		return nil
	}
	var out []byte
	switch f.format {
	case "json":
		b, err := render.ToJSON(redact.Output(doc))
		if err != nil {
			return err
		}
		out = b
	case "yaml":
		b, err := render.ToYAML(redact.Output(doc))
		if err != nil {
			return err
		}
		out = b
	default:
		out = []byte(redact.Output(text(f.format == "wide")))
	}
	if _, err := a.Stdout.Write(out); err != nil {
		return fmt.Errorf("write: %w", err)
	}
	return nil
}
