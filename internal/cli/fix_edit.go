package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain/exercise"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/sequence"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// editCommands are the subcommands of fix.
func (a *app) editCommands() []*cobra.Command {
	return []*cobra.Command{
		a.fixManifest(),
		a.fixKubeconfig(),
		a.fixKubeletConfig(),
		a.fixComponentConfig(),
		a.fixService(),
		a.fixCredentials(),
		a.fixRestartComponent(),
		a.fixCNI(),
		a.fixUnit(),
		a.fixObject(),
		a.fixNodes(),
		a.fixRestartWorkload(),
		a.fixEvict(),
		a.fixRetryWorkloads(),
		a.fixHelmHistory(),
		a.fixPrune(),
		a.fixEtcdRestore(),
		a.fixAdminCertificate(),
		a.fixKubeletCertificate(),
		a.fixRBACDefaults(),
		a.fixThrottle(),
		a.fixCABundle(),
		a.fixFinalizers(),
		a.fixRevert(),
		a.fixUndo(),
	}
}

// openEdit returns the target of a journal entry, for an undo.
func (a *app) openEdit(ctx context.Context, f *editFlags, e *journal.Entry) (txn.Target, error) {
	switch e.Kind {
	case journal.File, journal.Revert:
		return a.editedNode(f).Open(e)
	case journal.Object:
		c, _, err := a.openCluster(ctx, f)
		if err != nil {
			return nil, err
		}
		return c.Open(e)
	}
	return nil, fmt.Errorf("edit %s is of the unknown kind %q", e.ID, e.Kind)
}

const editExitCodes = `Exit codes: 0 done (the message says whether it is verified), 4 refused with
nothing changed, 5 failed or stopped (the message says whether the previous
content was restored), 64 usage error.`

// editFlags are the flags of the subcommands of fix. Those that reach a cluster call addReach, which has --dry-run.
type editFlags struct {
	recipeFlags
	timeout time.Duration
	changes []edit.Change
	hosts   []string // of --ssh
	peer    string   // this host, as the near end of --ssh names it
	nearEnd *remoteedit.NearEnd
	editID  string // chosen by a plan

	continueUnverified bool
	skip               []exercise.Name
}

func (f *editFlags) addTransaction(fs *pflag.FlagSet) {
	if fs.Lookup("dry-run") == nil {
		fs.BoolVar(&f.dryRun, "dry-run", false, "show what would be done, and do nothing")
	}
	fs.BoolVar(&f.yes, "yes", false, "skip the confirmation prompt")
	fs.DurationVar(&f.timeout, "timeout", txn.DefaultTimeout, "how long to wait for the edit to take effect before restoring")
	_ = fs.SetAnnotation("timeout", notASetting, []string{"true"})
	fs.Func(sequence.EditIDFlag, "the `ID` that a plan has chosen for the edit", f.setEditID)
	_ = fs.MarkHidden(sequence.EditIDFlag)
}

// setEditID accepts only what is safe as the name of a file.
func (f *editFlags) setEditID(id string) error {
	if strings.Trim(id, "0123456789abcdef-") != "" {
		return errors.New("want hexadecimal digits and hyphens")
	}
	f.editID = id
	return nil
}

var changeUsage = map[edit.Op]string{
	edit.SetFlag:            "set a flag: `NAME=VALUE`, without dashes",
	edit.RemoveFlag:         "remove the flag `NAME`",
	edit.RenameFlag:         "rename a flag and keep its value: `OLD=NEW`",
	edit.SetGate:            "set a feature gate: `NAME=BOOL`",
	edit.RemoveGate:         "remove the feature gate `NAME`",
	edit.SetImage:           "set the `IMAGE`",
	edit.SetLimit:           "set a resource limit: `NAME=QUANTITY`",
	edit.RemoveLimit:        "remove the limit of the resource `NAME`",
	edit.Mount:              "mount a `PATH` of the node, read-only and at the same path",
	edit.MountWritable:      "mount a `DIRECTORY` of the node, writable and at the same path",
	edit.JoinFlags:          "write each argument \"--name value\" as --name=value",
	edit.PairVolumes:        "give each volumeMount that names no volume the unused one, or a hostPath",
	edit.SetRuntimeKey:      "set a key of the runtime's TOML configuration, or remove it with an empty value: `KEY=VALUE`",
	edit.Untab:              "replace the tabs that indent lines",
	edit.RemoveCopy:         "move out a `FILE` of the manifests directory that defines the same pod",
	edit.DiscardRunning:     "let --remove-copy remove the running file, although the other differs",
	edit.UseData:            "start a sole etcd whose --data-dir is on no volume on the data in this `DIRECTORY`",
	edit.SetServer:          "set the `URL` of the current cluster",
	edit.Set:                "set a field to a YAML value: `PATH=VALUE`",
	edit.Remove:             "remove the field or list item at `PATH`",
	edit.Append:             "add a YAML value to a list: `PATH=VALUE`",
	edit.RollBack:           "give a Deployment or DaemonSet its previous pod template",
	edit.ExemptControlPlane: "let Leases and the control plane's status updates bypass the `WEBHOOK`",
	edit.RemoveLeftover:     "move out this `FILE` of the CNI directory",
	edit.ReleaseLeaked:      "free the addresses that this `DIRECTORY` of host-local reserves for no pod",
	edit.Stop:               "stop the service",
	edit.LimitCPU:           "limit the service to this `PERCENTAGE` of one core",
	edit.CopyFrom:           "create the StorageClass as a copy of this `CLASS`",
	edit.Delete:             "delete the object",
}

// addChanges adds a flag for each operation. They may be repeated, and apply in the order of the command line.
func (f *editFlags) addChanges(fs *pflag.FlagSet, ops ...edit.Op) {
	for _, op := range ops {
		add := func(arg string) error {
			if op.Operands() == 0 && arg != "true" {
				return errors.New("it takes no value")
			}
			c, err := op.Parse(arg)
			f.changes = append(f.changes, c)
			return err
		}
		if op.Operands() == 0 {
			fs.BoolFunc(string(op), changeUsage[op], add)
		} else {
			fs.Func(string(op), changeUsage[op], add)
		}
	}
}

func (a *app) runner(f *editFlags, dir journal.Dir) txn.Runner {
	r := txn.Runner{Gate: a.api, Console: a.Console, Journal: dir, DryRun: f.dryRun, Timeout: f.timeout}
	r.ID = f.editID
	r.OnUnverified = a.step.OnUnverified
	r.OnOutage = a.step.OnOutage
	switch {
	case f.yes:
	case f.peer != "":
		r.Confirm = f.nearEnd.Confirm
	default:
		r.Confirm = a.Confirm
	}
	if f.peer != "" {
		r.OnVerified = f.nearEnd.Verified
		r.OnOutage = f.nearEnd.Outage
		r.UndoFlags = " --ssh=" + command.Quote(f.peer)
	} else if f.source.HostRoot != "" {
		r.UndoFlags = " --host-root " + command.Quote(f.source.HostRoot)
	}
	return r
}

// edited gives the error of an edit its exit code.
func edited(err error) error {
	switch {
	case err == nil || usererr.IsUsage(err):
		return err
	case errors.As(err, new(*txn.Failure)):
		return coded{err, ExitStopped}
	}
	return coded{err, ExitRefused}
}
