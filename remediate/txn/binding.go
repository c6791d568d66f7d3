package txn

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// A Binding says exactly what a preview has shown. It has an entry for each file, object or step of a recipe that is changed.
// A plan compares the binding of its preview with that of the change which is about to be made.
type Binding map[string]Delta

// A Delta has the UID of an object, and digests of the lines that a change removes and adds.
type Delta struct{ UID, Removed, Added string }

// Reversed returns the delta of the undo.
func (d Delta) Reversed() Delta { return Delta{UID: d.UID, Removed: d.Added, Added: d.Removed} }

// Add binds the change of a file or object. Lines that stay are left out, so an earlier step may edit another setting.
// Pass nil for after if the new content differs each time, as a new certificate does.
func (b *Binding) Add(subject, uid string, before, after []byte) {
	removed, added := sha256.New(), sha256.New()
	_, hunks, _ := strings.Cut(string(diff.Diff("", before, "", after)), "\n@@")
	for line := range strings.Lines(hunks) {
		switch line[0] {
		case '-':
			fmt.Fprint(removed, line[1:])
		case '+':
			fmt.Fprint(added, line[1:])
		}
	}
	if *b == nil {
		*b = Binding{}
	}
	(*b)[subject] = Delta{UID: uid, Removed: fmt.Sprintf("%.16x", removed.Sum(nil)), Added: fmt.Sprintf("%.16x", added.Sum(nil))}
}

// A Shown is a preview as the operator gets it.
type Shown struct {
	// Host is that of --ssh, if the preview comes from there.
	Host string
	// Diff is the change itself: a unified diff, or sentences. Text has the notes on it.
	Diff, Text  string
	TestObjects canary.Footprint
	Binding     Binding
	// MayRunTogether is that of a [Replica].
	MayRunTogether bool
}

func (s Shown) String() string {
	if len(s.TestObjects) == 0 {
		return s.Diff + s.Text
	}
	return s.Diff + s.Text + "for the tests, creates and deletes " + clean(s.TestObjects.String()) + "\n"
}

// An Operator confirms changes. It is a person at a terminal, the near end of --ssh, or a plan that a person has confirmed.
type Operator interface {
	// Show gets each preview, also in a dry run.
	Show(Shown) error
	// Confirm asks about the last preview.
	Confirm(context.Context) bool
	// Decide asks whether to take a risk, such as going on after an edit that was not verified.
	Decide(ctx context.Context, question string) bool
}

// Terminal is the Operator at a console.
type Terminal struct{ *console.Console }

// Show implements Operator.
func (t Terminal) Show(preview Shown) error {
	_, err := io.WriteString(t.Stdout, preview.String())
	return err
}
