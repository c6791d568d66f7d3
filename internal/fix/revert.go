package fix

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/remoteedit"
)

// takeBack makes the revert with an ID, or lists the reverts.
func (x *Fixer) takeBack(ctx context.Context, id string) error {
	if id != "" && len(x.Source.From) > 0 {
		return usererr.Usagef("--from only lists the changes in a capture; to take one back, run the command on the cluster")
	}
	all, err := x.findReverts(ctx, id != "")
	if err != nil {
		return err
	}
	if id == "" {
		return x.listReverts(all)
	}
	r, err := chooseRevert(all, id)
	if err != nil {
		return err
	}
	return x.revert(ctx, r)
}

// revertLasts is how long a revert is used as a diagnosis has found it. After that, something may depend on the change.
const revertLasts = time.Minute

// takeBackPlanned looks for a plan's revert again only if it is old, or if an earlier step may have changed its files.
func (x *Fixer) takeBackPlanned(ctx context.Context, planned *run.PlannedRevert) error {
	if now := x.Now(); planned.Found == nil || now.Sub(planned.Seen) >= revertLasts || planned.Seen.Before(x.planChanged) {
		all, err := x.findReverts(ctx, true)
		if err != nil {
			return err
		}
		found, err := chooseRevert(all, planned.ID)
		if err != nil {
			return err
		}
		planned.Found, planned.Seen = &found, now
	}
	return x.revert(ctx, *planned.Found)
}

// permitRevert refuses a revert that is unsafe, or that needs more than the usual confirmation.
func (x *Fixer) permitRevert(r run.Revert) error {
	if r.IsUnsafe() {
		return fmt.Errorf("change %s is not taken back: %s", r.ID, r.Unsafe)
	}
	if r.AddsOldKey && !x.TrustOldKeys {
		err := fmt.Errorf("change %s is not taken back: an API server would trust a ServiceAccount key that it does not sign with", r.ID)
		return usererr.Hint(err, "whoever has that key could sign tokens; if no key was replaced because it leaked, add --"+edit.TrustOldKeysFlag)
	}
	if r.IsUnproven && x.Yes && !x.AllowUnproven { // a plan has weighed its steps already, and they run without Yes
		return usererr.Hint(fmt.Errorf("change %s is not taken back: %s", r.ID, edit.UnprovenDoubt), edit.UnprovenHint)
	}
	return nil
}

// findReverts diagnoses the cluster as doctor does. A change is then made only on that cluster.
func (x *Fixer) findReverts(ctx context.Context, seeksID bool) ([]run.Revert, error) {
	enabled, err := x.Config.Enabled(nil)
	if err != nil {
		return nil, err
	}
	d := run.DoctorOptions{Source: x.Source, Checks: enabled, Baseline: x.Baseline, Node: run.NodeOptions{
		Root: x.Source.HostRoot, Only: x.Source.HostRoot != "", ClusterNamed: x.ClusterNamed,
		SSH: run.SSHOptions{On: len(x.hosts) > 0, Hosts: x.hosts},
	}}
	if dir, err := ObjectJournal(x.Env, x.StateDirectory); err == nil {
		d.Journal = dir
	}
	env := x.Env
	if x.isStep() { // the plan's own diagnosis has written the same notes
		env = env.Quiet()
	}
	all, outcome, err := env.Reverts(ctx, d, seeksID)
	if err != nil {
		return nil, err
	}
	if failure := x.Access.Failure(); len(all) == 0 && failure != nil {
		return nil, failure
	}
	if len(all) == 0 && run.SawNothing(outcome.Report) {
		return nil, usererr.Hint(errors.New("neither the cluster nor a node could be read, so no change was found"), "ktriage doctor shows why")
	}
	x.Access.Dismiss() // a revert on a node does not need the API server
	if x.Wanted.IsZero() {
		x.Wanted, _ = clusterid.Parse(outcome.Report.Cluster.ID)
	}
	return all, nil
}

func (x *Fixer) listReverts(all []run.Revert) error {
	var changes []listedChange
	for _, r := range all {
		changes = append(changes, listedChange{Summaries: r.Changes, Source: r.Source, Refusal: r.Unsafe, Command: x.revertCommand(r)})
	}
	return drawChanges(x.ScreenOf(x.Env), changes).Print(x.Stdout)
}

var errNoChange = errors.New("no change has the ID")

func chooseRevert(all []run.Revert, id string) (run.Revert, error) {
	i := slices.IndexFunc(all, func(r run.Revert) bool { return r.ID == id })
	if i < 0 {
		return run.Revert{}, usererr.Hint(fmt.Errorf("%w %q: it was taken back or changed again, or this run cannot see it", errNoChange, id),
			"ktriage fix revert without an ID lists the present changes; for a file in a report from another machine, add --baseline with a healthy report")
	}
	return all[i], nil
}

// revertCommand returns the command that takes a listed change back.
func (x *Fixer) revertCommand(r run.Revert) string {
	line, hosts := "ktriage fix revert "+r.ID, slices.Clone(x.hosts)
	isLocal := len(r.Nodes) == 1 && r.Nodes[0].IsLocal
	for _, node := range r.Nodes {
		if loginOf(node, x.hosts) == "" && !isLocal && !slices.Contains(hosts, node.Name) {
			hosts = append(hosts, node.Name)
		}
	}
	if r.File != nil && len(hosts) > 0 {
		line += " --ssh=" + command.Quote(strings.Join(hosts, ","))
	}
	return command.Bind(x.Connection.Command(line), x.Wanted.ID())
}

func (x *Fixer) revert(ctx context.Context, r run.Revert) error {
	if err := x.permitRevert(r); err != nil {
		return err
	}
	switch source := term.Clean(r.Source); {
	case !x.isStep():
		fmt.Fprintf(x.Stdout, "taking back change %s, with the values from %s\n", r.ID, source)
	case x.DryRun:
		fmt.Fprintf(x.Stdout, "takes the values from %s\n", source)
	}
	if r.Object != nil {
		return x.changeObjects(ctx, r.Object)
	}
	file, revert := *r.File, *r.Revert
	file.Revert, revert.Found, revert.Modified = &revert, nil, map[string]map[string]time.Time{}
	var hosts, unreached []string
	for _, node := range r.Nodes {
		if login := loginOf(node, x.hosts); login != "" {
			hosts, revert.Modified[login] = append(hosts, login), r.Modified[node.Name]
		}
	}
	isLocal := false
	for _, node := range r.Nodes {
		if node.IsLocal && (len(hosts) == 0 || len(r.Nodes) == 1) {
			isLocal, hosts, revert.Modified[""] = true, nil, r.Modified[node.Name]
		} else if loginOf(node, x.hosts) == "" {
			unreached = append(unreached, node.Name)
		}
	}
	if len(hosts) == 0 && !isLocal {
		return usererr.Hint(fmt.Errorf("change %s is on %s, which this run has not reached", r.ID, checks.List(unreached, 7)), "run "+x.revertCommand(r))
	}
	if len(unreached) > 0 && x.isStep() {
		return fmt.Errorf("change %s is also on %s, which this run has not reached", r.ID, checks.List(unreached, 7))
	}
	if len(unreached) > 0 {
		x.Note("the change stays on %s, which this run has not reached", checks.List(unreached, 7))
	}
	sent, err := json.Marshal(file)
	if err != nil {
		return err
	}
	// The command names the workers first.
	slices.SortStableFunc(hosts, func(a, b string) int { return slices.Index(x.hosts, a) - slices.Index(x.hosts, b) })
	x.hosts = hosts
	remote := remoteedit.Command{Name: "fix revert", Edit: []string{"--" + edit.SentEditFlag + "=" + string(sent)}, MayRunTogether: x.mayRunTogether(&file)}
	return x.onNodes(ctx, remote, nil, func(ctx context.Context) error { return x.editFile(ctx, &file) })
}

// loginOf returns the host of --ssh that leads to a node, or "". The diagnosis needs no login for the node that it runs on.
func loginOf(node run.RevertNode, hosts []string) string {
	if i := slices.IndexFunc(hosts, func(h string) bool { return h == node.Name || strings.HasSuffix(h, "@"+node.Name) }); i >= 0 && node.IsLocal {
		return hosts[i]
	}
	return node.Login
}
