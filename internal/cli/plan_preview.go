package cli

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

func (f *recipeFlags) addPreview(fs *pflag.FlagSet) {
	fs.StringArrayVarP(&f.source.From, "from", "f", nil, "preview on this capture `file`, or demo; nothing is saved or applied")
}

// preview shows the plan that a recipe would have had when a capture was taken.
func (a *app) preview(ctx context.Context, f *recipeFlags, r *remediate.Recipe) error {
	if err := f.opts.Check(); err != nil {
		return usererr.Usage(err)
	}
	if r.Kube {
		return usererr.Usagef("%s needs objects that a capture does not hold; use --dry-run on the cluster", r.ID)
	}
	f.source.Window, f.source.Timeout = 10*time.Second, time.Minute
	o, err := a.Open(ctx, f.source.options())
	if err != nil {
		return err
	}
	defer o.Close()
	p, err := maintain.Preview(ctx, o.Source, o.Meta.StartedAt, r, f.optionsFor(r))
	if _, isMissing := errors.AsType[*collectors.Gap](err); isMissing {
		return usererr.Hint(refused(err), "the capture lacks what the plan needs; use --dry-run on the cluster")
	} else if err != nil {
		return refused(err)
	}
	a.showPlan(command.Connection{}, p, f.verbose)
	a.Note("preview from %s. Nothing was changed. Safety checks that need the live cluster did not run.", o.Name)
	return nil
}
