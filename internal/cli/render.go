package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) render() *cobra.Command {
	var out outputFlags
	var files savedFiles
	cmd := &cobra.Command{
		Use:   "render FILE",
		Short: "Convert a saved report to another format",
		Long: `Convert a report saved by doctor -o json or -o yaml. No check is run again. FILE
can be - for standard input.

Exit codes: 0, or 64 if FILE is not a report.`,
		Example: `  ktriage render -o html report.json > report.html
  ktriage render -o sarif report.json
  ktriage doctor -o json | tee report.json | ktriage render -`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			args, err := files.or(args)
			if err != nil {
				return err
			}
			if len(args) != 1 {
				return usererr.Hint(usererr.Usagef("render takes one saved report, got %d arguments", len(args)),
					"see "+cmd.CommandPath()+" --help")
			}
			if err := out.check(); err != nil {
				return err
			}
			rep, err := a.ReadReport("render", args[0])
			if err != nil {
				return err
			}
			return out.write(a, rep)
		},
	}
	files.add(cmd.Flags())
	out.add(cmd.Flags())
	out.addFull(cmd.Flags())
	return cmd
}
