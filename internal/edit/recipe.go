package edit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// A RecipeID names a recipe of package remediate, and its subcommand of ktriage fix.
type RecipeID string

// The recipes.
const (
	Defragment       RecipeID = "etcd-defrag"
	Compact          RecipeID = "etcd-compact"
	EndNoSpace       RecipeID = "etcd-nospace"
	Disarm           RecipeID = "etcd-disarm"
	SaveSnapshot     RecipeID = "etcd-snapshot"
	MoveLeader       RecipeID = "etcd-move-leader"
	ReplaceMember    RecipeID = "etcd-member-replace"
	RemoveMember     RecipeID = "etcd-member-remove"
	OpenWebhook      RecipeID = "webhook-open"
	RemoveAPIService RecipeID = "apiservice-remove"
	PruneEvents      RecipeID = "events-prune"
	RestartLeader    RecipeID = "restart-leader"
)

// ownFlags has the flags that only some recipes take. Every recipe takes the others, which limit it or relax its guards.
var ownFlags = map[RecipeID][]string{
	Defragment:       {"members", "rule", "min-interval", "compact", "keep", "aggressive"},
	Compact:          {"keep", "aggressive"},
	EndNoSpace:       {"file", "no-snapshot", "delete-events", "namespaces", "members", "min-interval"},
	Disarm:           {},
	SaveSnapshot:     {"file", "members", "retain"},
	MoveLeader:       {"to"},
	ReplaceMember:    {"members", "file", "no-snapshot", "assume-down", "discard-local-writes"},
	RemoveMember:     {"members", "file", "no-snapshot", "assume-down"},
	OpenWebhook:      {"objects"},
	RemoveAPIService: {"objects"},
	PruneEvents:      {"older-than", "namespaces", "reasons", "rate"},
	RestartLeader:    {"objects"},
}

// etcdFlags have no effect on a recipe that changes API objects, so its help leaves them out.
var etcdFlags = []string{"max-stall", "settle", "require-snapshot", "quota-backend-bytes", SingleMemberFlag, "allow-down", "without-kubernetes"}

// takes reports whether a recipe has a flag of [RecipeOptions.AddFlags].
func (id RecipeID) takes(flag string) bool {
	for _, names := range ownFlags {
		if slices.Contains(names, flag) {
			return slices.Contains(ownFlags[id], flag)
		}
	}
	return true
}

// A Recipe is a run of a recipe, which makes its own plan from the state that it finds.
type Recipe struct {
	ID      RecipeID
	Options RecipeOptions
	Access  Access
}

// Access says which etcd a recipe of a plan is about, if that is not the one of the diagnosis.
type Access struct {
	// Kubeconfig is /dev/null for an etcd that is reached without Kubernetes.
	Kubeconfig        string
	Endpoints         []string
	CACert, Cert, Key string
	// Store is the resource that has a separate etcd, such as events.
	Store    string
	HostRoot string
}

// NewRecipe returns a run with the default options.
func NewRecipe(id RecipeID) *Recipe {
	r := &Recipe{ID: id, Options: RecipeOptions{SettleLimit: DefaultSettleLimit}}
	if id == ReplaceMember {
		r.Options.Settle = KubeletDelay
	}
	return r
}

// Args returns the arguments of the command.
func (r *Recipe) Args() []string {
	given, usual := *r, NewRecipe(r.ID)
	return slices.Concat([]string{"fix", string(r.ID)}, r.Access.args(), differingFlags(given.Options.AddFlags, usual.Options.AddFlags))
}

// A Resumption continues a recipe from the plan that it has saved.
type Resumption struct {
	File   string
	Access Access
}

// Args returns the arguments of the command.
func (r *Resumption) Args() []string {
	return append([]string{"apply", r.File, "--resume"}, r.Access.args()...)
}

func (a Access) args() []string { return differingFlags(a.AddFlags, new(Access).AddFlags) }

// AddFlags adds the flags of a stored step. On the command line, they are among the connection flags.
func (a *Access) AddFlags(fs *pflag.FlagSet) {
	fs.StringVar(&a.Kubeconfig, "kubeconfig", a.Kubeconfig, "")
	fs.StringSliceVar(&a.Endpoints, "etcd-endpoints", a.Endpoints, "")
	fs.StringVar(&a.CACert, "etcd-cacert", a.CACert, "")
	fs.StringVar(&a.Cert, "etcd-cert", a.Cert, "")
	fs.StringVar(&a.Key, "etcd-key", a.Key, "")
	fs.StringVar(&a.Store, "etcd-store", a.Store, "")
	fs.StringVar(&a.HostRoot, "host-root", a.HostRoot, "")
}

// AddFlags adds a flag for each option that an operator sets. The present values are the defaults.
func (o *RecipeOptions) AddFlags(fs *pflag.FlagSet) {
	fs.StringSliceVar(&o.Members, "members", o.Members, "only these `members`, by name")
	fs.StringVar(&o.Rule, "rule", o.Rule, "defragment a member if this CEL `expression` over size, inUse, free, quota, usage, "+
		"fragmentation, KiB, MiB, GiB is true (default "+DefaultRule+")")
	fs.StringSliceVar(&o.Objects, "objects", o.Objects, "only these `objects`, as kind/name: validatingwebhookconfiguration/policy")
	fs.Var(&o.OlderThan, "older-than", "only Events that last occurred longer ago (default "+DefaultOlderThan.String()+")")
	fs.BoolVar(&o.DeleteEvents, "delete-events", o.DeleteEvents, "also delete all Events, or those of --namespaces")
	fs.StringSliceVar(&o.Namespaces, "namespaces", o.Namespaces, "delete only the Events of these `namespaces`")
	fs.StringSliceVar(&o.Reasons, "reasons", o.Reasons, "only Events for these `reasons`")
	fs.IntVar(&o.Rate, "rate", o.Rate, fmt.Sprintf("maximum `deletions` per second (default %d)", DefaultRate))
	fs.StringVar(&o.To, "to", o.To, "the `member` to transfer leadership to")
	fs.StringVar(&o.File, "file", o.File, "the `file` or directory to save a snapshot to; by default in the state directory")
	fs.IntVar(&o.Retain, "retain", o.Retain, "with a directory, keep only the newest `N` snapshots of this cluster in it")
	fs.BoolVar(&o.Compact, "compact", o.Compact, "first compact the history that is known to be older than --keep")
	fs.Var(&o.Keep, "keep", "how much history a compaction leaves (default "+DefaultKeep.String()+")")
	fs.BoolVar(&o.Aggressive, "aggressive", o.Aggressive, "compact all history: every watch and paged list restarts")
	fs.StringVar(&o.Window, "window", o.Window, "when a step may begin, in UTC: `01:00-05:00`, or sat,sun 22:00-04:00")
	fs.Var(&o.MinInterval, "min-interval", "skip members that were defragmented more recently")
	fs.Var(&o.MaxStall, "max-stall", "refuse a step whose estimated pause is longer")
	fs.Var(&o.Settle, "settle", "minimum pause between members; beside Kubernetes, a defragmentation also waits for its clients to recover")
	fs.Var(&o.SettleLimit, "settle-timeout", "maximum wait for all members to be healthy after a step")
	fs.Var(&o.RequireSnapshot, "require-snapshot", "refuse unless this machine has saved a snapshot of this cluster at most this old")
	fs.Int64Var(&o.Quota, "quota-backend-bytes", o.Quota, "etcd's quota in `bytes`, for members that do not report it")
	fs.BoolVar(&o.NoSnapshot, "no-snapshot", o.NoSnapshot, "save no snapshot first")
	fs.BoolVar(&o.AllowSmall, SingleMemberFlag, o.AllowSmall, "proceed with fewer than three voting members; all clients pause")
	fs.BoolVar(&o.AllowDown, "allow-down", o.AllowDown,
		"proceed with a member down, if quorum survives pausing another (etcd-nospace: if there is quorum)")
	fs.BoolVar(&o.AssumeDown, "assume-down", o.AssumeDown, "remove a member even if the leader's metrics are unavailable to confirm that it is down")
	fs.BoolVar(&o.DiscardLocalWrites, "discard-local-writes", o.DiscardLocalWrites,
		"join the cluster even if it lacks writes that this node's database has")
	fs.BoolVar(&o.WithoutKubernetes, "without-kubernetes", o.WithoutKubernetes, "proceed even if the API server is down")
}

func (r *Recipe) form(fs *pflag.FlagSet) Reader {
	flagsOf(r.Options.AddFlags).VisitAll(func(flag *pflag.Flag) {
		if r.ID.takes(flag.Name) {
			flag.Hidden = slices.Contains(etcdFlags, flag.Name) && !strings.HasPrefix(string(r.ID), "etcd-")
			fs.AddFlag(flag)
		}
	})
	return func(args []string, _ string) (Action, error) {
		if len(args) > 0 {
			return nil, fmt.Errorf("expected one recipe, got %d arguments", len(args)+1)
		}
		return r, nil
	}
}

func flagsOf(add func(*pflag.FlagSet)) *pflag.FlagSet {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	fs.SortFlags = false
	add(fs)
	return fs
}

// differingFlags returns the arguments that turn the values of one set of flags into those of another.
func differingFlags(addGiven, addUsual func(*pflag.FlagSet)) (args []string) {
	usual := flagsOf(addUsual)
	flagsOf(addGiven).VisitAll(func(flag *pflag.Flag) {
		value := flag.Value.String()
		if value == usual.Lookup(flag.Name).DefValue {
			return
		}
		switch v := flag.Value.(type) {
		case pflag.SliceValue:
			value = strings.Join(v.GetSlice(), ",")
		case *Duration:
			value = strings.Replace(value, "m0s", "m", 1)
		}
		args = append(args, "--"+flag.Name)
		if value != flag.NoOptDefVal {
			args = append(args, value)
		}
	})
	return args
}

// LeavesCause reports whether an action only leads the work around a fault, which stays.
func LeavesCause(action Action) bool {
	recipe, isRecipe := action.(*Recipe)
	return isRecipe && recipe.ID == MoveLeader
}
