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
	found, err := x.findReverts(ctx, id != "")
	if err != nil {
		return err
	}
	if x.Wanted.IsZero() { // the change is that of the cluster which was diagnosed
		x.Wanted = found.cluster
	}
	if id == "" {
		return x.listReverts(found.all)
	}
	r, err := chooseRevert(found.all, id)
	if err != nil {
		return err
	}
	if err := x.permitRevert(r); err != nil {
		return err
	}
	return x.revert(ctx, r)
}

// permitRevert refuses a revert that needs more than the usual confirmation.
func (x *Fixer) permitRevert(r run.Revert) error {
	if r.AddsOldKey && !x.TrustOldKeys {
		err := fmt.Errorf("change %s is not taken back: an API server would trust a ServiceAccount key that it does not sign with", r.ID)
		return usererr.Hint(err, "whoever has that key could sign tokens; if no key was replaced because it leaked, add --"+edit.TrustOldKeysFlag)
	}
	if r.IsUnproven && x.Yes && !x.AllowUnproven { // a plan has weighed its steps already, and they run without Yes
		return usererr.Hint(fmt.Errorf("change %s is not taken back: %s", r.ID, edit.UnprovenDoubt), edit.UnprovenHint)
	}
	return nil
}

// A revertCache has the reverts that a diagnosis has found. It lets a step use the diagnosis of its preview.
type revertCache struct {
	all     []run.Revert
	cluster clusterid.Identity
	hosts   []string
	at      time.Time
}

// revertsLast is how long a diagnosis is used again. After that, something may depend on the change.
const revertsLast = time.Minute

// findReverts diagnoses the cluster as doctor does.
func (x *Fixer) findReverts(ctx context.Context, seeksID bool) (revertCache, error) {
	if known := x.reverts; known != nil && slices.Equal(known.hosts, x.hosts) && x.Now().Sub(known.at) < revertsLast {
		return *known, nil
	}
	found := revertCache{hosts: x.hosts, at: x.Now()}
	enabled, err := x.Config.Enabled(nil)
	if err != nil {
		return found, err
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
		return found, err
	}
	if failure := x.Access.Failure(); len(all) == 0 && failure != nil {
		return found, failure
	}
	if len(all) == 0 && run.SawNothing(outcome.Report) {
		return found, usererr.Hint(errors.New("neither the cluster nor a node could be read, so no change was found"), "ktriage doctor shows why")
	}
	x.Access.Dismiss() // a revert on a node does not need the API server
	found.all = all
	found.cluster, _ = clusterid.Parse(outcome.Report.Cluster.ID)
	if x.reverts != nil {
		*x.reverts = found
	}
	return found, nil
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
	switch {
	case i < 0:
		return run.Revert{}, usererr.Hint(fmt.Errorf("%w %q: it was taken back or changed again, or this run cannot see it", errNoChange, id),
			"ktriage fix revert without an ID lists the present changes; for a file in a report from another machine, add --baseline with a healthy report")
	case all[i].IsUnsafe():
		return run.Revert{}, fmt.Errorf("change %s is not taken back: %s", id, all[i].Unsafe)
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
	remote := remoteedit.Command{Name: "fix revert", Edit: []string{"--" + edit.SentEditFlag + "=" + string(sent)}}
	return x.onNodes(ctx, remote, nil, func(ctx context.Context) error { return x.editFile(ctx, &file) })
}

// loginOf returns the host of --ssh that leads to a node, or "". The diagnosis needs no login for the node that it runs on.
func loginOf(node run.RevertNode, hosts []string) string {
	if i := slices.IndexFunc(hosts, func(h string) bool { return h == node.Name || strings.HasSuffix(h, "@"+node.Name) }); i >= 0 && node.IsLocal {
		return hosts[i]
	}
	return node.Login
}
