package command

import (
	"errors"
	"io"

	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/edit"
)

// A Fix is one run of ktriage fix that makes a change. It is a step of a plan.
type Fix struct {
	Action edit.Action
	Route  Route
	// ClusterID, if set, is the only cluster that it may change.
	ClusterID string
}

// Args returns the arguments of the command, without the flags that select the cluster.
func (f Fix) Args() Args {
	args := Args(f.Action.Args()).With(f.Route.Flags()...)
	if f.ClusterID != "" {
		args = args.With("--" + ClusterIDFlag + "=" + f.ClusterID)
	}
	return args
}

// IsRelayed reports whether the fix runs on this machine, and uses the host of --ssh only as a way to etcd.
func (f Fix) IsRelayed() bool {
	_, isResumed := f.Action.(*edit.Resumption)
	recipe, isRecipe := f.Action.(*edit.Recipe)
	return f.Route.SSH && (isResumed || (isRecipe && recipe.ID != edit.ReplaceMember))
}

// Bound returns the fix as [Bind] prints it.
func (f Fix) Bound(clusterID string) Fix {
	if f.Args().needsClusterID() {
		f.ClusterID = clusterID
	}
	return f
}

var errNoStep = errors.New("it is not a change that ktriage fix makes in a plan")

// DecodeFix reverses [Fix.Args], with the flags of the command line. It is for text that comes from outside the planner:
// the journal of a plan, and a remedy in data.
func DecodeFix(args Args) (fix Fix, _ error) {
	if len(args) < 2 || !args.Is("fix") {
		return fix, errNoStep
	}
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	fs.SetOutput(io.Discard)
	read := edit.AddFlags(fs, args[1])
	if read == nil {
		return fix, errNoStep
	}
	var access edit.Access
	var isSingleMember bool
	if fs.Lookup(edit.SingleMemberFlag) == nil {
		fs.BoolVar(&isSingleMember, edit.SingleMemberFlag, false, "")
	} else { // only a recipe has that flag already
		access.AddFlags(fs)
	}
	namespace := fs.StringP("namespace", "n", "", "")
	via := fs.String(viaExec.Name, "", "")
	fs.StringSliceVar(&fix.Route.Hosts, "ssh", nil, "")
	fs.StringVar(&fix.ClusterID, ClusterIDFlag, "", "")
	err := fs.Parse(args[2:])
	if err == nil {
		fix.Action, err = read(fs.Args(), *namespace)
	}
	if err != nil {
		return fix, err
	}
	fix.Route.SSH = len(fix.Route.Hosts) > 0
	fix.Route.Exec = *via == viaExec.Value
	switch action := fix.Action.(type) {
	case *edit.Recipe:
		action.Access = access
	case *edit.File:
		action.SingleMember = isSingleMember
	case *edit.Undo:
		action.SingleMember = isSingleMember
	}
	if !isStep(fix.Action) {
		return fix, errNoStep
	}
	return fix, nil
}

// isStep reports whether a plan may contain an action.
func isStep(action edit.Action) bool {
	switch a := action.(type) {
	case *edit.Undo:
		return !a.List
	case *edit.TakeBack:
		return a.ID != ""
	case *edit.SnapshotRestore: // only the operator may decide to restore
		return false
	}
	return true
}

// A Diagnosis is a run of ktriage doctor, with what it reads besides the usual.
type Diagnosis struct {
	Route      Route
	Deep, Logs bool
}
