package commandtest

import (
	"errors"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

var (
	placeInTitle     = lazyregexp.New(`^on (\{node\}|(the|its|this|the affected|an affected|this member's) node|(a|each) (control-plane|etcd) node),|\bon \{node\}`)
	conditionInTitle = lazyregexp.New(`^(if|unless|only if|then) `)
	editor           = lazyregexp.New(`(^|&& )(sudo )?vi |\b(kubectl|oc|systemctl|talosctl|kops)\b[^|&;]* edit `)
	typedCall        = lazyregexp.New(`\bktriage (fix|etcd|certs|host|doctor --node)\b`)
)

// lintStep compares what a remedy declares with what its text says. Only tests read that text.
func lintStep(r checks.Remedy, s advice.Step) error {
	line := s.Line.Text
	switch {
	case line != "" && command.NeedsNode(line) && !s.Place.OnNode():
		return errors.New("needs a node, but declares no place (see Remedy.Where)")
	case placeInTitle().MatchString(r.Title) && r.Where != effect.Described:
		return errors.New("names its place in the title (see Remedy.Where)")
	case line != "" && conditionInTitle().MatchString(r.Title):
		return errors.New("has a condition in its title (see Remedy.If, Unless and Then)")
	case editor().MatchString(line) && !s.NeedsDecision():
		return errors.New("opens an editor, but needs no decision")
	case len(typedCall().FindAllString(line, -1)) != len(s.Line.Calls):
		return errors.New("runs ktriage without the word {ktriage ...}")
	case strings.Contains(line, "sed ") && s.Line.Effect == effect.EditManifest:
		return errors.New("edits a file with sed (see internal/edit)")
	}
	if line == "" && s.Source != "" {
		return nil // moved to a distribution's configuration
	}
	return lintEffect(r, line, s.Line.Effect)
}
