package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/model/clusterid"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report/view/revertview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// sentEditFlag carries the edit to the far end of --ssh, where the source of the good values may be unknown.
const sentEditFlag = "ssh-edit"

func (a *app) fixRevert() *cobra.Command {
	var f editFlags
	var baseline, sent string
	cmd := &cobra.Command{
		Use:   "revert [ID]",
		Short: "Take back a change to a setting, a file or an API object",
		Long: `Find the change that a report names, show the diff back to the known good state,
ask, apply it and verify. Without an ID, list the changes that can be taken back.

The good state comes from the last healthy run, a healthy replica, a backup on
the node, a previous revision or kubeadm. Run the command where the report was
made. For a file, be root on its node or add --ssh; the API server may be down.

It refuses if the setting has changed again, or if data or credentials may
depend on the change by now. ktriage fix undo takes a revert back.

` + editExitCodes,
		Example: `  ktriage fix revert
  ktriage fix revert 4f2a9c
  ktriage fix revert 4f2a9c --ssh=cp-1,cp-2`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case f.peer != "":
				return a.revertSentEdit(cmd, &f, sent)
			case len(args) > 1:
				return usererr.Usagef("expected at most one ID")
			case len(args) == 1 && len(f.source.From) > 0:
				return usererr.Usagef("--from only lists the changes in a capture; to take one back, run the command on the cluster")
			}
			if err := f.checkNodes(cmd); err != nil {
				return err
			}
			all, err := a.findReverts(cmd, &f, baseline)
			if err != nil {
				return edited(err)
			}
			if len(args) == 0 {
				return a.listReverts(&f, all)
			}
			r, err := chooseRevert(all, args[0])
			if err != nil {
				return edited(err)
			}
			return a.revert(cmd, &f, r)
		},
	}
	f.addReach(cmd.Flags())
	f.addTransaction(cmd.Flags())
	f.addNodes(cmd.Flags())
	cmd.Flags().StringArrayVarP(&f.source.From, "from", "f", nil, "list the changes in this capture `file`; nothing is applied")
	cmd.Flags().StringVar(&baseline, "baseline", "", "take the good state of files from this report or capture `FILE`, in place of the last healthy run")
	cmd.Flags().StringVar(&sent, sentEditFlag, "", "the `edit` that the near end of --ssh has chosen, as JSON")
	_ = cmd.Flags().MarkHidden(sentEditFlag)
	_ = cmd.Flags().SetAnnotation(sentEditFlag, notASetting, []string{"true"})
	return cmd
}

// findReverts diagnoses the cluster as doctor does.
func (a *app) findReverts(cmd *cobra.Command, f *editFlags, baseline string) ([]run.Revert, error) {
	enabled, err := a.Config.Enabled(nil)
	if err != nil {
		return nil, err
	}
	node := nodeFlags{flags: cmd.Flags()}
	node.Root, node.SSH = f.source.HostRoot, run.SSHOptions{On: len(f.hosts) > 0, Hosts: f.hosts}
	node.Only = node.Root != ""
	d := run.DoctorOptions{Source: f.source.options(), Node: node.options(), Checks: enabled, Baseline: baseline}
	if dir, err := maintain.ObjectJournal(a.Env, f.stateDir); err == nil {
		d.Journal = dir
	}
	all, outcome, err := a.Reverts(cmd.Context(), d)
	if err == nil && len(all) == 0 && (a.lacksAccess() || run.SawNothing(outcome.Report)) {
		return nil, usererr.Hint(errors.New("neither the cluster nor a node could be read, so no change was found"), "ktriage doctor shows why")
	}
	if err == nil { // a revert on a node does not need the API server
		a.Access.Dismiss()
		if a.wanted.IsZero() { // the change is that of the cluster which was diagnosed
			a.wanted, _ = clusterid.Parse(outcome.Report.Cluster.ID)
		}
	}
	return all, err
}

func (a *app) listReverts(f *editFlags, all []run.Revert) error {
	var changes []revertview.Change
	for _, r := range all {
		changes = append(changes, revertview.Change{Summaries: r.Changes, Source: r.Source, Refusal: r.Unsafe, Command: a.revertCommand(f, r)})
	}
	return revertview.List(a.screen(), changes).Print(a.Stdout)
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
func (a *app) revertCommand(f *editFlags, r run.Revert) string {
	line, hosts := "ktriage fix revert "+r.ID, slices.Clone(f.hosts)
	isLocal := len(r.Nodes) == 1 && r.Nodes[0].IsLocal
	for _, node := range r.Nodes {
		if loginOf(node, f.hosts) == "" && !isLocal && !slices.Contains(hosts, node.Name) {
			hosts = append(hosts, node.Name)
		}
	}
	if r.File != nil && len(hosts) > 0 {
		line += " --ssh=" + command.Quote(strings.Join(hosts, ","))
	}
	return command.Bind(a.Connection.Command(line), a.wanted.ID())
}

func (a *app) revert(cmd *cobra.Command, f *editFlags, r run.Revert) error {
	ctx := cmd.Context()
	fmt.Fprintf(a.Stdout, "taking back change %s, with the values from %s\n", r.ID, term.Clean(r.Source))
	if r.Object != nil {
		return a.editObjects(ctx, f, func(c *objectedit.Cluster, _ string) (*objectedit.Edit, error) { return c.Plan(ctx, r.Object) })
	}
	file, revert := *r.File, *r.Revert
	file.Revert, revert.Found, revert.Modified = &revert, nil, map[string]map[string]time.Time{}
	var hosts, unreached []string
	for _, node := range r.Nodes {
		if login := loginOf(node, f.hosts); login != "" {
			hosts, revert.Modified[login] = append(hosts, login), r.Modified[node.Name]
		}
	}
	isLocal := false
	for _, node := range r.Nodes {
		if node.IsLocal && (len(hosts) == 0 || len(r.Nodes) == 1) {
			isLocal, hosts, revert.Modified[""] = true, nil, r.Modified[node.Name]
		} else if loginOf(node, f.hosts) == "" {
			unreached = append(unreached, node.Name)
		}
	}
	if len(hosts) == 0 && !isLocal {
		return edited(usererr.Hint(fmt.Errorf("change %s is on %s, which this run has not reached", r.ID, checks.List(unreached, 7)), "run "+a.revertCommand(f, r)))
	}
	if len(unreached) > 0 && a.isStep() {
		return edited(fmt.Errorf("change %s is also on %s, which this run has not reached", r.ID, checks.List(unreached, 7)))
	}
	if len(unreached) > 0 {
		a.Note("the change stays on %s, which this run has not reached", checks.List(unreached, 7))
	}
	sent, err := json.Marshal(file)
	if err != nil {
		return edited(err)
	}
	f.hosts = hosts
	remote := remoteedit.Command{Edit: []string{"--" + sentEditFlag + "=" + string(sent)}}
	return a.onNodes(cmd, f, remote, func(ctx context.Context) error { return a.revertFile(ctx, f, &file) })
}

// loginOf returns the host of --ssh that leads to a node, or "". The diagnosis needs no login for the node that it runs on.
func loginOf(node run.RevertNode, hosts []string) string {
	if i := slices.IndexFunc(hosts, func(h string) bool { return h == node.Name || strings.HasSuffix(h, "@"+node.Name) }); i >= 0 && node.IsLocal {
		return hosts[i]
	}
	return node.Login
}

// revertSentEdit is the far end of --ssh.
func (a *app) revertSentEdit(cmd *cobra.Command, f *editFlags, sent string) error {
	var file edit.File
	decoder := json.NewDecoder(strings.NewReader(sent))
	decoder.DisallowUnknownFields() // a newer near end must not have a part of its edit ignored
	if err := decoder.Decode(&file); err != nil || file.Revert == nil {
		return usererr.Usagef("--%s is not an edit that this version of ktriage can make", sentEditFlag)
	}
	file.Revert.Modified = map[string]map[string]time.Time{"": file.Revert.Modified[f.peer]}
	return a.onNodes(cmd, f, remoteedit.Command{}, func(ctx context.Context) error { return a.revertFile(ctx, f, &file) })
}

func (a *app) revertFile(ctx context.Context, f *editFlags, file *edit.File) error {
	f.opts.AllowSmall = f.opts.AllowSmall || file.SingleMember // the explicit command has that flag too
	return a.editFile(ctx, f, file)
}
