package cli

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/config/settings"
	"github.com/ktriage/ktriage/internal/run"
)

// configured marks commands that have none of the flags that can be set, and
// need the configuration all the same.
const configured = "ktriage.dev/configured"

// notASetting marks a flag that shares only its name with a setting.
const notASetting = "ktriage.dev/not-a-setting"

// configure loads the configuration and sets the flags that are not on the command line.
func (a *app) configure(cmd *cobra.Command) (err error) {
	fs := cmd.Flags()
	if err := checkProbe(fs); err != nil {
		return err
	}
	names := slices.DeleteFunc(config.Flags(), func(name string) bool {
		return fs.Lookup(name) == nil || fs.Lookup(name).Annotations[notASetting] != nil
	})
	isRepair := cmd.Annotations[sameAsFix] != "" || (cmd.HasParent() && cmd.Parent().Name() == "fix") // its diffs need the redaction patterns
	if cmd.Annotations[configured] == "" && len(names) == 0 && !isRepair {
		return nil
	}
	file, _ := fs.GetString("config")
	if a.Config, err = settings.Load(file, a.Getenv); err != nil {
		return err
	}
	a.unregisterPatterns()
	a.unregisterPatterns = redact.Register(a.Config.Patterns())
	a.setBy = map[string]string{}
	// These two select the section of the file that applies to the rest.
	if err := a.applySettings(fs, "kubeconfig", "context"); err != nil {
		return err
	}
	if err := a.Config.UseContext(func() string { return currentContext(fs) }); err != nil {
		return err
	}
	return a.applySettings(fs, names...)
}

func (a *app) applySettings(fs *pflag.FlagSet, names ...string) (err error) {
	for _, name := range names {
		switch f := fs.Lookup(name); {
		case f == nil || a.setBy[name] != "":
		case f.Changed:
			a.setBy[name] = "--" + name
		default:
			if a.setBy[name], err = a.Config.Apply(name, f.Value.Set); err != nil {
				return err
			}
		}
	}
	return nil
}

// currentContext returns the command's kubeconfig context. With --from, only an explicit one counts.
func currentContext(fs *pflag.FlagSet) string {
	if name, err := fs.GetString("context"); err != nil || name != "" || fs.Changed("from") {
		return name
	}
	path, _ := fs.GetString("kubeconfig")
	return run.ReadContexts(path).Current
}
