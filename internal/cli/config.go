package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/config/settings"
)

func (a *app) config() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "config",
		Short: "Show the effective configuration",
		Long: `ktriage reads the first of these files that exists:

  --config FILE, or KTRIAGE_CONFIG
  $XDG_CONFIG_HOME/ktriage/ktriage.yaml, or ~/.config/ktriage/ktriage.yaml
  /etc/ktriage/ktriage.yaml

Each may also be named ktriage.yml. Flags override environment variables, which
override the file. Variables are named after flags: KTRIAGE_WINDOW sets
--window.`,
		Example: `  ktriage config view`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return stranger(cmd, args[0])
			}
			return cmd.Help()
		},
		Args: cobra.ArbitraryArgs,
	}
	cmd.AddCommand(a.configView())
	return cmd
}

func (a *app) configView() *cobra.Command {
	var f sourceFlags
	var out form
	var every bool
	cmd := &cobra.Command{
		Use:   "view",
		Short: "Show each effective value and its source",
		Long: `Show the settings, threshold overrides, disabled checks and suppressions for the
current context or --context, each with the flag, variable or line that set it.
The cluster is not contacted and no credential is printed.`,
		Example: `  ktriage config view
  ktriage config view --context prod --all
  ktriage config view --config ./ktriage.yaml -o json`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := out.check(); err != nil {
				return err
			}
			var values []settings.Setting
			for _, name := range config.Flags() {
				value := strings.Trim(cmd.Flags().Lookup(name).Value.String(), "[]")
				values = append(values, settings.Setting{Name: name, Value: value, From: a.setBy[name]})
			}
			doc := a.Config.View(values, a.Now(), every)
			return out.write(a, doc, func(bool) string { return doc.Text() })
		},
	}
	f.add(cmd.Flags(), false)
	f.addPrometheus(cmd.Flags())
	f.addLogs(cmd.Flags(), false)
	var report outputFlags
	var failOn string
	cmd.Flags().StringVar(&report.color, "color", "auto", "")
	cmd.Flags().BoolVar(&report.advice, "advice", false, "")
	cmd.Flags().StringVar(&failOn, "fail-on", "warning", "")
	for _, name := range []string{"color", "advice", "fail-on"} {
		cmd.Flags().Lookup(name).Hidden = true
	}
	cmd.Flags().BoolVar(&every, "all", false, "also show thresholds at their defaults")
	out.add(cmd.Flags(), "text", "json", "yaml")
	return cmd
}
