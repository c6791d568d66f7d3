package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// commandSynonyms maps commands known from other tools to ktriage's.
var commandSynonyms = map[string]string{
	"status": "doctor", "analyze": "doctor", "analyse": "doctor", "diagnose": "doctor", "health": "doctor",
	"check": "doctor", "scan": "doctor", "run": "doctor", "logs": "doctor --logs", "node": "doctor --node",
	"pods": "pending", "certificates": "certs", "rbac": "permissions", "monitor": "watch", "metrics": "vitals",
	"collect": "capture", "dump": "capture", "record": "capture", "rules": "checks", "list": "checks",
	"search": "explain", "describe": "explain", "repair": "fix", "remediate": "fix",
	"upgrade": "doctor --upgrade-to VERSION", "undo": "fix undo", "rollback": "fix undo", "ssh": "doctor --ssh", "wait": "doctor --wait 5m",
	"backup": "etcd snapshot FILE", "etcd backup": "etcd snapshot FILE", "etcd defragment": "etcd defrag", "etcd check": "etcd perf",
	"etcd health": "etcd status", "etcd endpoint": "etcd status", "etcd member": "etcd status",
	"etcd members": "etcd status", "etcd alarm": "etcd status",
	"restore": "etcd restore-runbook SNAPSHOT", "etcd restore": "etcd restore-runbook SNAPSHOT",
}

// flagSynonyms does the same for flags.
var flagSynonyms = map[string]string{
	"file": "from", "filename": "from", "input": "from", "format": "output", "json": "output json",
	"yaml": "output yaml", "no-color": "color never", "check": "only", "component": "only", "filter": "only",
}

// onlyGroups reports whether a command's first argument must be a subcommand. fix and plan have their own error for a mistyped recipe.
func onlyGroups(cmd *cobra.Command) bool { return cmd.HasSubCommands() && !takesRecipe(cmd) }

// stranger reports an unknown subcommand.
func stranger(cmd *cobra.Command, name string) error {
	said, hint := fmt.Sprintf("unknown command %q", name), "see "+cmd.CommandPath()+" --help"
	if cmd.HasParent() {
		said += fmt.Sprintf(" for %q", cmd.CommandPath())
	}
	if meant := suggestCommand(cmd, name); meant != "" {
		hint = "did you mean " + cmd.Root().CommandPath() + " " + meant + "?"
	}
	return usererr.Usage(usererr.Hint(errors.New(said), hint))
}

func suggestCommand(parent *cobra.Command, name string) string {
	prefix := ""
	if parent.HasParent() {
		prefix = parent.Name() + " "
	}
	if meant := commandSynonyms[prefix+name]; meant != "" {
		return meant
	}
	for _, id := range []string{name, "etcd-" + name} {
		if _, ok := remediate.Find(edit.RecipeID(id)); ok {
			return "fix " + id
		}
	}
	if strings.ContainsAny(name, "./") {
		return "doctor FILE"
	}
	var names []string
	for _, c := range parent.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	if near := config.Nearest(name, names); near != "" {
		return prefix + near
	}
	return ""
}

// flagError adds a hint to an error in the flags.
func flagError(cmd *cobra.Command, err error) error {
	if args := cmd.Flags().Args(); onlyGroups(cmd) && len(args) > 0 {
		return stranger(cmd, args[0]) // the flag belongs to the command that was meant
	}
	if c, ok := errors.AsType[credentialError](err); ok {
		err = c // without the value, which the flag's own error repeats
	}
	hint := "see " + cmd.CommandPath() + " --help"
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		// A long flag with a single dash is read as a group of shorthands.
		name := cmp.Or(unknown.GetSpecifiedShortnames(), unknown.GetSpecifiedName())
		switch meant, program := suggestFlag(cmd.Flags(), name), cmd.Root().CommandPath(); {
		case name == "watch" || name == "w" || name == "follow":
			hint = program + " watch reports problems as they come and go, and " + program + " top shows them live"
		case cmd.Flags().Lookup("verbose") != nil && (name == "v" || isLevel(cmd, name)):
			hint = noLevel
		case name == "from" && meant != name:
			hint = "to diagnose files, run " + program + " doctor FILE"
		case meant != "":
			hint = "did you mean --" + meant + "?"
		}
	}
	if bad, ok := errors.AsType[*pflag.InvalidValueError](err); ok && bad.GetFlag().Value.Type() == "bool" {
		name := "--" + bad.GetFlag().Name
		if short := bad.GetFlag().Shorthand; short != "" {
			name = "-" + short + " (" + name + ")"
		}
		err, hint = fmt.Errorf("%s is true or false, got %q", name, bad.GetValue()), "give the flag without a value"
		if bad.GetFlag().Name == "verbose" {
			hint = noLevel
		}
	}
	return usererr.Usage(usererr.Hint(err, hint))
}

const noLevel = "-v takes no level"

// isLevel reports whether a word is a number after -v, as kubectl takes it.
func isLevel(cmd *cobra.Command, word string) bool {
	return cmd.Flags().Changed("verbose") && strings.Trim(word, "0123456789") == ""
}

func suggestFlag(fs *pflag.FlagSet, name string) string {
	for _, meant := range []string{"etcd-" + name, flagSynonyms[name]} {
		if flag, _, _ := strings.Cut(meant, " "); fs.Lookup(flag) != nil {
			return meant
		}
	}
	var names []string
	fs.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return config.Nearest(name, names)
}

// strayValue rejects an argument that is no file and seems to be meant for a flag.
func strayValue(cmd *cobra.Command, arg string) error {
	if isInput(arg) || strings.Contains(arg, "/") {
		return nil
	}
	fs, hint := cmd.Flags(), ""
	switch {
	case isLevel(cmd, arg):
		hint = noLevel
	case fs.Lookup("only") != nil && slices.Contains(collectors.Components, collectors.Component(arg)):
		hint = "did you mean --only " + arg + "?"
	case fs.Changed("ssh"):
		hint = "hosts follow an equals sign: --ssh=" + command.Quote(arg)
	case fs.Lookup("ssh") != nil && fs.Changed("node"):
		hint = "--node checks the machine that it runs on; for another, use --ssh=" + command.Quote(arg)
	default:
		return nil
	}
	return usererr.Hint(usererr.Usagef("%s: no such file or directory", arg), hint)
}
