package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// planRecipe makes a recipe's plan, and returns the session for the caller to close. If etcd can only be reached through
// its pods, it offers that route on a terminal, and otherwise names the command that takes it.
func (a *app) planRecipe(cmd *cobra.Command, f *recipeFlags, r *remediate.Recipe) (*maintain.Session, *remediate.Plan, error) {
	s, err := maintain.NewSession(cmd.Context(), a.Env, f.source.options(), f.stateDir)
	if err != nil {
		return nil, nil, err
	}
	s.Verbose = f.verbose
	s.Cluster = a.wanted
	p, err := f.plan(cmd.Context(), s, r)
	if err == nil {
		return s, p, nil
	}
	s.Close()
	needsExec, found := errors.AsType[*maintain.NeedsExec](err)
	if !found {
		return nil, nil, err
	}
	if f.opts.File != "" { // through exec, the snapshot would stay on the node
		return nil, nil, refused(needsExec.Cause)
	}
	if a.isInteractive() && !f.yes {
		a.Note("%v", needsExec)
		if a.Ask(cmd.Context(), "Run etcdctl in etcd's pods instead (--etcd-via exec)?") {
			if err := cmd.Flags().Set("etcd-via", "exec"); err != nil {
				return nil, nil, err
			}
			a.connect(cmd)
			return a.planRecipe(cmd, f, r)
		}
	}
	line := a.Connection.Command(sameCommand(cmd).With(command.Route{Exec: true}.Flags()...).String())
	hint := "this runs etcdctl in etcd's pods instead, and needs no certificate:\n  " + line
	return nil, nil, coded{usererr.Hint(errors.New(needsExec.Error()), hint), ExitRefused}
}

// sameCommand returns the arguments of a command, without the flags of the connection and without credentials.
func sameCommand(cmd *cobra.Command) command.Args {
	args := command.Args{cmd.Name()}.With(cmd.Flags().Args()...)
	omitted := slices.Concat(inheritedKube, inheritedEtcd, inheritedOwn, []string{"etcd-password"})
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if !slices.Contains(omitted, flag.Name) {
			args = args.With(asArgument(flag))
		}
	})
	return args
}

func asArgument(flag *pflag.Flag) string {
	value := flag.Value.String()
	if list, isList := flag.Value.(pflag.SliceValue); isList {
		value = strings.Join(list.GetSlice(), ",")
	}
	if flag.NoOptDefVal == value {
		return "--" + flag.Name
	}
	return "--" + flag.Name + "=" + value
}
