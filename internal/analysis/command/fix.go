package command

import (
	"cmp"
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

// Bound returns the fix as [Bind] prints it.
func (f Fix) Bound(clusterID string) Fix {
	if f.Args().needsClusterID() {
		f.ClusterID = clusterID
	}
	return f
}

var errNoStep = errors.New("it is not a change that ktriage fix makes in a plan")

// DecodeFix reverses [Fix.Args], with the flags of the command line. It is for text that comes from outside the planner:
// the journal of a plan, and the template of a remedy.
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
		if action.List {
			return fix, errNoStep
		}
	case *edit.TakeBack:
		if action.ID == "" {
			return fix, errNoStep
		}
	case *edit.SnapshotRestore: // only the operator may decide to restore
		return fix, errNoStep
	}
	return fix, nil
}

// A Diagnosis is a run of ktriage doctor, with what it reads besides the usual.
type Diagnosis struct {
	Route      Route
	Deep, Logs bool
}

// readRuns sets the line's Fixes or its Diagnosis from an expanded template.
func (r *renderer) readRuns(text string) {
	runs := parseArgs(text)
	if len(runs) == 1 && runs[0].Is("doctor") {
		r.Diagnosis = &Diagnosis{Route: runs[0].Route(), Deep: runs[0].Has("deep"), Logs: runs[0].Has("logs")}
		return
	}
	var fixes []Fix
	for _, args := range runs {
		fix, err := DecodeFix(args)
		if err != nil { // such as a dry run
			return
		}
		if recipe, isRecipe := fix.Action.(*edit.Recipe); isRecipe && recipe.ID != edit.ReplaceMember && recipe.Access.Kubeconfig == "" {
			recipe.Access.Store = cmp.Or(recipe.Access.Store, r.value(etcdStore))
		}
		fixes = append(fixes, fix)
	}
	r.Fixes = fixes
}
