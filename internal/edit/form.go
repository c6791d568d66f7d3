package edit

import (
	"errors"
	"fmt"

	"github.com/spf13/pflag"
)

// SingleMemberFlag accepts that an etcd of fewer than three members is down while one restarts.
const SingleMemberFlag = "allow-single-member"

// A Reader makes an action from the flags that have been parsed, the other arguments and the value of --namespace.
type Reader func(args []string, namespace string) (Action, error)

// A form adds the flags of one kind of action to a set.
type form func(*pflag.FlagSet) Reader

// AddFlags adds the flags that say what a subcommand of ktriage fix changes. It returns nil if there is no such subcommand.
func AddFlags(fs *pflag.FlagSet, subcommand string) Reader {
	if id := RecipeID(subcommand); ownFlags[id] != nil {
		return NewRecipe(id).form(fs)
	}
	if add := formOf(subcommand); add != nil {
		return add(fs)
	}
	return nil
}

func formOf(subcommand string) form {
	if add := nodeForm(subcommand); add != nil {
		return add
	}
	switch subcommand {
	case "object":
		return objectForm
	case "nodes":
		return nodesForm
	case "restart-workload":
		return rolloutForm
	case "evict":
		return evictionForm
	case RetryCommand:
		return retryForm
	case HelmHistoryCommand:
		return helmHistoryForm
	case PruneCommand:
		return pruningForm
	case "rbac-defaults":
		return rbacDefaultsForm
	case "throttle":
		return throttleForm
	case "ca-bundle":
		return caBundleForm
	case "finalizers":
		return finalizersForm
	case revertCommand:
		return revertForm
	case "undo":
		return undoForm
	}
	return nil
}

var changeUsage = map[Op]string{
	SetFlag:            "set a flag: `NAME=VALUE`, without dashes",
	RemoveFlag:         "remove the flag `NAME`",
	RenameFlag:         "rename a flag and keep its value: `OLD=NEW`",
	SetGate:            "set a feature gate: `NAME=BOOL`",
	RemoveGate:         "remove the feature gate `NAME`",
	SetImage:           "set the `IMAGE`",
	SetLimit:           "set a resource limit: `NAME=QUANTITY`",
	RemoveLimit:        "remove the limit of the resource `NAME`",
	Mount:              "mount a `PATH` of the node, read-only and at the same path",
	MountWritable:      "mount a `DIRECTORY` of the node, writable and at the same path",
	JoinFlags:          "write each argument \"--name value\" as --name=value",
	PairVolumes:        "give each volumeMount that names no volume the unused one, or a hostPath",
	SetRuntimeKey:      "set a key of the runtime's TOML configuration, or remove it with an empty value: `KEY=VALUE`",
	Untab:              "replace the tabs that indent lines",
	RemoveCopy:         "move out a `FILE` of the manifests directory that defines the same pod",
	DiscardRunning:     "let --remove-copy remove the running file, although the other differs",
	UseData:            "start a sole etcd whose --data-dir is on no volume on the data in this `DIRECTORY`",
	SetServer:          "set the `URL` of the current cluster",
	Set:                "set a field to a YAML value: `PATH=VALUE`",
	Remove:             "remove the field or list item at `PATH`",
	Append:             "add a YAML value to a list: `PATH=VALUE`",
	RollBack:           "give a Deployment or DaemonSet its previous pod template",
	ExemptControlPlane: "let Leases and the control plane's status updates bypass the `WEBHOOK`",
	restrictContainer:  "set the securityContext that the Pod Security level restricted demands of this `CONTAINER`",
	RemoveLeftover:     "move out this `FILE` of the CNI directory",
	ReleaseLeaked:      "free the addresses that this `DIRECTORY` of host-local reserves for no pod",
	Stop:               "stop the service",
	LowerCPUWeight:     "give the service a tenth of the default CPU weight",
	Pause:              "pause the service's processes",
	LimitCPU:           "limit the service to this `PERCENTAGE` of one core",
	Exited:             "start the components that have exited, instead of restarting NAME",
	CopyFrom:           "create the StorageClass as a copy of this `CLASS`",
	Delete:             "delete the object",
}

// addChanges adds a flag for each operation. They may be repeated, and apply in the order of the command line.
func addChanges(fs *pflag.FlagSet, ops ...Op) *[]Change {
	changes := new([]Change)
	for _, op := range ops {
		add := func(arg string) error {
			if op.Operands() == 0 && arg != "true" {
				return errors.New("it takes no value")
			}
			c, err := op.Parse(arg)
			*changes = append(*changes, c)
			return err
		}
		if op.Operands() == 0 {
			fs.BoolFunc(string(op), changeUsage[op], add)
		} else {
			fs.Func(string(op), changeUsage[op], add)
		}
	}
	return changes
}

func noArguments(args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("expected no argument, got %q", args[0])
	}
	return nil
}

func hide(fs *pflag.FlagSet, names ...string) {
	for _, name := range names {
		fs.Lookup(name).Hidden = true
	}
}

func undoForm(fs *pflag.FlagSet) Reader {
	u := new(Undo)
	fs.BoolVar(&u.List, "list", false, "list the edits")
	fs.BoolVar(&u.Keep, "keep", false, "end an unfinished edit, and leave the file or object as it is")
	fs.StringVar((*string)(&u.Scope), scopeFlag, "", "for a plan: undo the edit only if it is in this `scope`")
	hide(fs, scopeFlag)
	return func(args []string, _ string) (Action, error) {
		if len(args) > 1 || (u.List && (u.Keep || len(args) > 0)) {
			return nil, errors.New("expected at most one ID, or --list alone")
		}
		if len(args) == 1 {
			if u.ID = args[0]; u.ID == "" {
				return nil, errors.New("the ID is empty")
			}
		}
		return u, nil
	}
}
