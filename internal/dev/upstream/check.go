package upstream

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A basis says what an alternative has been checked against.
type basis string

const (
	pinned     basis = "found in pinned modules"
	checkedOut basis = "found with the help of other checkouts"
	cited      basis = "cited from a project or version that is not at hand"
	observed   basis = "cited from a web page"
	phrase     basis = "phrases of no single program"
)

// check verifies a wording as far as its sources are at hand. If only some are,
// each alternative must still have a part in them, so that a source which cannot be
// read does not excuse the alternatives of one that can.
func (l *library) check(e *interpret.Entry, w interpret.Wording) (basis, error) {
	switch {
	case len(w.Sources) == 0:
		return "", fmt.Errorf("no source follows the match %s", w.Patterns[0])
	case len(w.Patterns) == 0:
		return "", fmt.Errorf("no match precedes the source %s", w.Sources[0])
	case slices.Equal(w.Sources, []string{"any"}):
		if !e.Weak() {
			return "", errors.New(`only a broad entry or an error ranked below 25 may have the source "any"`)
		}
		return phrase, nil
	}
	var text, pinnedText corpus
	var other, missing, page bool
	for _, line := range w.Sources {
		files, err := parseSource(line)
		if err != nil {
			return "", err
		}
		for _, f := range files {
			c, err := l.read(f)
			if err != nil {
				return "", fmt.Errorf("%s: %w", f, err)
			}
			if c == "" {
				missing, page = true, page || f.path == ""
				continue
			}
			if text += c; l.pinned[f.project] != "" {
				pinnedText += c
			} else {
				other = true
			}
		}
	}
	var errs []error
	for _, p := range w.Patterns {
		all, err := parsePattern(p)
		switch {
		case err != nil:
		case pinnedText != "" && (other || missing) && !pinnedText.contributes(all):
			err = errors.New("no part of it is in the pinned sources: give it a match line and a source of its own")
		case !missing:
			err = text.verify(all)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", p, err))
		}
	}
	b := pinned
	switch {
	case page:
		b = observed
	case missing:
		b = cited
	case other:
		b = checkedOut
	}
	return b, errors.Join(errs...)
}
