package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/report/diff"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) diff() *cobra.Command {
	var out form
	var look outputFlags
	var failOn string
	var files savedFiles
	cmd := &cobra.Command{
		Use:   "diff FROM TO",
		Short: "Compare two saved reports or captures",
		Long: `Compare two reports saved by doctor -o json, or captures. Show the settings and
objects that changed, and which problems are new, worse, better or gone. One that
could not be checked again is reported as unseen, not as gone. A report can be -
for standard input.

Exit codes count only what is new, worse or unseen: 0 nothing, 1 warning, 2
critical, 3 unseen, 64 usage error. Precedence: critical, unseen, warning.
If the later run reached no component, the exit code is 3 with any --fail-on.`,
		Example: `  ktriage diff monday.json tuesday.json
  ktriage doctor -o json | ktriage diff before.json - -o json`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			args, err := files.or(args)
			if err != nil {
				return err
			}
			if len(args) != 2 {
				return usererr.Hint(usererr.Usagef("diff takes two saved reports, the earlier one first, got %d arguments", len(args)),
					"see "+cmd.CommandPath()+" --help")
			}
			if args[0] == "-" && args[1] == "-" {
				return usererr.Usagef("only one of the two reports can come from standard input")
			}
			bar, err := parseFailOn(failOn)
			if err != nil {
				return err
			}
			if err := out.check(); err != nil {
				return err
			}
			look.format = "text"
			if err := look.check(); err != nil {
				return err
			}
			from, err := a.ReadRun(cmd.Context(), "diff", args[0])
			if err != nil {
				return err
			}
			to, err := a.ReadRun(cmd.Context(), "diff", args[1])
			if err != nil {
				return err
			}
			c := diff.Compare(from, to)
			if err := out.write(a, c, func(bool) string { return render.Changes(c, look.options(a)) }); err != nil {
				return err
			}
			return exitAfterRun(c.Status, bar, to.ReachedNothing())
		},
	}
	files.add(cmd.Flags())
	out.add(cmd.Flags(), "text", "json", "yaml")
	look.addLook(cmd.Flags())
	cmd.Flags().StringVar(&failOn, "fail-on", "warning", "lowest `status` that gives a non-zero exit code: warning, unknown, critical or never")
	return cmd
}
