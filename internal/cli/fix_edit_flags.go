package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/gate"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/session"
	"github.com/ktriage/ktriage/remediate/txn"
)

// editFlags are the flags of plan, apply, fix and their subcommands, apart from those of the action.
type editFlags struct {
	fix.Options
	source sourceFlags
	hosts  []string // of --ssh
}

// fixer returns what carries out the command's action.
func (a *app) fixer(cmd *cobra.Command, f *editFlags) *fix.Fixer {
	options := f.Options
	options.Source = f.source.options()
	options.ClusterNamed = namesCluster(cmd.Flags())
	options.IsOnTerminal = a.isInteractive()
	if !cmd.Flags().Changed("timeout") {
		options.Timeout = 0
	}
	return &fix.Fixer{Env: a.Env, Options: options, Gate: a.sharedGate(), Wanted: a.wanted, ScreenOf: screenOf}
}

// sharedGate returns the gate of this run, which the steps of its plans inherit.
func (a *app) sharedGate() *gate.Gate {
	if a.gate == nil {
		who := session.Identity(a.Version)
		a.gate = &gate.Gate{Agent: "ktriage/" + a.Version, Holder: fmt.Sprintf("%s@%s pid %d", who.User, who.Host, who.PID), Note: a.Note}
	}
	return a.gate
}

func (a *app) addClusterID(fs *pflag.FlagSet) {
	fs.Var(identityValue{&a.wanted}, command.ClusterIDFlag, "refuse to change any other cluster than the one with this `ID`, as a report prints it")
	fs.Func(fix.HolderFlag, "the `name` of the near end of --ssh in the lock", func(name string) error {
		a.sharedGate().Holder = name
		a.gate.IsFarEnd = true
		return nil
	})
	_ = fs.MarkHidden(fix.HolderFlag)
}

type identityValue struct{ to *clusterid.Identity }

func (v identityValue) String() string { return v.to.String() }
func (identityValue) Type() string     { return "string" }

func (v identityValue) Set(text string) (err error) {
	*v.to, err = clusterid.Parse(text)
	return err
}

// addReach adds the flags of a command that may need the API server, etcd and the node's files.
func (f *editFlags) addReach(fs *pflag.FlagSet) {
	f.source.addReach(fs)
	f.source.Window = 0
	f.source.Timeout = remediate.LookFor
	hideCredentials(fs)
	f.addStateDir(fs)
	f.addHostRoot(fs)
	f.addDryRun(fs)
}

// addCluster adds the flags of an edit that needs only the API server.
func (f *editFlags) addCluster(cmd *cobra.Command) {
	addKubeFlags(cmd.Flags(), &f.source.Kube)
	hideCredentials(cmd.Flags())
	f.addStateDir(cmd.Flags())
	f.addTransaction(cmd.Flags())
}

// addNodeEdit adds the flags that every edit on a node has.
func (f *editFlags) addNodeEdit(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.addTransaction(fs)
	f.addNodes(fs)
	f.addHostRoot(fs)
	fs.StringVar(&f.source.Kube.File, "kubeconfig", "", "the kubeconfig `file` of the cluster that the hosts of --ssh must belong to")
	fs.StringVar(&f.source.Kube.Overrides.CurrentContext, "context", "", "the `name` of its context, if that is not the current one")
}

// hideCredentials refuses --token, because every user of the machine could read it in the list of processes.
func hideCredentials(fs *pflag.FlagSet) {
	token := fs.Lookup("token")
	token.Value, token.Hidden = refusing{}, true
}

func (f *editFlags) addVerbose(fs *pflag.FlagSet) {
	fs.BoolVarP(&f.Verbose, "verbose", "v", false, "show each step's manual command and safety checks")
}

func (f *editFlags) addStateDir(fs *pflag.FlagSet) {
	fs.StringVar(&f.StateDirectory, "state-dir", "",
		"`directory` for plans, journals, locks and snapshots; /var/lib/ktriage for root, else $XDG_STATE_HOME/ktriage or ~/.local/state/ktriage")
}

func (f *editFlags) addHostRoot(fs *pflag.FlagSet) {
	fs.StringVar(&f.source.HostRoot, "host-root", "", "`directory` where the node's root is mounted, if ktriage runs in a container")
}

func (f *editFlags) addPreview(fs *pflag.FlagSet) {
	fs.StringArrayVarP(&f.source.From, "from", "f", nil, "preview on this capture `file`, or demo; nothing is saved or applied")
}

func (f *editFlags) addDryRun(fs *pflag.FlagSet) {
	if fs.Lookup("dry-run") == nil {
		fs.BoolVar(&f.DryRun, "dry-run", false, "show what would be done, and do nothing")
	}
}

func (f *editFlags) addConsent(fs *pflag.FlagSet) {
	f.addDryRun(fs)
	fs.BoolVar(&f.Yes, "yes", false, "skip the confirmation prompt")
}

// addRevertConsent adds the flags that allow a risky revert. The configuration cannot set them.
func (f *editFlags) addRevertConsent(fs *pflag.FlagSet) {
	fs.BoolVar(&f.TrustOldKeys, edit.TrustOldKeysFlag, false, "let API servers trust a ServiceAccount key that was replaced; never use this after a leak")
	fs.BoolVar(&f.AllowUnproven, edit.UnprovenFlag, false, "with --yes, also take back a change that no evidence ties to the failure")
	for _, name := range []string{edit.TrustOldKeysFlag, edit.UnprovenFlag} {
		_ = fs.SetAnnotation(name, notASetting, []string{"true"})
	}
}

func (f *editFlags) addTransaction(fs *pflag.FlagSet) {
	f.addConsent(fs)
	fs.DurationVar(&f.Timeout, "timeout", txn.DefaultTimeout, "how long to wait for the edit to take effect before restoring")
	_ = fs.SetAnnotation("timeout", notASetting, []string{"true"})
	fs.Func(fix.EditIDFlag, "the `ID` that a plan has chosen for the edit", f.setEditID)
	_ = fs.MarkHidden(fix.EditIDFlag)
}

// setEditID accepts only what is safe as the name of a file.
func (f *editFlags) setEditID(id string) error {
	if strings.Trim(id, "0123456789abcdef-") != "" {
		return errors.New("want hexadecimal digits and hyphens")
	}
	f.EditID = id
	return nil
}

// addNodes adds the flags of what edits a node's files.
func (f *editFlags) addNodes(fs *pflag.FlagSet) {
	fs.StringSliceVar(&f.hosts, "ssh", nil, "run on these `hosts`, one at a time, with ssh and sudo -n")
	fs.BoolVar(&f.AllowSingleMember, edit.SingleMemberFlag, false, "restart a healthy etcd member with fewer than three voting members; all clients pause")
	fs.BoolVar(&f.ContinueUnverified, "continue-unverified", false, "with --ssh, go on to the next host after a change that could not be verified")
	fs.Func("skip-exercise", "skip the tests with these `names`, which the preview lists; the edit then ends as not verified", f.addSkipped)
	f.addPeer(fs)
}

func (f *editFlags) addPeer(fs *pflag.FlagSet) {
	fs.StringVar(&f.Peer, remoteedit.PeerFlag, "", "be the far end of --ssh, on this `host`")
	_ = fs.MarkHidden(remoteedit.PeerFlag)
	fs.BoolVar(&f.Brief, remoteedit.BriefFlag, false, "print only what a plan needs")
	_ = fs.MarkHidden(remoteedit.BriefFlag)
	fs.BoolVar(&f.HasSuccessor, remoteedit.SuccessorFlag, false, "another node gets the same edit next")
	_ = fs.MarkHidden(remoteedit.SuccessorFlag)
}

func (f *editFlags) addSkipped(names string) error {
	for name := range strings.SplitSeq(names, ",") {
		if !slices.Contains(exercise.Names(), exercise.Name(name)) {
			return fmt.Errorf("want one of %v", exercise.Names())
		}
		f.SkippedExercises = append(f.SkippedExercises, exercise.Name(name))
	}
	return nil
}

func (f *editFlags) check(fs *pflag.FlagSet) error {
	switch i := slices.IndexFunc(f.hosts, func(h string) bool { return !sshnode.Valid(h) }); {
	case fs.Changed("timeout") && f.Timeout <= 0:
		return usererr.Usagef("--timeout must be positive")
	case i >= 0:
		return usererr.Usagef("--ssh: %q is not HOST, USER@HOST or ssh://HOST:PORT", f.hosts[i])
	case fs.Changed("ssh") && len(f.hosts) == 0 && fs.Lookup("ssh").Annotations[reachesEtcd] == nil:
		return usererr.Usagef("--ssh names no host")
	case f.source.HostRoot != "" && len(f.hosts) > 0:
		return usererr.Usagef("--host-root and --ssh cannot be used together")
	}
	return nil
}
