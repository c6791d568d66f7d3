package fix

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/fileedit"
	"github.com/ktriage/ktriage/remediate/ipam"
	"github.com/ktriage/ktriage/remediate/nodeunit"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// editOnNodes makes an edit on this node, or on each host of --ssh.
func (x *Fixer) editOnNodes(ctx context.Context, file *edit.File) error {
	if file.Revert != nil { // the near end of --ssh has sent it
		if x.Peer == "" {
			return usererr.Usagef("--%s is only for the far end of --ssh", edit.SentEditFlag)
		}
		file.Revert.Modified = map[string]map[string]time.Time{"": file.Revert.Modified[x.Peer]}
		return x.onNodes(ctx, remoteedit.Command{}, nil, func(ctx context.Context) error { return x.editFile(ctx, file) })
	}
	local := func(ctx context.Context) error { return x.editFile(ctx, file) }
	action, err := x.actionOnNode(file)
	if err != nil {
		return err
	}
	if action != nil {
		if x.Source.HostRoot != "" {
			return usererr.Usagef("--%s does not work under --host-root", file.Changes[0].Op)
		}
		local = func(ctx context.Context) error { return x.performOnNode(ctx, action) }
	}
	remote := remoteedit.Command{Name: "fix " + string(file.Kind), Edit: file.Args()[2:], MayRunTogether: x.mayRunTogether(file)}
	return x.onNodes(ctx, remote, nil, local)
}

// mayRunTogether reports whether a plan asks all hosts at once if the edited program is down. The nodes decide the rest.
// Edits of the kubelet and the container runtime are spared that round of connections, because they always take turns.
func (x *Fixer) mayRunTogether(file *edit.File) bool {
	switch file.Kind {
	case edit.Manifest, edit.ComponentConfig, edit.Credentials:
		return x.isStep()
	case edit.Kubeconfig, edit.RestartComponent:
		return x.isStep() && file.Name != string(host.Kubelet) && !edit.OnlyHastens(file)
	}
	return false
}

// actionOnNode returns nil for an edit that replaces files, and so has a journal.
func (x *Fixer) actionOnNode(file *edit.File) (txn.Action, error) {
	switch {
	case file.Kind == edit.Unit:
		action, err := nodeunit.Plan(nodeunit.RunSystemctl, file)
		if err != nil {
			return nil, err
		}
		action.Brief = x.Brief
		return action, nil
	case edit.OnlyHastens(file):
		return fileedit.BackOffEnd{Node: x.editedNode()}, nil
	case file.Kind == edit.CNI && file.Changes[0].Op == edit.ReleaseLeaked:
		return &ipam.Release{
			Dir:       file.Changes[0].Name,
			Sandboxes: func(ctx context.Context) ([]string, error) { return x.editedNode().SandboxIDs(ctx) },
			InUse:     func() ([]netip.Addr, error) { return ipam.AddressesInUse(x.editedNode().RuntimeSocket()) },
		}, nil
	}
	return nil, nil
}

func (x *Fixer) performOnNode(ctx context.Context, action txn.Action) error {
	err := x.runner(FileJournal("")).Perform(ctx, action)
	if errors.Is(err, txn.ErrNoChange) {
		x.reportVerified()
	}
	return err
}

func (x *Fixer) editFile(ctx context.Context, file *edit.File) error {
	x.AllowSingleMember = x.AllowSingleMember || file.SingleMember
	node, r := x.editedNode(), x.runner(FileJournal(x.Source.HostRoot))
	// Before the plan, which finds nothing to change once a killed edit has written the file.
	if err := r.Admit(&journal.Entry{Target: node.Target(file)}); err != nil {
		return err
	}
	e, err := node.Plan(ctx, file)
	// Repeating a rollout that has stopped does not get it past this node.
	if errors.Is(err, txn.ErrNoChange) && !r.IsUnverified(node.Target(file)) {
		x.reportVerified()
	}
	if err != nil {
		return err
	}
	if err := e.Run(ctx, r); err != nil || x.DryRun {
		return err
	}
	if reminder := e.Reminder(); reminder != "" {
		fmt.Fprintln(x.Stdout, reminder)
	}
	return nil
}

func (x *Fixer) editedNode() *fileedit.Node {
	n := fileedit.Inspect(x.Source.HostRoot)
	n.AllowSmall, n.Skip, n.Note = x.AllowSingleMember, x.SkippedExercises, x.Note
	n.Passing = x.Passing
	n.Brief = x.Brief
	n.HasSuccessor = x.HasSuccessor
	n.PrecedesProof = x.isStep() || x.Brief // on the far end of --ssh, only a plan's step is brief
	if x.nearEnd != nil {
		n.IsTogether, n.IsLastToSucceed = x.nearEnd.IsTogether, x.nearEnd.IsLastToSucceed
	}
	n.StartTestPod = x.testPodStarter()
	return n
}
