package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/cli/docgen"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// docs writes what the documentation has from the code. It is for ktriage's
// developers, and hidden.
func (a *app) docs() *cobra.Command {
	return &cobra.Command{
		Use:    "docs DIR",
		Short:  "Write the generated part of the documentation",
		Hidden: true,
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usererr.Usagef("docs takes the directory to write to")
			}
			return docgen.Write(args[0], Commands(), sharedFlags())
		},
	}
}

// sharedFlags are the flags that most commands have.
func sharedFlags() *pflag.FlagSet {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	(&sourceFlags{}).add(fs, true)
	return fs
}
