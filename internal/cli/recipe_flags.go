package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// recipeFlags are the flags of plan, apply and fix.
type recipeFlags struct {
	source   sourceFlags
	stateDir string
	opts     remediate.Options
	settle   *pflag.Flag
	yes      bool
	dryRun   bool
	verbose  bool
}

func (f *recipeFlags) addReach(fs *pflag.FlagSet) {
	f.source.addReach(fs)
	f.source.Window, f.source.Timeout = 0, remediate.LookFor
	hideCredentials(fs)
	f.addStateDir(fs)
	fs.StringVar(&f.source.HostRoot, "host-root", "", "`directory` where the node's root is mounted, if ktriage runs in a container")
	fs.BoolVar(&f.dryRun, "dry-run", false, "show what would be done, and do nothing")
}

func (f *recipeFlags) addVerbose(fs *pflag.FlagSet) {
	fs.BoolVarP(&f.verbose, "verbose", "v", false, "show each step's manual command and safety checks")
}

func (f *recipeFlags) addStateDir(fs *pflag.FlagSet) {
	fs.StringVar(&f.stateDir, "state-dir", "", "`directory` for plans, journals, locks and snapshots; /var/lib/ktriage for root, else $XDG_STATE_HOME/ktriage or ~/.local/state/ktriage")
}

// hideCredentials makes of a flag that takes a credential one that refuses it:
// all who are on the machine can read it in the list of processes.
func hideCredentials(fs *pflag.FlagSet) {
	token := fs.Lookup("token")
	token.Value, token.Hidden = refusing{}, true
}

func (f *recipeFlags) addOptions(fs *pflag.FlagSet) {
	o := &f.opts
	o.Settle, o.SettleLimit = remediate.DefaultSettle, remediate.DefaultSettleLimit
	fs.StringSliceVar(&o.Members, "members", nil, "only these `members`, by name")
	fs.StringVar(&o.Rule, "rule", "", "defragment a member if this CEL `expression` over size, inUse, free, quota, usage, fragmentation, KiB, MiB, GiB is true (default "+remediate.DefaultRule+")")
	fs.StringSliceVar(&o.Objects, "objects", nil, "only these `objects`, as kind/name: validatingwebhookconfiguration/policy")
	fs.Var(durationValue{&o.OlderThan}, "older-than", "events-prune: only Events that last occurred longer ago (default "+remediate.DefaultOlderThan.String()+")")
	fs.StringSliceVar(&o.Namespaces, "namespaces", nil, "delete only the Events of these `namespaces`")
	fs.BoolVar(&o.DeleteEvents, "delete-events", false, "etcd-nospace: also delete all Events, or those of --namespaces")
	fs.StringSliceVar(&o.Reasons, "reasons", nil, "events-prune: only Events for these `reasons`")
	fs.IntVar(&o.Rate, "rate", 0, fmt.Sprintf("events-prune: maximum `deletions` per second (default %d)", remediate.DefaultRate))
	fs.StringVar(&o.To, "to", "", "the `member` to transfer leadership to")
	fs.StringVar(&o.File, "file", "", "the `file` to save a snapshot to; by default in the state directory")
	fs.Var(durationValue{&o.Keep}, "keep", "how much history a compaction leaves (default "+remediate.DefaultKeep.String()+")")
	fs.BoolVar(&o.Aggressive, "aggressive", false, "compact all history: every watch and paged list restarts")
	fs.StringVar(&o.Window, "window", "", "when a step may begin, in UTC: `01:00-05:00`, or sat,sun 22:00-04:00")
	_ = fs.SetAnnotation("window", notASetting, []string{"true"})
	fs.Var(durationValue{&o.MinInterval}, "min-interval", "skip members that were defragmented more recently")
	fs.Var(durationValue{&o.MaxStall}, "max-stall", "refuse a step whose estimated pause is longer")
	f.settle = fs.VarPF(durationValue{&o.Settle}, "settle", "", "minimum pause between members; etcd-nospace pauses only if this is set")
	fs.Var(durationValue{&o.SettleLimit}, "settle-timeout", "maximum wait for all members to be healthy after a step")
	fs.Var(durationValue{&o.RequireSnapshot}, "require-snapshot", "refuse unless the state directory holds a snapshot of this cluster at most this old")
	fs.Int64Var(&o.Quota, "quota-backend-bytes", 0, "etcd's quota in `bytes`, for members that do not report it")
	fs.BoolVar(&o.NoSnapshot, "no-snapshot", false, "save no snapshot first")
	fs.BoolVar(&o.AllowSmall, "allow-single-member", false, "proceed with fewer than three voting members; all clients pause")
	fs.BoolVar(&o.AllowDown, "allow-down", false, "proceed with a member down, if quorum survives pausing another (etcd-nospace: if there is quorum)")
	fs.BoolVar(&o.AssumeDown, "assume-down", false, "remove a member even if the leader's metrics are unavailable to confirm that it is down")
	fs.BoolVar(&o.DiscardLocalWrites, "discard-local-writes", false, "etcd-member-replace: join the cluster even if it lacks writes that this node's database has")
	fs.BoolVar(&o.WithoutKubernetes, "without-kubernetes", false, "proceed even if the API server is down")
}

func recipeNames() string {
	var out []string
	for _, r := range remediate.Recipes {
		out = append(out, r.ID)
	}
	return strings.Join(out, ", ")
}

// recipe returns the recipe that the arguments name.
func recipe(args []string) (*remediate.Recipe, error) {
	if len(args) != 1 {
		hint := "the recipes are " + recipeNames()
		if len(args) == 2 && areInputs(args[1:]) { // not read as one: it may be meant as a snapshot's or a plan's destination
			hint = "to preview the recipe on a capture, use --from " + command.Quote(args[1])
		}
		return nil, usererr.Hint(usererr.Usagef("expected one recipe, got %d arguments", len(args)), hint)
	}
	r, ok := remediate.Find(args[0])
	if !ok {
		return nil, usererr.Hint(usererr.Usagef("there is no recipe %q", args[0]), "the recipes are "+recipeNames())
	}
	return r, nil
}

// optionsFor returns the options with a recipe's defaults. The pause between members lets clients recover, but under
// NOSPACE it only prolongs the outage. Each step still waits until every member is healthy.
func (f *recipeFlags) optionsFor(r *remediate.Recipe) remediate.Options {
	o := f.opts
	if r == &remediate.NoSpace && !f.settle.Changed {
		o.Settle = 0
	}
	return o
}

// plan makes a plan with the options of the flags.
func (f *recipeFlags) plan(ctx context.Context, s *maintain.Session, r *remediate.Recipe) (*remediate.Plan, error) {
	if err := f.opts.Check(); err != nil {
		return nil, usererr.Usage(err)
	}
	if s.ViaExec && f.opts.File != "" {
		return nil, usererr.Usagef("--file cannot be used with --etcd-via exec: the snapshot stays in the member's data directory")
	}
	p, err := s.Plan(ctx, r, f.optionsFor(r))
	return p, refused(err)
}
