package sequence

import (
	"context"
	"strings"

	"github.com/ktriage/ktriage/remediate/txn"
)

// A subject is a file, an object or a step of a recipe, on a host of --ssh or here.
type subject struct{ host, name string }

// A consent has what the operator has confirmed of one step: the bindings of its previews.
type consent map[subject]txn.Delta

func (c consent) add(preview txn.Shown) {
	for name, delta := range preview.Binding {
		c[subject{preview.Host, name}] = delta
	}
}

// reverse turns the consent to an undo into the consent to repeat the edit.
func (c consent) reverse() {
	for s, delta := range c {
		c[s] = delta.Reversed()
	}
}

// A Difference is how a change differs from the plan's preview. A greater one is more serious.
type Difference int

// The differences.
const (
	// Same includes a change that does less than its preview.
	Same Difference = iota
	// Unshown is a change that the preview could not show, or that follows from an earlier step.
	Unshown
	// Overtaken says that somebody else has changed what was previewed. For example, a colleague has rolled back already.
	Overtaken
)

// compare returns how a change differs from the consent. written has the subjects that the plan has changed so far.
func (c consent) compare(change txn.Shown, written consent) (d Difference) {
	for name, delta := range change.Binding {
		s := subject{change.Host, name}
		confirmed, wasShown := c[s]
		_, wasWritten := written[s]
		switch {
		case wasShown && confirmed == delta:
		case wasShown && !wasWritten:
			return Overtaken
		default:
			d = Unshown
		}
	}
	return d
}

// hasOnAnotherHost reports whether the very same change is confirmed for another host. The preview of a resumed step has
// only the hosts that were interrupted.
func (c consent) hasOnAnotherHost(change txn.Shown) bool {
	for s := range c {
		other := txn.Shown{Host: s.host, Binding: change.Binding}
		if s.host != change.Host && len(change.Binding) > 0 && c.compare(other, nil) == Same {
			return true
		}
	}
	return false
}

// A previewer is the [txn.Operator] of a dry run, which asks nothing.
type previewer struct {
	consent consent
	shown   []txn.Shown
	// printed has what the command has written, and whole has that with the previews in their places.
	printed, whole strings.Builder
}

func (p *previewer) Write(b []byte) (int, error) {
	p.printed.Write(b)
	return p.whole.Write(b)
}

func (p *previewer) Show(preview txn.Shown) error {
	p.consent.add(preview)
	p.shown = append(p.shown, preview)
	p.whole.WriteString(preview.String())
	return nil
}

func (*previewer) Confirm(context.Context) bool        { return false }
func (*previewer) Decide(context.Context, string) bool { return false }

// A deputy is the [txn.Operator] of a step. It confirms what the operator has confirmed with the plan, and asks about the rest.
type deputy struct {
	runner *Runner
	step   int
	// isUnseen says that the plan's preview could not show the step.
	isUnseen, isRecipe bool

	pending txn.Shown
	output  strings.Builder
}

func (d *deputy) Show(preview txn.Shown) error {
	d.pending = preview
	return nil
}

func (d *deputy) Confirm(ctx context.Context) bool {
	change := d.pending
	text := change.String()
	if change.Host == "" { // what the step has printed so far introduces its preview
		text = d.output.String() + text
		d.output.Reset()
	} else {
		text = "on " + change.Host + ":\n" + text
	}
	if ctx.Err() != nil {
		return false
	}
	difference := d.runner.confirmed[d.step].compare(change, d.runner.written)
	if d.isUnseen && difference == Unshown && d.runner.confirmed[d.step].hasOnAnotherHost(change) {
		difference = Same
	}
	if d.isUnseen && d.isRecipe { // its guards and its limit on pauses stand in for a preview
		difference = Same
	}
	if difference != Same && !d.runner.Operator.Reconfirm(ctx, text, difference) {
		return false
	}
	if difference == Same && d.isUnseen && (change.Host == "" || change.String() != "") {
		d.runner.Operator.Show(text)
	}
	d.runner.written.add(change)
	return true
}

func (d *deputy) Decide(ctx context.Context, question string) bool {
	d.runner.Operator.Show(d.output.String()) // it has the reason for the question
	d.output.Reset()
	return d.runner.Operator.Decide(ctx, question)
}
