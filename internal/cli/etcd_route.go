package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/remediate/session"
)

// reachesEtcd marks the --ssh of a command that uses a node only as a way to etcd.
const reachesEtcd = "ktriage.dev/reaches-etcd"

// addEtcdSSH adds --ssh to a command that works on etcd. The command must run in [app.onEtcd].
func (f *sourceFlags) addEtcdSSH(fs *pflag.FlagSet) {
	fs.Var(sshValue{&f.etcdSSH}, "ssh", "reach etcd through a control-plane node and with its certificates, by ssh and sudo -n; or name its `host`: --ssh=cp-1")
	flag := fs.Lookup("ssh")
	flag.NoOptDefVal, flag.Annotations = chooseHosts, map[string][]string{reachesEtcd: {"true"}}
}

// onEtcd does a command's work by the route that its flags choose. If they choose none and this machine cannot reach etcd, it offers
// the routes that can do the work. Without a terminal, it names their commands.
func (a *app) onEtcd(cmd *cobra.Command, f *sourceFlags, work func() error) error {
	if f.etcdSSH.On {
		hangUp, err := a.RelayEtcd(cmd.Context(), &f.Options, f.etcdSSH)
		if err != nil {
			return err
		}
		defer hangUp()
	}
	err := work()
	noRoute, isUnreached := errors.AsType[*session.NoRoute](err)
	if !isUnreached {
		return err
	}
	isUnattended, _ := cmd.Flags().GetBool("yes")
	routes := fix.RouteChooser{Env: a.Env, MayAsk: a.isInteractive() && !isUnattended}
	route, hangUp, err := routes.Open(cmd.Context(), &f.Options, noRoute, func(route command.Route) string {
		return a.Connection.Command(sameCommand(cmd).With(route.Flags()...).String())
	})
	if err != nil {
		return err
	}
	defer hangUp()
	if err := cmd.Flags().Parse(route.Flags()); err != nil { // for the commands that the work prints
		return err
	}
	a.connect(cmd)
	return work()
}

// sameCommand returns the arguments of a recipe's command, without the flags of the connection and without credentials.
func sameCommand(cmd *cobra.Command) command.Args {
	args := command.Args{cmd.Parent().Name(), cmd.Name()}
	if isApply := !cmd.Parent().HasParent(); isApply {
		args = command.Args{cmd.Name()}.With(cmd.Flags().Args()...)
	}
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

// etcdRelay is the far end of that --ssh.
func (a *app) etcdRelay() *cobra.Command {
	cmd := &cobra.Command{
		Use:    run.RelayCommand,
		Short:  "Relay requests to etcd from standard input, as the far end of --ssh",
		Hidden: true,
		Args:   noArgs,
		Run:    func(*cobra.Command, []string) { a.ServeEtcdRelay() },
	}
	cmd.Flags().Bool(run.PeerFlag, false, "be the far end of --ssh")
	_ = cmd.MarkFlagRequired(run.PeerFlag)
	return cmd
}
